#include "storage/segment/encoding/text_lengths.h"

#include <algorithm>
#include <optional>

#include "platform/base/stop_scope.h"
#include "platform/base/utf8.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/slot_text.h"
#include "storage/segment/encoding/template_renderer.h"

namespace lynxdb::segment {
namespace {

std::uint32_t characters_of(std::string_view text) {
  return static_cast<std::uint32_t>(base::count_characters(text));
}

Lengths lengths_of_texts(const TextValues& texts) {
  Lengths lengths(texts.values.size());
  std::ranges::transform(texts.values, lengths.begin(), characters_of);
  return lengths;
}

using slot_text::digit_count;

std::uint32_t address_length(std::int64_t address) {
  std::uint32_t length = 7;
  for (const unsigned shift : {0U, 8U, 16U, 24U}) {
    const std::int64_t octet = address >> shift & 0xff;
    length += (octet >= 10 ? 1 : 0) + (octet >= 100 ? 1 : 0);
  }
  return length;
}

// Where all values of the slot have the same.
std::optional<std::uint32_t> fixed_length(const SlotSpec& spec) {
  constexpr std::uint32_t kTimeBytes = 20;  // 2006-01-02T15:04:05Z
  constexpr std::uint32_t kClockBytes = 8;
  const std::uint32_t fraction = spec.size == 0 ? 0U : 1U + spec.size;
  switch (spec.kind) {
    case SlotKind::kPadded:
      return spec.size;
    case SlotKind::kHex:
    case SlotKind::kUpperHex:
      return 2U * spec.size;
    case SlotKind::kTime:
    case SlotKind::kSameTime:
      return kTimeBytes + fraction;
    case SlotKind::kClock:
    case SlotKind::kCommaClock:
      return kClockBytes + fraction;
    default:
      return std::nullopt;
  }
}

class TemplateLengths {
 public:
  TemplateLengths(const TemplateLayout& layout, std::span<const std::uint32_t> rows,
                  LengthSiblings& siblings)
      : layout_(layout), rows_(rows), siblings_(siblings) {}

  Result<Lengths> run() && {
    TRY(layout_.literals.load_all());
    codes_ = TRY(layout_.checked_codes());
    // Of each template: what is the same in all of its texts, and its slots with values that
    // differ.
    Lengths fixed;
    std::vector<std::uint32_t> slots;
    std::vector<std::uint32_t> borders{0};
    std::vector<std::vector<std::uint32_t>> referring(layout_.specs.size());
    for (const TemplateView parts : layout_.templates) {
      std::uint32_t length = 0;
      for (const TemplatePart& part : parts) {
        length += characters_of(part.literal);
        if (part.slot == 0) continue;
        if (const auto same = fixed_length(layout_.specs[part.slot - 1]))
          length += *same;
        else if (is_reference(layout_.specs[part.slot - 1].kind))
          referring[part.slot - 1].push_back(static_cast<std::uint32_t>(fixed.size()));
        else
          slots.push_back(part.slot - 1);
      }
      fixed.push_back(length);
      borders.push_back(static_cast<std::uint32_t>(slots.size()));
    }
    std::vector<Lengths> of_slots(layout_.specs.size());
    std::vector<const std::uint32_t*> next(layout_.specs.size());
    for (const std::uint32_t slot : slots) {
      if (next[slot] != nullptr) continue;
      of_slots[slot] = TRY(own_lengths(slot));
      next[slot] = of_slots[slot].data();
    }
    lengths_.resize(codes_.size());
    for (std::size_t i = 0; i < codes_.size(); ++i) {
      const std::uint32_t code = codes_[i];
      std::uint32_t length = fixed[code];
#pragma GCC unroll 1
      for (std::size_t at = borders[code], end = borders[code + 1]; at < end; ++at)
        length += *next[slots[at]]++;
      lengths_[i] = length;
    }
    for (std::uint32_t slot = 0; slot < referring.size(); ++slot)
      if (!referring[slot].empty()) TRY(add_reference(slot, referring[slot]));
    return std::move(lengths_);
  }

