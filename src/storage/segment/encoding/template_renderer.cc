#include "storage/segment/encoding/template_renderer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/byte_block.h"
#include "platform/base/prefetch.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/encoding/floats.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/row_strings.h"
#include "storage/segment/encoding/slot_text.h"
#include "storage/segment/encoding/text_cell.h"

namespace lynxdb::segment {
namespace {

// Copies `bytes` for each of `rows` rows, which lie `from_step` and `to_step` apart.
template <std::size_t kPiece = 16>
void copy_strided(const char* from, std::size_t from_step, char* to, std::size_t to_step,
                  std::size_t bytes, std::size_t rows) {
  for (; bytes >= kPiece; bytes -= kPiece, from += kPiece, to += kPiece)
    for (std::size_t row = 0; row < rows; ++row)
      std::memcpy(to + row * to_step, from + row * from_step, kPiece);
  if constexpr (kPiece > 1) copy_strided<kPiece / 2>(from, from_step, to, to_step, bytes, rows);
}

LYNXDB_TARGET_AVX2 void spell_avx2(std::string_view bytes, char ten, char* digits) {
  slot_text::put_hex(bytes.data(), bytes.size(), ten, digits);
}

void spell(std::string_view bytes, SlotKind kind, char* digits) {
  if (base::has_avx2()) return spell_avx2(bytes, hex_ten(kind), digits);
  slot_text::put_hex(bytes.data(), bytes.size(), hex_ten(kind), digits);
}

// Templates become steps, in which all is decided that is the same for each row.
class Rendering {
 public:
  Rendering(const TemplateLayout& layout, std::span<const TemplateView> templates,
            std::span<const SlotData> slots, const Siblings& siblings)
      : siblings_(siblings),
        bytes_max_(layout.text_bytes),
        sources_(layout.specs.size()),
        cursors_(layout.specs.size() + 1) {
    for (const TemplateView parts : templates)
      for (const TemplatePart& part : parts)
        if (part.slot != 0 && !part.skipped && sources_[part.slot - 1].action == Action::kNothing)
          open(part.slot - 1, layout.specs[part.slot - 1], slots[part.slot - 1]);
    for (const TemplateView parts : templates) add(parts);
  }

  Result<TextValues> run(std::span<const std::uint32_t> codes) {
    const bool is_one_template =
        !codes.empty() && std::ranges::equal(codes.first(codes.size() - 1), codes.subspan(1));
    if (is_one_template && is_fixed(programs_[codes[0]]))
      return run_fixed(programs_[codes[0]], codes.size());
    spell_hex();
    const PutRows put = way_to_put(is_one_template ? &programs_[codes[0]] : nullptr);
    TextValues result{{}, room_.owner()};
    result.values.reserve(codes.size());
    for (std::size_t first = 0; first < codes.size(); first += kRowsPerLook) {
      if (base::must_stop()) return stopped_decoding();
      const std::size_t last = std::min(first + kRowsPerLook, codes.size());
      result.values.resize(last);
      if (!(this->*put)(codes, first, last, result.values.data()))
        return corrupt("a value that does not fit its template");
      if (room_.bytes(place_.at) > bytes_max_) return corrupt("more text than announced");
    }
    return result;
  }

 private:
  using Place = TextRoom::Place;
  using PutRows = bool (Rendering::*)(std::span<const std::uint32_t>, std::size_t, std::size_t,
                                      std::string_view*);

  enum class Action : std::uint8_t {
    kEnd,
    kIfPresent,
    kNothing,
    kSkip,
    // By the largest value of the slot: a branch on each would often go wrong.
    kWord,
    kShortInteger,
    kMediumInteger,
    kShortPadded,
    kShortDecimal,
    kAddress,
    kOtherNumber,
    kTime,
    kHex,
    kText,
    kCell,
    kSameString,
    kSameInteger,
    kOtherReference,
  };

