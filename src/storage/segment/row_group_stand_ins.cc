#include "storage/segment/row_group_stand_ins.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cmath>
#include <utility>
#include <vector>

#include "data/patterns/stand_ins.h"
#include "platform/base/stop_scope.h"
#include "platform/base/text_hash.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/slot_text.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/template_tokens.h"

namespace lynxdb::segment {
namespace {

using patterns::Freedom;

constexpr std::size_t kIntBytesMax = 21;

// Values that can stand in for each other are a class.
struct ValueClass {
  static constexpr std::size_t kNeedsOwnText = patterns::kStandInBytesMax + 1;

  std::string text{};
  std::size_t bytes_max = kNeedsOwnText;  // Of its values.
};

struct ValueClasses {
  std::vector<ValueClass> classes = std::vector<ValueClass>(1);
  std::vector<std::uint32_t> codes{};  // Of each value. Not used if there is one class.

  static ValueClasses all_like(std::string text, std::size_t bytes_max = 0) {
    bytes_max = std::max(bytes_max, text.size());
    return {{{std::move(text), bytes_max}}};
  }
  bool is_one() const { return classes.size() == 1; }
};

struct SlotSides {
  Freedom left = patterns::kFreeAll;
  Freedom right = patterns::kFreeAll;

  bool allow(Freedom freedom) const { return (left & right & freedom) != 0; }
};

// `value_at` gives a text, and the most bytes of what it stands for.
template <typename ValueAt>
ValueClasses classes_by_key(std::size_t count, SlotSides sides, const ValueAt& value_at) {
  if (count == 0) return {};
  ValueClasses out{{}, std::vector<std::uint32_t>(count)};
  boost::unordered_flat_map<std::string, std::uint32_t, base::TextHash> known;
  std::string key;
  for (std::size_t i = 0; i < count; ++i) {
    const auto [value, bytes] = value_at(i);
    const auto text = bytes < ValueClass::kNeedsOwnText ? value : std::string_view();
    key.clear();
    if (bytes < ValueClass::kNeedsOwnText)
      patterns::append_value_key(text, sides.left & sides.right, key);
    const auto [found, is_new] = known.try_emplace(key, static_cast<std::uint32_t>(known.size()));
    if (is_new) out.classes.push_back({std::string(text), bytes});
    std::size_t& most = out.classes[out.codes[i] = found->second].bytes_max;
    most = std::max(most, bytes);
  }
  return out;
}

// By their sign and the digits before the point, as append_value_key() would tell them apart.
ValueClasses classes_of_numbers(std::span<const std::int64_t> numbers, const SlotSpec& spec) {
  if (numbers.empty()) return {};
  const std::size_t fraction = spec.kind == SlotKind::kDecimal ? spec.size : 0;
  const std::uint64_t scale = slot_text::kPowersOfTen[fraction];
  ValueClasses out{{}, std::vector<std::uint32_t>(numbers.size())};
  std::array<std::uint32_t, 64> known{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const auto bits = static_cast<std::uint64_t>(numbers[i]);
    std::uint64_t whole = numbers[i] < 0 ? 0 - bits : bits;
    if (fraction > 0) whole /= scale;
    const std::size_t kind = whole < 10 ? whole
                             : whole - 1900 < 200
                                 ? 10
                                 : 10 + slot_text::digit_count(static_cast<std::int64_t>(whole));
    std::uint32_t& code = known[kind + (numbers[i] < 0 ? 32 : 0)];
    if (code == 0) {
      const int width = spec.kind == SlotKind::kPadded ? spec.size : 1;
      std::string text = fmt::format("{}{:0{}}", numbers[i] < 0 ? "-" : "", whole, width);
      if (fraction > 0) text.append(".").append(fraction, '1');
      out.classes.push_back({text, text.size()});
      code = static_cast<std::uint32_t>(out.classes.size());
    }
    out.codes[i] = code - 1;
  }
  return out;
}

SlotSides sides_of(TemplateView parts, std::size_t first, std::size_t last, SlotSides outer) {
  const bool is_end = last + 1 == parts.size();
  const bool ends_next = last + 2 == parts.size() && parts[last + 1].slot == 0;
  return {patterns::freedom_after(parts[first].literal, first == 0 ? outer.left : 0),
          patterns::freedom_before(is_end ? "" : parts[last + 1].literal,
                                   is_end || ends_next ? outer.right : 0)};
}

bool begins_uuid_slots(TemplateView parts, std::span<const SlotSpec> specs) {
  for (std::size_t i = 0; i < kUuidGroupBytes.size(); ++i)
    if (i == parts.size() || parts[i].slot == 0 || (i > 0 && parts[i].literal != "-") ||
        !is_hex(specs[parts[i].slot - 1].kind) ||
        specs[parts[i].slot - 1].size != kUuidGroupBytes[i])
      return false;
  return true;
}

// Narrows the sides of the template's slots. False if a slot that is never read would matter.
bool add_sides(TemplateView parts, std::span<const SlotSpec> specs, SlotSides outer,
               std::vector<SlotSides>& of_slots) {
  bool is_free = true;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].slot == 0) continue;
    const SlotSpec& spec = specs[parts[i].slot - 1];
    const SlotSides sides = sides_of(parts, i, i, outer);
    if (begins_uuid_slots(parts.subspan(i), specs)) {
      is_free &= sides_of(parts, i, i + 4, outer).allow(patterns::kFreeWord);
      i += 4;
    } else if (is_hex(spec.kind)) {
      is_free &= spec.size >= 4 && sides.allow(patterns::kFreeWord);
    } else if (spec.kind != SlotKind::kText && !sides.allow(patterns::kFreeDigits)) {
      is_free = false;
    } else {
      of_slots[parts[i].slot - 1].left &= sides.left;
      of_slots[parts[i].slot - 1].right &= sides.right;
    }
  }
  return is_free;
}

