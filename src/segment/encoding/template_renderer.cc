#include "segment/encoding/template_renderer.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/byte_block.h"
#include "base/stop_scope.h"
#include "segment/encoding/floats.h"
#include "segment/encoding/limits.h"
#include "segment/encoding/row_strings.h"
#include "segment/encoding/slot_text.h"

namespace lynxdb::segment {
namespace {

// Memory for strings that are written front to back, one at a time. Writers keep the place where
// the current string goes on themselves, so that it stays in a register.
class TextRoom {
 public:
  // Where the next string begins, with room for `bytes`.
  char* begin(std::size_t bytes) { return more(begin_, bytes); }
  // Room for `bytes` more of the current string, which has come to `at` and may move.
  char* more(char* at, std::size_t bytes) {
    return static_cast<std::size_t>(end_ - at) < bytes + kRenderSlack ? grow(at, bytes) : at;
  }
  // The length of the current string.
  std::size_t size(const char* at) const { return static_cast<std::size_t>(at - begin_); }
  // The current string, which ends at `at`.
  std::string_view finish(char* at) {
    const std::string_view text(begin_, size(at));
    begin_ = at;
    return text;
  }

  std::shared_ptr<const void> owner() const { return blocks_; }

 private:
  using Blocks = std::vector<std::unique_ptr<char[]>>;
  static constexpr std::size_t kBlockBytes = std::size_t{256} << 10U;

  __attribute__((noinline)) char* grow(char* at, std::size_t bytes) {
    const std::size_t kept = size(at);
    const std::size_t room = std::max(kBlockBytes, 2 * (kept + bytes) + kRenderSlack);
    char* const block = blocks_->emplace_back(std::make_unique_for_overwrite<char[]>(room)).get();
    if (kept != 0) std::memcpy(block, begin_, kept);
    begin_ = block;
    end_ = block + room;
    return block + kept;
  }

  std::shared_ptr<Blocks> blocks_ = std::make_shared<Blocks>();
  char* begin_ = nullptr;
  char* end_ = nullptr;
};

// `text`, behind which kRenderSlack bytes can be read.
LYNXDB_INLINE char* put_literal(std::string_view text, char* out) {
  std::memcpy(out, text.data(), kRenderSlack);
  for (std::size_t done = kRenderSlack; done < text.size(); done += kRenderSlack) {
    std::memcpy(out + done, text.data() + done, kRenderSlack);
    __asm__ volatile("");  // Or the loop becomes a call.
  }
  return out + text.size();
}

template <std::size_t kBytes>
LYNXDB_INLINE void copy_ends(std::string_view text, char* out) {
  std::memcpy(out, text.data(), kBytes);
  std::memcpy(out + text.size() - kBytes, text.data() + text.size() - kBytes, kBytes);
}

LYNXDB_INLINE char* put_any_text(std::string_view text, char* out) {
  if (text.size() > 32) {
    std::memcpy(out, text.data(), text.size());
  } else if (text.size() >= 16) {
    copy_ends<16>(text, out);
  } else if (text.size() >= 8) {
    copy_ends<8>(text, out);
  } else if (text.size() >= 4) {
    copy_ends<4>(text, out);
  } else if (!text.empty()) {
    copy_ends<1>(text, out);
    out[text.size() / 2] = text[text.size() / 2];
  }
  return out + text.size();
}

// Copies `bytes` for each of `rows` rows, which lie `from_step` and `to_step` apart.
template <std::size_t kPiece = 16>
void copy_strided(const char* from, std::size_t from_step, char* to, std::size_t to_step,
                  std::size_t bytes, std::size_t rows) {
  for (; bytes >= kPiece; bytes -= kPiece, from += kPiece, to += kPiece)
    for (std::size_t row = 0; row < rows; ++row)
      std::memcpy(to + row * to_step, from + row * from_step, kPiece);
  if constexpr (kPiece > 1) copy_strided<kPiece / 2>(from, from_step, to, to_step, bytes, rows);
}

// Templates become steps, in which all is decided that is the same for each row.
class Rendering {
 public:
  Rendering(const TemplateLayout& layout, std::span<const TemplateParts> templates,
            std::span<const SlotData> slots, const Siblings& siblings)
      : siblings_(siblings), bytes_left_(layout.text_bytes), sources_(layout.specs.size()) {
    for (std::size_t slot = 0; slot < sources_.size(); ++slot)
      open(layout.specs[slot], slots[slot], sources_[slot]);
    for (const TemplateParts& parts : templates) add(parts);
  }