  // Where the values of a slot come from. Not set up for one that no step shows.
  struct Source {
    Action action = Action::kNothing;
    std::uint8_t value_bytes = 0;  // What its cursor goes on by.
    SlotSpec spec;
    std::string_view bytes;                  // Of kHex,
    std::unique_ptr<char[]> digits;          // and these spelled out.
    std::unique_ptr<std::uint64_t[]> words;  // Of kWord.
    std::unique_ptr<TextCell[]> cells;       // Of kCell.
    const event::Column* column = nullptr;
    std::optional<RowStrings> strings;
    slot_text::TimeWriter times;
  };

  struct Step {
    const char* literal = nullptr;
    std::uint32_t literal_bytes = 0;
    std::uint16_t slot = 0;
    Action action = Action::kEnd;
    std::uint8_t size = 0;  // Of kHex, and of actions that can skip, in bytes; else the slot's.
  };
  static_assert(kSlotsMax <= UINT16_MAX && 2 * kHexBytesMax <= UINT8_MAX);

  struct Program {
    std::uint32_t first = 0;  // Its steps go on to a kEnd.
    std::uint32_t bytes = 0;  // Room for all that has a bound.
  };

  std::span<const Step> steps_of(const Program& program) const {
    const auto first = steps_.begin() + program.first;
    return {first, std::ranges::find(first, steps_.end(), Action::kEnd, &Step::action) + 1};
  }

  // Whether all of its texts have their parts at the same places, as ids have.
  bool is_fixed(const Program& program) const {
    const std::span<const Step> steps = steps_of(program);
    return program.bytes > 0 &&
           std::ranges::count(steps, Action::kHex, &Step::action) + 1 == std::ssize(steps);
  }

  // Part by part instead of row by row, for as many rows as stay in the cache.
  Result<TextValues> run_fixed(const Program& program, std::size_t rows) {
    constexpr std::size_t kRowsAtOnce = 256;
    const std::size_t width = program.bytes;
    if (rows > bytes_max_ / width) return corrupt("more text than announced");
    const std::span<const Step> steps = steps_of(program);
    const std::span<const Step> of_slots = steps.first(steps.size() - 1);
    // Of each step: where its digits begin among those that a row takes from its slot.
    std::vector<std::size_t> offsets;
    std::vector<std::size_t> row_digits(sources_.size());
    for (const Step& step : of_slots) {
      offsets.push_back(row_digits[step.slot]);
      row_digits[step.slot] += step.size;
    }
    for (std::size_t slot = 0; slot < sources_.size(); ++slot)
      if (row_digits[slot] > 0)
        sources_[slot].digits =
            std::make_unique_for_overwrite<char[]>(std::min(kRowsAtOnce, rows) * row_digits[slot]);
    const auto text = std::make_shared_for_overwrite<char[]>(rows * width + kRenderSlack);
    for (std::size_t first = 0; first < rows; first += kRowsAtOnce) {
      if (base::must_stop()) return stopped_decoding();
      const std::size_t count = std::min(kRowsAtOnce, rows - first);
      char* at = text.get() + first * width;
      for (std::size_t i = 0; i < steps.size(); ++i) {
        copy_strided(steps[i].literal, 0, at, width, steps[i].literal_bytes, count);
        at += steps[i].literal_bytes;
        if (i == of_slots.size()) break;
        const Source& source = sources_[steps[i].slot];
        const std::size_t stride = row_digits[steps[i].slot];
        if (offsets[i] == 0)
          spell(source.bytes.substr(first * stride / 2, count * stride / 2), source.spec.kind,
                source.digits.get());
        copy_strided(source.digits.get() + offsets[i], stride, at, width, steps[i].size, count);
        at += steps[i].size;
      }
    }
    TextValues result{std::vector<std::string_view>(rows), text};
    for (std::size_t row = 0; row < rows; ++row)
      result.values[row] = {text.get() + row * width, width};
    return result;
  }

  static bool are_below(std::span<const std::int64_t> numbers, std::uint64_t limit) {
    std::uint64_t signs = 0;
    for (const std::int64_t number : numbers)
      signs |=
          static_cast<std::uint64_t>(number) | (limit - 1 - static_cast<std::uint64_t>(number));
    return signs >> 63U == 0;
  }