class StandInReader {
 public:
  StandInReader(std::span<const NamedChunk> chunks, const event::Column::Owner& owner)
      : chunks_(chunks), owner_(owner) {}

  struct Opened {
    std::vector<std::string> needs;
    StoredTexts stored;
  };

  Result<Opened> open(const std::string& name) {
    const ChunkReader reader = TRY(open_chunk(chunks_, name, owner_, rows_));
    return Opened{TRY(reader.needs()), TRY(reader.stored_texts())};
  }

  // Of a column of strings, with a code for every row.
  Result<ValueClasses> of_column(const Opened& column, SlotSides sides, std::size_t depth) {
    std::vector<std::uint32_t> rows;
    if (column.stored.nulls->any()) rows = column.stored.nulls->present_rows();
    ValueClasses out = TRY(of_texts(*column.stored.texts, {column.needs, rows, depth}, sides));
    std::vector<std::uint32_t> codes(*rows_);
    if (!out.is_one() && rows.empty()) return out;
    for (std::size_t i = 0; !out.is_one() && i < rows.size(); ++i) codes[rows[i]] = out.codes[i];
    out.codes = std::move(codes);
    return out;
  }

 private:
  struct Place {
    std::span<const std::string> needs;
    std::span<const std::uint32_t> rows;  // Of each text; empty: text i is in row i.
    std::size_t depth = 0;                // How many templates are around it.
  };

  Result<ValueClasses> of_texts(const Texts& texts, Place place, SlotSides sides) {
    // Columns that refer to each other in a circle are reported when their own texts are read.
    constexpr std::size_t kNestingMax = 4;
    if (base::must_stop()) return stopped_decoding();
    if (texts.has_optional_parts() || place.depth > kNestingMax) return ValueClasses();
    if (texts.has_dictionary()) {
      ValueClasses out = TRY(of_texts(texts.entries(), {{}, {}, place.depth}, sides));
      return out.is_one() ? out : with_codes(TRY(texts.codes().all()), std::move(out));
    }
    if (texts.template_layout() == nullptr) {
      const TextValues all = TRY(texts.all({}));
      return classes_by_key(all.values.size(), sides, [&](std::size_t i) {
        return std::pair(all.values[i], all.values[i].size());
      });
    }
    ValueClasses out = TRY(of_templates(*texts.template_layout(), place, sides));
    if (place.depth == 0 || out.is_one()) return out;
    return with_codes(std::move(out.codes),
                      classes_by_key(out.classes.size(), sides, [&](std::size_t i) {
                        return std::pair<std::string_view, std::size_t>(out.classes[i].text,
                                                                        out.classes[i].bytes_max);
                      }));
  }

  static ValueClasses with_codes(std::vector<std::uint32_t> codes, ValueClasses of_entries) {
    for (std::uint32_t& code : codes) code = of_entries.codes[code];
    return {std::move(of_entries.classes), std::move(codes)};
  }

  Result<ValueClasses> of_templates(const TemplateLayout& layout, Place place, SlotSides outer) {
    TRY(layout.literals.load_all());
    std::vector<SlotSides> sides(layout.specs.size());
    std::vector<bool> is_free;
    for (const TemplateView parts : layout.templates)
      is_free.push_back(add_sides(parts, layout.specs, outer, sides));
    std::vector<ValueClasses> slots(layout.specs.size());
    std::span<const std::uint32_t> codes;
    TRY(try_each(slots.size() + 1, [&](std::size_t i) -> Result<> {
      if (i < slots.size())
        slots[i] = TRY(of_slot(layout, i, place, sides[i]));
      else
        codes = TRY(layout.checked_codes());
      return {};
    }));
    return codes.empty() ? ValueClasses() : combine(layout, codes, place.rows, is_free, slots);
  }