  Result<TextValues> run(std::span<const std::uint32_t> codes) {
    if (!codes.empty() && is_fixed(programs_[codes[0]]) &&
        std::ranges::equal(codes.first(codes.size() - 1), codes.subspan(1)))
      return run_fixed(programs_[codes[0]], codes.size());
    TextValues result{std::vector<std::string_view>(codes.size()), room_.owner()};
    for (std::size_t i = 0; i < codes.size(); ++i) {
      if (i % kRowsPerLook == 0 && base::must_stop()) return stopped_decoding();
      if (i + RowStrings::kFar < codes.size()) {
        for (const RowStrings& column : far_)
          column.prefetch(siblings_.row(i + RowStrings::kFar),
                          siblings_.row(i + RowStrings::kNear));
      }
      const Program program = programs_[codes[i]];
      const std::size_t row = siblings_.row(i);
      char* at = room_.begin(program.bytes);
      for (const Step& step : steps_of(program)) {
        at = put_value(step, row, program.bytes, put_literal(step.literal, at));
        if (at == nullptr) return corrupt("a value that does not fit its template");
      }
      if (room_.size(at) > bytes_left_) return corrupt("more text than announced");
      bytes_left_ -= room_.size(at);
      result.values[i] = room_.finish(at);
    }
    return result;
  }

 private:
  enum class Action : std::uint8_t {
    kNothing,
    kSkip,
    kInteger,
    kAddress,
    kOtherNumber,
    kHex,
    kText,
    kSameString,
    kSameInteger,
    kOtherReference,
  };

  // Where the values of a slot come from.
  struct Source {
    Action action = Action::kNothing;
    SlotSpec spec;
    std::size_t next = 0;  // Of its own values.
    const std::int64_t* numbers = nullptr;
    std::string_view bytes;
    std::unique_ptr<char[]> digits;  // Of all `bytes`, if a step shows them.
    const std::string_view* texts = nullptr;
    const event::Column* column = nullptr;
    std::optional<RowStrings> strings;
    slot_text::TimeWriter times;
  };

  struct Step {
    std::string_view literal;
    Source* source = nullptr;
    Action action = Action::kNothing;
  };

  struct Program {
    std::size_t first = 0;
    std::size_t steps = 0;
    std::size_t bytes = 0;  // Room for all that has a bound.
  };

  std::span<const Step> steps_of(const Program& program) const {
    return {steps_.data() + program.first, program.steps};
  }

  // Whether all of its texts have their parts at the same places, as ids have.
  bool is_fixed(const Program& program) const {
    return program.bytes > 0 && std::ranges::all_of(steps_of(program), [](const Step& step) {
             return step.action == Action::kNothing || step.action == Action::kHex;
           });
  }

  // Part by part instead of row by row, for as many rows as stay in the cache.
  Result<TextValues> run_fixed(const Program& program, std::size_t rows) {
    constexpr std::size_t kRowsAtOnce = 256;
    const std::size_t width = program.bytes;
    if (rows > bytes_left_ / width) return corrupt("more text than announced");
    const std::span<const Step> steps = steps_of(program);
    std::vector<std::size_t> uses;  // Of each step's slot, in one row.
    for (const Step& step : steps)
      uses.push_back(std::ranges::count(steps, step.source, &Step::source));
    const auto text = std::make_shared_for_overwrite<char[]>(rows * width + kRenderSlack);
    for (std::size_t first = 0; first < rows; first += kRowsAtOnce) {
      if (base::must_stop()) return stopped_decoding();
      const std::size_t count = std::min(kRowsAtOnce, rows - first);
      char* at = text.get() + first * width;
      for (std::size_t i = 0; i < steps.size(); ++i) {
        const auto& [literal, source, action] = steps[i];
        copy_strided(literal.data(), 0, at, width, literal.size(), count);
        at += literal.size();
        if (action != Action::kHex) continue;
        const std::size_t digits = std::size_t{source->spec.size} * 2;
        const std::size_t value = first * uses[i] + source->next++ % uses[i];
        copy_strided(&source->digits[value * digits], uses[i] * digits, at, width, digits, count);
        at += digits;
      }
    }
    TextValues result{std::vector<std::string_view>(rows), text};
    for (std::size_t row = 0; row < rows; ++row)
      result.values[row] = {text.get() + row * width, width};
    return result;
  }

  static void make_digits(Source& source) {
    source.digits = std::make_unique_for_overwrite<char[]>(2 * source.bytes.size() + kRenderSlack);
    slot_text::put_hex(source.bytes.data(), source.bytes.size(), source.digits.get());
  }

  void open(const SlotSpec& spec, const SlotData& data, Source& source) {
    source.spec = spec;
    source.numbers = data.numbers.data();
    source.bytes = data.bytes;
    source.texts = data.texts.values.data();
    source.action = spec.kind == SlotKind::kInteger   ? Action::kInteger
                    : spec.kind == SlotKind::kAddress ? Action::kAddress
                    : spec.kind == SlotKind::kHex     ? Action::kHex
                    : spec.kind == SlotKind::kText    ? Action::kText
                    : is_reference(spec.kind)         ? Action::kOtherReference
                                                      : Action::kOtherNumber;
    if (!is_reference(spec.kind) || spec.sibling >= siblings_.columns.size()) return;
    source.column = siblings_.columns[spec.sibling].get();
    if (source.column == nullptr || spec.kind != SlotKind::kSameText) return;
    if (source.column->kind() == event::Kind::kInt) {
      source.action = Action::kSameInteger;
      source.numbers = source.column->int_values().data();
    } else if (source.strings.emplace(*source.column).any()) {
      source.action = Action::kSameString;
      if (source.strings->are_far_apart()) far_.push_back(*source.strings);
    }
  }