 private:
  Result<Lengths> own_lengths(std::size_t slot) {
    if (base::must_stop()) return stopped_decoding();
    const SlotSpec& spec = layout_.specs[slot];
    if (spec.kind == SlotKind::kText)
      return text_lengths(layout_.values[slot]->texts(), {}, siblings_);
    const std::vector<std::int64_t> numbers = TRY(layout_.values[slot]->all()).numbers;
    Lengths lengths(numbers.size());
    if (spec.kind == SlotKind::kAddress)
      std::ranges::transform(numbers, lengths.begin(), address_length);
    else
      std::ranges::transform(numbers, lengths.begin(), digit_count);
    if (spec.kind == SlotKind::kDecimal)
      for (std::uint32_t& length : lengths) length = std::max(length, spec.size + 1U) + 1;
    return lengths;
  }

  // `templates`: each as often as it has the slot.
  Result<> add_reference(std::uint32_t slot, std::span<const std::uint32_t> templates) {
    if (base::must_stop()) return stopped_decoding();
    std::vector<std::uint32_t> uses(layout_.templates.size());
    for (const std::uint32_t code : templates) ++uses[code];
    std::vector<std::uint32_t> texts(codes_.size());
    std::size_t count = 0;
    for (std::uint32_t i = 0; i < codes_.size(); ++i) {
      texts[count] = i;
      count += uses[codes_[i]] != 0 ? 1 : 0;
    }
    texts.resize(count);
    if (count == 0) return {};
    std::vector<std::uint32_t> rows = texts;
    if (!rows_.empty())
      for (std::uint32_t& row : rows) row = rows_[row];
    const Lengths lengths = TRY(reference_lengths(slot, rows));
    for (std::size_t k = 0; k < count; ++k)
      lengths_[texts[k]] += uses[codes_[texts[k]]] * lengths[k];
    return {};
  }

  Result<Lengths> reference_lengths(std::uint32_t slot, std::span<const std::uint32_t> rows) {
    const SlotSpec& spec = layout_.specs[slot];
    const Lengths* const known =
        spec.kind == SlotKind::kSameText ? TRY(siblings_.lengths(spec.sibling)) : nullptr;
    Lengths lengths(rows.size());
    if (known != nullptr) {
      std::ranges::transform(rows, lengths.begin(), [&](auto row) { return (*known)[row]; });
      return lengths;
    }
    std::vector<event::ColumnPtr> columns(spec.sibling + std::size_t{1});
    const event::Column& column = *(columns.back() = TRY(siblings_.column(spec.sibling)));
    const auto is_natural = [&](std::uint32_t row) {
      return column.int_values()[row] >= 0 && !column.null_bitmap().test(row);
    };
    if (spec.kind == SlotKind::kSameText && column.kind() == event::Kind::kInt &&
        std::ranges::all_of(rows, is_natural)) {
      std::ranges::transform(rows, lengths.begin(),
                             [&](auto row) { return digit_count(column.int_values()[row]); });
      return lengths;
    }
    // The rest is written, without what stands around it.
    static constexpr std::array<char, kRenderSlack> kNothing{};
    const TemplatePart part{.literal = {kNothing.data(), 0}, .slot = slot + 1};
    const TemplateView alone(&part, 1);
    const std::vector<SlotData> no_values(layout_.specs.size());
    return lengths_of_texts(
        TRY(render_templates(layout_, {&alone, 1}, std::vector<std::uint32_t>(rows.size()),
                             no_values, {columns, rows})));
  }

  const TemplateLayout& layout_;
  const std::span<const std::uint32_t> rows_;
  LengthSiblings& siblings_;
  std::span<const std::uint32_t> codes_;
  Lengths lengths_;
};

}  // namespace

Result<Lengths> text_lengths(const Texts& texts, std::span<const std::uint32_t> rows,
                             LengthSiblings& siblings) {
  if (const TemplateLayout* layout = texts.template_layout())
    return TemplateLengths(*layout, rows, siblings).run();
  if (!texts.has_dictionary()) return lengths_of_texts(TRY(texts.all({})));
  const Lengths of_entries = TRY(text_lengths(texts.entries(), {}, siblings));
  Lengths lengths = TRY(texts.codes().all());
  for (std::uint32_t& code : lengths) code = of_entries[code];
  return lengths;
}

}  // namespace lynxdb::segment