  // A class for each combination of a template and the classes of its values.
  static ValueClasses combine(const TemplateLayout& layout, std::span<const std::uint32_t> codes,
                              std::span<const std::uint32_t> rows, const std::vector<bool>& is_free,
                              std::span<const ValueClasses> slots) {
    std::vector<std::uint8_t> matters;
    for (const ValueClasses& slot : slots) matters.push_back(slot.is_one() ? 0 : 1);
    const SlotLists lists = layout.slots_among(matters);
    std::vector<std::size_t> taken(slots.size());
    std::vector<std::uint32_t> picked(kTemplatePartsMax);
    boost::unordered_flat_map<std::uint64_t, std::uint32_t> known;
    known.reserve(layout.templates.size());
    ValueClasses out{{}, std::vector<std::uint32_t>(codes.size())};
    out.classes.reserve(layout.templates.size());
    // Most templates have no slot that matters, and so only one class.
    constexpr std::uint32_t kNotOne = UINT32_MAX;
    std::vector<std::uint32_t> only_class(layout.templates.size(), kNotOne);
    for (std::size_t i = 0; i < codes.size(); ++i) {
      out.codes[i] = only_class[codes[i]];
      if (out.codes[i] != kNotOne) continue;
      std::uint64_t hash = base::kHashSecret + codes[i];
      std::uint32_t* next = picked.data();
      for (const std::uint16_t slot : lists.of(codes[i])) {
        const bool is_own = !is_reference(layout.specs[slot].kind);
        *next = slots[slot].codes[is_own ? taken[slot]++ : rows.empty() ? i : rows[i]];
        hash = base::mix64(hash) + *next++;
      }
      if (!is_free[codes[i]]) hash = base::kHashSecret - 1;
      const auto [found, is_new] =
          known.try_emplace(hash, static_cast<std::uint32_t>(known.size()));
      out.codes[i] = found->second;
      if (next == picked.data()) only_class[codes[i]] = found->second;
      if (is_new)
        out.classes.push_back(is_free[codes[i]]
                                  ? filled(layout.templates[codes[i]], slots, picked.data())
                                  : ValueClass());
    }
    return out;
  }

  static ValueClass filled(TemplateView parts, std::span<const ValueClasses> slots,
                           const std::uint32_t* picked) {
    ValueClass out{.bytes_max = literals_of(parts).size()};
    out.text.reserve(std::min(out.bytes_max + 16 * parts.size(), patterns::kStandInBytesMax));
    for (const TemplatePart& part : parts) {
      if (out.bytes_max >= ValueClass::kNeedsOwnText) return {};
      out.text += part.literal;
      if (part.slot == 0) continue;
      const ValueClasses& slot = slots[part.slot - 1];
      const ValueClass& value = slot.classes[slot.is_one() ? 0 : *picked++];
      out.text += value.text;
      out.bytes_max += value.bytes_max;
    }
    return out;
  }

  Result<ValueClasses> of_slot(const TemplateLayout& layout, std::size_t slot, Place place,
                               SlotSides sides) {
    using enum SlotKind;
    const SlotSpec& spec = layout.specs[slot];
    const std::string digits(spec.size, '1');
    const std::string fraction = digits.empty() ? "" : "." + digits;
    if (is_hex(spec.kind)) return ValueClasses::all_like(digits + std::string(spec.size, 'a'));
    if (spec.kind == kAddress) return ValueClasses::all_like("111.111.111.111");
    if (spec.kind == kClock) return ValueClasses::all_like("11:11:11" + fraction);
    if (spec.kind == kCommaClock) return ValueClasses::all_like("11:11:11," + digits);
    if (spec.kind == kTime || spec.kind == kSameTime)
      return ValueClasses::all_like("2011-11-11T11:11:11" + fraction + "Z");
    if (spec.kind == kPadded && spec.size != 1 && spec.size != 4)
      return ValueClasses::all_like(digits);
    if (spec.kind == kText)
      return of_texts(layout.values[slot]->texts(), {{}, {}, place.depth + 1}, sides);
    if (spec.kind == kSameText || spec.kind == kSameJson) return of_reference(spec, place, sides);
    if (sides.allow(spec.kind == kSameDecimal ? patterns::kFreeSign : patterns::kFreeNumber))
      return ValueClasses::all_like(
          spec.kind == kPadded ? digits : "11" + fraction,
          is_reference(spec.kind) ? slot_text::kNumberBytesMax : kIntBytesMax);
    if (is_reference(spec.kind)) return ValueClasses();
    return classes_of_numbers(TRY(layout.values[slot]->all()).numbers, spec);
  }