  void add(const TemplateParts& parts) {
    Program program{.first = steps_.size(), .steps = parts.size()};
    for (const TemplatePart& part : parts) {
      Step& step = steps_.emplace_back(Step{.literal = part.literal});
      program.bytes += part.literal.size();
      if (part.slot == 0) continue;
      step.source = &sources_[part.slot - 1];
      step.action = part.skipped ? Action::kSkip : step.source->action;
      if (step.action == Action::kHex && !step.source->digits) make_digits(*step.source);
      program.bytes += step.action == Action::kHex ? std::size_t{step.source->spec.size} * 2
                                                   : slot_text::kNumberBytesMax;
    }
    programs_.push_back(program);
  }

  // Rows take from many slots by turns: too many for the processor to see what comes next.
  static void prefetch_line_after(const void* value) {
    __builtin_prefetch(std::bit_cast<const char*>(std::bit_cast<std::uintptr_t>(value) + 64));
  }

  template <typename T>
  static T next_of(const T* values, Source& source) {
    prefetch_line_after(values + source.next);
    return values[source.next++];
  }

  // These give the end of what they wrote at `at`, or null for what comes from damage. `bytes`: the
  // room that must be left behind it.

  LYNXDB_INLINE char* put_value(const Step& step, std::size_t row, std::size_t bytes, char* at) {
    Source* const source = step.source;
    switch (step.action) {
      case Action::kNothing:
        return at;
      case Action::kSkip:
        ++source->next;
        return at;
      case Action::kInteger: {
        const std::int64_t number = next_of(source->numbers, *source);
        return number < 0 ? nullptr : slot_text::put_integer(number, at);
      }
      case Action::kAddress:
        return slot_text::put_address(next_of(source->numbers, *source), at);
      case Action::kOtherNumber:
        return put_number(*source, next_of(source->numbers, *source), at);
      case Action::kHex: {
        const std::size_t digits = std::size_t{source->spec.size} * 2;
        const char* const text = &source->digits[source->next++ * digits];
        prefetch_line_after(text + digits);
        return put_literal({text, digits}, at);
      }
      case Action::kText:
        return put_text(next_of(source->texts, *source), bytes, at);
      case Action::kSameString:
        return put_text(source->strings->at(row), bytes, at);
      case Action::kSameInteger:
        if (source->numbers[row] >= 0 && !source->column->null_bitmap().test(row))
          return slot_text::put_integer(source->numbers[row], at);
        break;
      case Action::kOtherReference:
        break;
    }
    return put_reference(*source, source->column->view(row), bytes, at);
  }

  LYNXDB_INLINE char* put_text(std::string_view text, std::size_t bytes, char* at) {
    if (room_.size(at) + text.size() > bytes_left_) return nullptr;
    return put_any_text(text, room_.more(at, text.size() + bytes));
  }

  static char* put_number(Source& source, std::int64_t value, char* at) {
    if (value < 0) return nullptr;
    const auto number = static_cast<std::uint64_t>(value);
    const std::size_t size = source.spec.size;
    switch (source.spec.kind) {
      case SlotKind::kPadded:
        return number < slot_text::kPowersOfTen[size] ? slot_text::put_padded(number, size, at)
                                                      : nullptr;
      case SlotKind::kDecimal:
      case SlotKind::kSameDecimal:
        return slot_text::put_decimal(number, size, at);
      default:
        return source.times.put(number, size, at);
    }
  }

  char* put_reference(Source& source, event::ValueView value, std::size_t bytes, char* at) {
    scratch_.clear();
    switch (source.spec.kind) {
      case SlotKind::kSameText:
        event::append_text(value, scratch_);
        return put_text(scratch_, bytes, at);
      case SlotKind::kSameJson:
        if (value.type() != event::Type::kString) return nullptr;
        event::append_json_string(value.as_string(), scratch_);
        return put_text(std::string_view(scratch_).substr(1, scratch_.size() - 2), bytes, at);
      case SlotKind::kSameDecimal:
        if (value.type() != event::Type::kFloat) return nullptr;
        return put_number(source, as_decimal(value.as_float(), source.spec.size).value_or(-1), at);
      default:
        if (value.type() != event::Type::kTimestamp) return nullptr;
        return put_number(source, value.as_int(), at);
    }
  }

  const Siblings siblings_;
  std::size_t bytes_left_;
  std::vector<Source> sources_;  // Of each slot.
  std::vector<RowStrings> far_;
  std::vector<Step> steps_;
  std::vector<Program> programs_;  // Of each template.
  TextRoom room_;
  std::string scratch_;
};

}  // namespace

Result<TextValues> render_templates(const TemplateLayout& layout,
                                    std::span<const TemplateParts> templates,
                                    std::span<const std::uint32_t> codes,
                                    std::span<const SlotData> slots, const Siblings& siblings) {
  return Rendering(layout, templates, slots, siblings).run(codes);
}

}  // namespace lynxdb::segment