  static Action action_for(const SlotSpec& spec, std::span<const std::int64_t> numbers) {
    const auto has_up_to = [&](std::size_t digits) {
      return are_below(numbers, slot_text::kPowersOfTen[digits]);
    };
    if (spec.kind == SlotKind::kAddress) return Action::kAddress;
    if (spec.kind == SlotKind::kPadded && spec.size <= 8 && has_up_to(spec.size))
      return Action::kShortPadded;
    if (spec.kind == SlotKind::kDecimal && spec.size < 6 && has_up_to(6)) return Action::kWord;
    if (spec.kind == SlotKind::kDecimal && spec.size < 8 && has_up_to(8))
      return Action::kShortDecimal;
    if (spec.kind != SlotKind::kInteger) return Action::kOtherNumber;
    return has_up_to(7)    ? Action::kWord
           : has_up_to(8)  ? Action::kShortInteger
           : has_up_to(12) ? Action::kMediumInteger
                           : Action::kOtherNumber;
  }

  void open(std::size_t slot, const SlotSpec& spec, const SlotData& data) {
    Source& source = sources_[slot];
    source.spec = spec;
    const auto take = [&](Action action, const void* values, std::size_t value_bytes) {
      source.action = action;
      source.value_bytes = static_cast<std::uint8_t>(value_bytes);
      cursors_[slot] = static_cast<const char*>(values);
    };
    if (!data.codes.empty()) {
      source.cells = cells_of(data.texts.values, data.codes);
      return take(Action::kCell, source.cells.get(), sizeof(TextCell));
    }
    if (spec.kind == SlotKind::kText)
      return take(Action::kText, data.texts.values.data(), sizeof(std::string_view));
    if (is_hex(spec.kind)) {
      source.bytes = data.hex();
      return take(Action::kHex, nullptr, std::size_t{spec.size} * 2);
    }
    if (spec.needs_sibling() && spec.sibling < siblings_.columns.size())
      source.column = siblings_.columns[spec.sibling].get();
    if (is_time(spec.kind)) return take(Action::kTime, data.numbers.data(), sizeof(std::int64_t));
    if (!is_reference(spec.kind)) {
      const Action action = action_for(spec, data.numbers);
      if (action != Action::kWord) return take(action, data.numbers.data(), sizeof(std::int64_t));
      source.words = std::make_unique_for_overwrite<std::uint64_t[]>(data.numbers.size());
      if (spec.kind == SlotKind::kInteger && are_below(data.numbers, 10'000))
        slot_text::put_tiny_words(data.numbers, source.words.get());
      else
        slot_text::put_words(data.numbers, spec.kind == SlotKind::kDecimal ? spec.size : 0,
                             source.words.get());
      return take(action, source.words.get(), sizeof(std::uint64_t));
    }
    source.action =
        spec.kind == SlotKind::kIfPresent ? Action::kIfPresent : Action::kOtherReference;
    if (source.column == nullptr || spec.kind != SlotKind::kSameText) return;
    if (source.column->kind() == event::Kind::kInt) {
      source.action = Action::kSameInteger;
    } else if (source.strings.emplace(*source.column).any()) {
      source.action = Action::kSameString;
      if (source.strings->are_far_apart()) far_.push_back(*source.strings);
    }
  }

  void spell_hex() {
    for (std::size_t slot = 0; slot < sources_.size(); ++slot) {
      Source& source = sources_[slot];
      if (source.action != Action::kHex) continue;
      source.digits =
          std::make_unique_for_overwrite<char[]>(2 * source.bytes.size() + kRenderSlack);
      spell(source.bytes, source.spec.kind, source.digits.get());
      cursors_[slot] = source.digits.get();
    }
  }

  static bool can_skip(Action action) {
    return action == Action::kSkip || action == Action::kWord || action == Action::kText ||
           action == Action::kCell;
  }

  // Lets `step` pass over the value of the part behind it, if that is all the part does.
  bool skip_in(Step& step, const TemplatePart& part) const {
    if (!part.skipped || !part.literal.empty() || !can_skip(step.action) ||
        part.slot != step.slot + 1U)
      return false;
    const unsigned bytes = unsigned{step.size} + sources_[step.slot].value_bytes;
    if (bytes > UINT8_MAX) return false;
    step.size = static_cast<std::uint8_t>(bytes);
    return true;
  }

  void add(TemplateView parts) {
    static constexpr std::array<char, kRenderSlack> kNoLiteral{};
    Program& program = programs_.emplace_back(Program{static_cast<std::uint32_t>(steps_.size())});
    for (const TemplatePart& part : parts) {
      if (&part != parts.data() && skip_in(steps_.back(), part)) continue;
      Step& step = steps_.emplace_back(
          Step{part.literal.data(), static_cast<std::uint32_t>(part.literal.size())});
      program.bytes += step.literal_bytes;
      if (part.slot == 0 && &part == &parts.back()) return;
      step.action = Action::kNothing;
      if (part.slot == 0) continue;
      step.slot = static_cast<std::uint16_t>(part.slot - 1);
      const Source& source = sources_[step.slot];
      step.action = part.skipped ? Action::kSkip : source.action;
      const bool is_spelled = step.action == Action::kHex;
      step.size = is_spelled || can_skip(step.action) ? source.value_bytes : source.spec.size;
      program.bytes += is_spelled ? step.size : slot_text::kNumberBytesMax;
    }
    steps_.push_back({kNoLiteral.data()});
  }

  // Rows take from many slots by turns: too many for the processor to see what comes next.
  LYNXDB_INLINE static const char* advance(const char*& cursor, std::size_t bytes) {
    base::prefetch_ahead(cursor, 128);
    return std::exchange(cursor, cursor + bytes);
  }

  template <typename T = std::uint64_t>
  LYNXDB_INLINE static T next_of(const char*& cursor, std::size_t bytes = sizeof(T)) {
    T value;
    std::memcpy(&value, advance(cursor, bytes), sizeof value);
    return value;
  }

  // These are false, or null, for what comes from damage. `bytes`: the room that must be left.

  template <bool kPrefetches>
  bool put_rows(std::span<const std::uint32_t> codes, std::size_t first, std::size_t last,
                std::string_view* texts) {
    const Program* const programs = programs_.data();
    const Step* const steps = steps_.data();
    const char** const cursors = cursors_.data();
    Place place = place_;
    Program next = programs[codes[first]];
    for (std::size_t i = first; i < last; ++i) {
      if (kPrefetches && i + RowStrings::kFar < codes.size()) {
        for (const RowStrings& column : far_)
          column.prefetch(siblings_.row(i + RowStrings::kFar),
                          siblings_.row(i + RowStrings::kNear));
      }
      const Program program = std::exchange(next, programs[codes[std::min(i + 1, last - 1)]]);
      if (!make_room(0, program.bytes, place)) return false;
      for (const Step* step = steps + program.first;; ++step) {
        base::prefetch_ahead(place.at, 512);
        place.at = put_literal({step->literal, step->literal_bytes}, place.at);
        if (step->action > Action::kIfPresent) [[likely]] {
          if (!put_value(*step, cursors[step->slot], i, program.bytes, place)) return false;
        } else if (step->action == Action::kEnd) {
          break;
        } else if (sources_[step->slot].column->is_null(siblings_.row(i))) {
          step += step->size;
        }
      }
      texts[i] = place.finish_text();
    }
    place_ = place;
    return true;
  }

  // Of rows that all have one template with one number in it, as addresses and most ids do.
  template <Action kAction>
  bool put_numbers(std::span<const std::uint32_t> codes, std::size_t first, std::size_t last,
                   std::string_view* texts) {
    const Program program = programs_[codes[first]];
    Step step = steps_[program.first];
    step.action = kAction;
    const Step end = steps_[program.first + 1];
    const char* cursor = cursors_[step.slot];
    Place place = place_;
    for (std::size_t i = first; i < last; ++i) {
      if (!make_room(0, program.bytes, place)) return false;
      if (step.literal_bytes > 0)
        place.at = put_literal({step.literal, step.literal_bytes}, place.at);
      if (!put_value(step, cursor, i, program.bytes, place)) return false;
      if (end.literal_bytes > 0) place.at = put_literal({end.literal, end.literal_bytes}, place.at);
      texts[i] = place.finish_text();
    }
    cursors_[step.slot] = cursor;
    place_ = place;
    return true;
  }

  // `only`: the program of all rows, if they have one.
  PutRows way_to_put(const Program* only) const {
    const bool has_one_value = only != nullptr && steps_of(*only).size() == 2;
    switch (has_one_value ? steps_[only->first].action : Action::kEnd) {
      case Action::kWord:
        return &Rendering::put_numbers<Action::kWord>;
      case Action::kShortInteger:
        return &Rendering::put_numbers<Action::kShortInteger>;
      case Action::kMediumInteger:
        return &Rendering::put_numbers<Action::kMediumInteger>;
      case Action::kShortPadded:
        return &Rendering::put_numbers<Action::kShortPadded>;
      case Action::kAddress:
        return &Rendering::put_numbers<Action::kAddress>;
      default:
        return far_.empty() ? &Rendering::put_rows<false> : &Rendering::put_rows<true>;
    }
  }

  LYNXDB_INLINE bool make_room(std::size_t text_bytes, std::size_t bytes, Place& place) {
    if (place.has_room(text_bytes + bytes)) [[likely]]
      return true;
    if (room_.bytes(place.at) + text_bytes > bytes_max_) return false;
    place = room_.grow(place.begin, place.at, text_bytes + bytes);
    return true;
  }

  LYNXDB_INLINE bool put_value(const Step& step, const char*& cursor, std::size_t i,
                               std::size_t bytes, Place& place) {
    char*& at = place.at;
    switch (step.action) {
      case Action::kEnd:
      case Action::kIfPresent:
      case Action::kNothing:
        return true;
      case Action::kSkip:
        cursor += step.size;
        return true;
      case Action::kWord:
        at = slot_text::put_word(next_of(cursor, step.size), at);
        return true;
      case Action::kShortInteger:
        at = slot_text::put_short_integer(next_of(cursor), at);
        return true;
      case Action::kMediumInteger:
        at = slot_text::put_medium_integer(next_of(cursor), at);
        return true;
      case Action::kShortPadded:
        at = slot_text::put_digits(slot_text::digits_of(next_of(cursor)), step.size, at);
        return true;
      case Action::kShortDecimal:
        at = slot_text::put_short_decimal(next_of(cursor), step.size, at);
        return true;
      case Action::kAddress:
        return (at = slot_text::put_address(next_of(cursor), at)) != nullptr;
      case Action::kOtherNumber:
        return (at = put_number(sources_[step.slot], next_of<std::int64_t>(cursor), at)) != nullptr;
      case Action::kTime:
        at = put_time(sources_[step.slot], next_of(cursor), siblings_.row(i), at);
        return at != nullptr;
      case Action::kHex:
        at = put_literal({advance(cursor, step.size), step.size}, at);
        return true;
      case Action::kText:
        return put_slot_text(next_of<std::string_view>(cursor, step.size), bytes, place);
      case Action::kCell: {
        const auto& cell = *reinterpret_cast<const TextCell*>(advance(cursor, step.size));
        if (!cell.is_short()) return put_slot_text(cell.long_text(), bytes, place);
        at = cell.put_short(at);
        return true;
      }
      case Action::kSameString:
        return put_text(sources_[step.slot].strings->next_at(siblings_.row(i)), bytes, place);
      case Action::kSameInteger: {
        const event::Column& column = *sources_[step.slot].column;
        const std::size_t row = siblings_.row(i);
        base::prefetch_ahead(&column.int_values()[row], 256);
        if (column.int_values()[row] < 0 || column.null_bitmap().test(row)) break;
        at = slot_text::put_integer(column.int_values()[row], at);
        return true;
      }
      case Action::kOtherReference:
        break;
    }
    Source& source = sources_[step.slot];
    if (source.spec.kind == SlotKind::kSameDecimal || source.spec.kind == SlotKind::kSameTime)
      return (at = put_same_number(source, siblings_.row(i), at)) != nullptr;
    const std::optional<std::string_view> text = same_text(source, siblings_.row(i));
    return text && put_text(*text, bytes, place);
  }

  LYNXDB_INLINE bool put_slot_text(std::string_view text, std::size_t bytes, Place& place) {
    if (!make_room(text.size(), bytes, place)) return false;
    place.at = put_literal(text, place.at);
    return true;
  }

  LYNXDB_INLINE bool put_text(std::string_view text, std::size_t bytes, Place& place) {
    if (!make_room(text.size(), bytes, place)) return false;
    place.at = put_any_text(text, place.at);
    return true;
  }

  __attribute__((noinline)) static char* put_number(Source& source, std::int64_t value, char* at) {
    if (value < 0) return nullptr;
    const auto number = static_cast<std::uint64_t>(value);
    const std::size_t size = source.spec.size;
    switch (source.spec.kind) {
      case SlotKind::kInteger:
        return slot_text::put_integer(number, at);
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

  __attribute__((noinline)) static char* put_time(Source& source, std::uint64_t ns, std::size_t row,
                                                  char* at) {
    const SlotSpec& spec = source.spec;
    if (spec.is_relative) {
      if (source.column->kind() != event::Kind::kTimestamp) return nullptr;
      ns += slot_text::origin_of(spec, source.column->int_values()[row]);
      if (is_clock(spec.kind)) ns = (ns + kDayNs) % kDayNs;
    }
    if (!is_clock(spec.kind)) return put_number(source, static_cast<std::int64_t>(ns), at);
    if (ns >= static_cast<std::uint64_t>(kDayNs)) return nullptr;
    return slot_text::put_clock(ns, spec.size, spec.kind == SlotKind::kClock ? '.' : ',', at);
  }

  __attribute__((noinline)) static char* put_same_number(Source& source, std::size_t row,
                                                         char* at) {
    if (source.column->kind() == event::Kind::kFloat)
      base::prefetch_ahead(&source.column->float_values()[row], 256);
    const event::ValueView value = source.column->view(row);
    if (source.spec.kind == SlotKind::kSameTime)
      return value.type() == event::Type::kTimestamp ? put_number(source, value.as_int(), at)
                                                     : nullptr;
    if (value.type() != event::Type::kFloat) return nullptr;
    return put_number(source, as_decimal(value.as_float(), source.spec.size).value_or(-1), at);
  }

  // Valid until the next call.
  __attribute__((noinline)) std::optional<std::string_view> same_text(const Source& source,
                                                                      std::size_t row) {
    const event::ValueView value = source.column->view(row);
    scratch_.clear();
    if (source.spec.kind == SlotKind::kSameText) {
      event::append_text(value, scratch_);
      return scratch_;
    }
    if (value.type() != event::Type::kString) return std::nullopt;
    event::append_json_string(value.as_string(), scratch_);
    return std::string_view(scratch_).substr(1, scratch_.size() - 2);
  }

  const Siblings siblings_;
  const std::size_t bytes_max_;
  // Of each slot. The cursors stand apart, so that all of them stay in the cache.
  std::vector<Source> sources_;
  std::vector<const char*> cursors_;  // At its next value: a number, a view of a text, or digits.
  std::vector<RowStrings> far_;
  std::vector<Step> steps_;
  std::vector<Program> programs_;  // Of each template.
  TextRoom room_;
  Place place_;
  std::string scratch_;
};

}  // namespace

Result<TextValues> render_templates(const TemplateLayout& layout,
                                    std::span<const TemplateView> templates,
                                    std::span<const std::uint32_t> codes,
                                    std::span<const SlotData> slots, const Siblings& siblings) {
  return Rendering(layout, templates, slots, siblings).run(codes);
}

}  // namespace lynxdb::segment