  Result<ValueClasses> of_reference(const SlotSpec& spec, Place place, SlotSides sides) {
    if (spec.sibling >= place.needs.size()) return corrupt("a reference to no column");
    const std::span<const std::string> name = place.needs.subspan(spec.sibling, 1);
    const Opened opened = TRY(open(name.front()));
    if (opened.stored.texts) {
      ValueClasses out = TRY(of_column(opened, sides, place.depth + 1));
      const auto is_escaped = [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; };
      for (ValueClass& each : out.classes)
        if (spec.kind == SlotKind::kSameJson && std::ranges::any_of(each.text, is_escaped))
          each = {};
      return out;
    }
    if (spec.kind == SlotKind::kSameJson) return ValueClasses();
    if (opened.stored.type == BodyType::kInts && sides.allow(patterns::kFreeSign))
      return ValueClasses::all_like("11", kIntBytesMax);
    const event::ColumnPtr column = *TRY(decode_row_group(chunks_, name, owner_)).find(name[0]);
    if (column->kind() == event::Kind::kInt) return classes_of_numbers(column->int_values(), spec);
    const auto has_no_exponent = [](double x) {
      return x == 0 || (std::abs(x) >= 1e-3 && std::abs(x) < 1e12);
    };
    if (column->kind() == event::Kind::kFloat && sides.allow(patterns::kFreeSign) &&
        std::ranges::all_of(column->float_values(), has_no_exponent))
      return ValueClasses::all_like("11", slot_text::kNumberBytesMax);
    std::string text;
    return classes_by_key(column->size(), sides, [&](std::size_t row) {
      text.clear();
      event::append_text(column->view(row), text);
      return std::pair(std::string_view(text), text.size());
    });
  }

  const std::span<const NamedChunk> chunks_;
  const event::Column::Owner& owner_;
  std::optional<std::size_t> rows_;
};

}  // namespace

Result<event::ColumnPtr> decode_stand_ins(std::span<const NamedChunk> chunks,
                                          const std::string& name,
                                          const event::Column::Owner& owner) {
  if (std::ranges::find(chunks, name, &NamedChunk::name) == chunks.end()) return event::ColumnPtr();
  StandInReader reader(chunks, owner);
  const StandInReader::Opened column = TRY(reader.open(name));
  const StoredTexts& stored = column.stored;
  if (!stored.texts || !stored.texts->has_templates() || stored.texts->has_optional_parts())
    return event::ColumnPtr();
  ValueClasses found = TRY(reader.of_column(column, {}, 0));
  const auto classes = std::make_shared<const std::vector<ValueClass>>(std::move(found.classes));
  std::vector<std::string_view> entries;
  std::vector<std::uint8_t> is_usable;
  for (const ValueClass& each : *classes) {
    is_usable.push_back(each.bytes_max < ValueClass::kNeedsOwnText &&
                        patterns::may_stand_in(each.text));
    entries.emplace_back(is_usable.back() != 0 ? std::string_view(each.text) : "");
  }
  std::vector<std::uint32_t> own_rows;
  for (std::uint32_t row = 0; row < found.codes.size(); ++row)
    if (is_usable[found.codes[row]] == 0 && !stored.nulls->test(row)) own_rows.push_back(row);
  // Unused entries would make the dictionary larger than the column, and so useless.
  if (!own_rows.empty() && entries.size() + own_rows.size() > found.codes.size() / 2)
    return event::ColumnPtr();
  std::vector<event::Column::Owner> owners{classes};
  if (!own_rows.empty()) {
    const event::ColumnPtr own =
        *TRY(decode_row_group(chunks, std::span(&name, 1), owner, own_rows)).find(name);
    boost::unordered_flat_map<std::string_view, std::uint32_t, base::TextHash> known;
    for (std::size_t i = 0; i < own_rows.size(); ++i) {
      const auto [entry, is_new] =
          known.try_emplace(own->view(i).as_string(), static_cast<std::uint32_t>(entries.size()));
      if (is_new) entries.push_back(entry->first);
      found.codes[own_rows[i]] = entry->second;
    }
    owners.push_back(own);
  }
  return event::Column::dictionary(std::move(found.codes),
                                   event::Column::strings(std::move(entries), std::move(owners)),
                                   stored.nulls->bitmap());
}

}  // namespace lynxdb::segment
