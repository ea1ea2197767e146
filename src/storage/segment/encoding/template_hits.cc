#include "storage/segment/encoding/template_hits.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>
#include <vector>

#include "storage/segment/chunk_body.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

using Counts = TemplateLayout::Counts;

// Whether the values of a slot have a say, as far as that is known without reading them.
bool is_touched(const TemplateLayout& layout, std::size_t slot, const LiteralQuery& query,
                Crossings crossings) {
  const SlotSpec& spec = layout.specs[slot];
  if (spec.kind == SlotKind::kText)
    return query.may_touch(layout.values[slot]->texts().alphabet(), crossings);
  if (is_hex(spec.kind)) return query.may_touch_hex(std::size_t{spec.size} * 2, crossings.entering);
  return spec.kind == SlotKind::kAddress && query.may_be_in_address();
}

// Crossings::leaving of the slot that these parts follow.
std::uint64_t goes_on_in(TemplateView rest, const TemplateLayout& layout,
                         const LiteralQuery& query) {
  std::uint64_t places = 0;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const TemplatePart& part = rest[i];
    if (!part.literal.empty()) return places | query.goes_on_in(part.literal);
    if (part.slot == 0) continue;
    const SlotSpec& spec = layout.specs[part.slot - 1];
    if (spec.kind != SlotKind::kIfPresent || rest[i + 1].literal.empty())
      return places | query.goes_on_in(spec.kind);
    // Either the optional parts follow, or what stands behind them.
    places |= query.goes_on_in(rest[i + 1].literal);
    i += spec.size;
  }
  return places;
}

// What the texts of each template have in common: all but what the slots that are looked at hold.
// Finds the crossings of each slot, too.
class CommonSearch {
 public:
  CommonSearch(const TemplateLayout& layout, const LiteralQuery& query)
      : hits(TextHits::zeros(layout.templates.size())),
        crossings(layout.specs.size()),
        layout_(layout),
        query_(query) {
    // Without optional parts, only a template's last part has no slot, and nothing follows that.
    may_touch_.push_back(layout.has_optional_parts || query.needle().empty() ? 1 : 0);
    for (const SlotSpec& spec : layout.specs)
      may_touch_.push_back(query.goes_on_in(spec.kind) != 0 ? 1 : 0);
  }

  // A few at a time, so that their literals are still in the cache from being decompressed.
  Result<> search(std::size_t begin, std::size_t end) {
    constexpr std::size_t kTemplatesAtOnce = 256;
    for (; begin < end; begin += kTemplatesAtOnce)
      TRY(search_some(begin, std::min(begin + kTemplatesAtOnce, end)));
    return {};
  }

  TextHits hits;
  std::vector<Crossings> crossings;

 private:
  // One pass over all their literals tells which of the templates deserve a closer look.
  Result<> search_some(std::size_t begin, std::size_t end) {
    const std::span<const TemplateView> templates = layout_.templates;
    const std::string_view all =
        literals_of({templates[begin].data(), &templates[end - 1].back() + 1});
    TRY(layout_.literals.load(all));
    const auto look_where = [&](const auto& find) {
      std::size_t code = begin;
      for (std::size_t at = find(0); at < all.size(); at = find(end_in(all, code))) {
        while (end_in(all, code) <= at) ++code;
        look_within_literals(code);
      }
    };
    look_where([&](std::size_t from) { return query_.find(all, from); });
    look_where([&](std::size_t from) { return query_.find_risky_byte(all, from, kAnyCrossing); });
    for (std::size_t code = begin; code < end; ++code) {
      unsigned may_cross = 0;
      for (const TemplatePart& part : templates[code]) may_cross |= may_touch_[part.slot];
      if (may_cross != 0 && hits.text[code] != kHolds) look_across_slots(code);
    }
    return {};
  }

  std::size_t end_in(std::string_view all, std::size_t code) const {
    const std::string_view last = layout_.templates[code].back().literal;
    return static_cast<std::size_t>(last.data() - all.data()) + last.size();
  }

  void look_within_literals(std::size_t code) {
    const TemplateView parts = layout_.templates[code];
    const std::uint8_t surest = layout_.has_optional_parts ? kMayHold : kHolds;
    for (const TemplatePart& part : parts) {
      const bool is_last = part.slot == 0 && &part == &parts.back();
      hits.text[code] |= query_.hit_of(part.literal) & surest;
      hits.json[code] |= query_.json_hit_of(part.literal, is_last ? 0 : kAnyCrossing) & surest;
    }
  }

  void look_across_slots(std::size_t code) {
    LiteralWalk walk(query_);
    std::size_t optional_parts = 0;
    std::uint64_t before_optional = 0;
    for (TemplateView rest = layout_.templates[code]; !rest.empty();) {
      const TemplatePart& part = rest.front();
      rest = rest.subspan(1);
      // Nothing follows the last literal, so it only matters for what has begun.
      if (part.slot == 0 && rest.empty() && walk.begun() == 0) break;
      walk.take_ends(part.literal);
      if (walk.may_hold()) break;  // No value can take its rows out of doubt.
      if (part.slot != 0) {
        const SlotSpec& spec = layout_.specs[part.slot - 1];
        if (spec.kind == SlotKind::kIfPresent) {
          optional_parts = spec.size;
          before_optional = walk.begun();
          continue;
        }
        crossings[part.slot - 1].entering |= walk.begun();
        if (spec.kind == SlotKind::kText)
          crossings[part.slot - 1].leaving |= goes_on_in(rest, layout_, query_);
        walk.take_slot(spec);
      }
      if (optional_parts > 0 && --optional_parts == 0) walk.resume(before_optional);
    }
    if (!walk.may_hold()) return;
    hits.text[code] |= kMayHold;
    hits.json[code] |= kMayHold;
  }

  static constexpr std::uint64_t kAnyCrossing = ~std::uint64_t{0};

  const TemplateLayout& layout_;
  const LiteralQuery& query_;
  std::vector<std::uint8_t>
      may_touch_;  // By TemplatePart::slot: it may have a byte of the literal.
};

// Searches the templates of the rows that matter. `codes`: of all rows up to the last of them.
Result<> search_used_templates(std::size_t templates, std::span<const std::uint32_t> codes,
                               Stretch rows, CommonSearch& common) {
  std::vector<std::uint8_t> is_used(templates);
  for (const std::uint32_t row : rows.only) is_used[codes[row]] = 1;
  if (rows.only.empty())
    for (const std::uint32_t code : codes.subspan(rows.begin, rows.size())) is_used[code] = 1;
  for (auto end = is_used.begin(); end != is_used.end();) {
    const auto begin = std::find(end, is_used.end(), 1);
    end = std::find(begin, is_used.end(), 0);
    TRY(common.search(begin - is_used.begin(), end - is_used.begin()));
  }
  return {};
}

std::vector<Stretch> all_values(const TemplateLayout& layout) {
  std::vector<Stretch> stretches(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot)
    if (layout.values[slot]) stretches[slot].end = layout.values[slot]->size();
  return stretches;
}

// Where the values of a stretch of rows are, for each slot.
Result<std::vector<Stretch>> slot_stretches(const TemplateLayout& layout, Stretch rows) {
  const std::span<const std::uint32_t> codes = TRY(layout.first_codes(rows.end));
  Counts begin(layout.specs.size());
  layout.count_values(codes.first(rows.begin), begin);
  Counts end = begin;
  layout.count_values(codes.subspan(rows.begin), end);
  std::vector<Stretch> stretches(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot) {
    if (layout.values[slot] && end[slot] > layout.values[slot]->size())
      return corrupt("a slot with fewer values than its templates use");
    stretches[slot] = {begin[slot], end[slot]};
  }
  return stretches;
}

// Of the values of each of `slots`, as far as they belong to `rows`. For a few rows that lie far
// apart the slots are left in doubt: their own values take fewer pages.
Result<std::vector<TextHits>> own_hits(const TemplateLayout& layout, const LiteralQuery& query,
                                       Stretch rows, std::span<const std::size_t> slots,
                                       std::span<const Crossings> crossings) {
  constexpr std::size_t kRowsPerPicked = 256;
  std::vector<TextHits> hits(layout.specs.size());
  if (slots.empty()) return hits;
  const bool picks = !rows.only.empty() && rows.only.size() * kRowsPerPicked < rows.size();
  std::vector<Stretch> stretches = all_values(layout);
  if (rows.size() != layout.codes.size()) stretches = TRY(slot_stretches(layout, rows));
  TRY(try_each(slots.size(), [&](std::size_t i) -> Result<> {
    const std::size_t slot = slots[i];
    if (picks || stretches[slot].size() == 0)
      hits[slot] = TextHits::all(stretches[slot].size(), true);
    else
      hits[slot] = TRY(layout.values[slot]->hits(query, stretches[slot], crossings[slot]));
    return {};
  }));
  return hits;
}

// Where the hits of a slot are read: by row for a reference, else one after the other.
struct SlotHits {
  const std::uint8_t* text = nullptr;
  const std::uint8_t* json = nullptr;
  std::uint32_t size = 0;
  std::uint32_t next = 0;
  bool by_row = false;
};

// Most rows have no hit, and are passed over so many at a time.
constexpr std::size_t kRowsPerStride = 64;

bool has_hit(const SlotHits& from, std::size_t begin, std::size_t end) {
  std::uint8_t any = 0;
  for (std::size_t i = begin; i < end; ++i) any |= from.text[i] | from.json[i];
  return any != 0;
}

// How often each template has the slot.
std::vector<std::uint32_t> uses_of_slot(const TemplateLayout& layout, std::size_t slot) {
  std::vector<std::uint32_t> uses;
  for (const TemplateView parts : layout.templates)
    uses.push_back(
        static_cast<std::uint32_t>(std::ranges::count(parts, slot + 1, &TemplatePart::slot)));
  return uses;
}

// Adds the hits of a reference to the rows whose templates have it.
void add_reference(std::span<const std::uint32_t> uses, const SlotHits from,
                   std::span<const std::uint32_t> codes, TextHits& hits) {
  const bool is_in_all = std::ranges::count(uses, 0U) == 0;
  std::array<std::uint8_t, kRowsPerStride> masks{};
  masks.fill(UINT8_MAX);
  for (std::size_t begin = 0; begin < codes.size(); begin += kRowsPerStride) {
    const std::size_t count = std::min(kRowsPerStride, codes.size() - begin);
    if (!has_hit(from, begin, begin + count)) continue;
    for (std::size_t i = 0; !is_in_all && i < count; ++i)
      masks[i] = uses[codes[begin + i]] != 0 ? UINT8_MAX : 0;
    const auto add = [&masks, count](const std::uint8_t* some, std::uint8_t* all) {
      for (std::size_t i = 0; i < count; ++i) all[i] |= some[i] & masks[i];
    };
    add(from.text + begin, &hits.text[begin]);
    add(from.json + begin, &hits.json[begin]);
  }
}

// The same of a slot's own values. False unless the rows use exactly these.
bool add_values(std::span<const std::uint32_t> uses, const SlotHits from,
                std::span<const std::uint32_t> codes, TextHits& hits) {
  const bool is_even = std::ranges::adjacent_find(uses, std::not_equal_to()) == uses.end();
  std::size_t next = 0;
  for (std::size_t begin = 0; begin < codes.size(); begin += kRowsPerStride) {
    const std::size_t end = std::min(begin + kRowsPerStride, codes.size());
    std::size_t behind = next + (is_even ? (end - begin) * uses.front() : 0);
    for (std::size_t row = begin; !is_even && row < end; ++row) behind += uses[codes[row]];
    if (behind > from.size) return false;
    if (!has_hit(from, next, behind)) next = behind;
    for (std::size_t row = begin; next < behind; ++row) {
      for (std::uint32_t left = uses[codes[row]]; left > 0; --left, ++next) {
        hits.text[row] |= from.text[next];
        hits.json[row] |= from.json[next];
      }
    }
  }
  return next == from.size;
}

// Adds the hits of the slots that `lists` names, row by row. False unless the rows use exactly the
// values that these slots have.
bool add_slots(const SlotLists& lists, std::span<SlotHits> of_slot,
               std::span<const std::uint32_t> codes, std::span<const std::uint32_t> rows,
               TextHits& hits) {
  // Bytes may alias anything, so vectors would be looked into anew after each store.
  std::uint8_t* const text = hits.text.data();
  std::uint8_t* const json = hits.json.data();
  const std::span borders(lists.borders);
  const std::span slots(lists.slots);
  std::vector<std::uint32_t> with_slots(codes.size());
  const std::span places(with_slots);
  std::size_t count = 0;
  for (std::uint32_t i = 0; i < codes.size(); ++i) {
    const bool has_slots = borders[codes[i]] != borders[codes[i] + 1];
    places[count] = i;
    count += has_slots ? 1 : 0;
  }
  for (const std::uint32_t i : places.first(count)) {
    const std::uint32_t row = rows.empty() ? i : rows[i];
    std::uint8_t in_text = text[i];
    std::uint8_t in_json = json[i];
    for (std::size_t k = borders[codes[i]], end = borders[codes[i] + 1]; k < end; ++k) {
      SlotHits& from = of_slot[slots[k]];
      const std::uint32_t at = from.by_row ? row : from.next++;
      if (at >= from.size) return false;
      in_text |= from.text[at];
      in_json |= from.json[at];
    }
    text[i] = in_text;
    json[i] = in_json;
  }
  return std::ranges::all_of(
      of_slot, [](const SlotHits& from) { return from.by_row || from.next == from.size; });
}

// Joins what is known of the templates of the rows, `codes`, with the hits of their slots.
Result<TextHits> row_hits(const TemplateLayout& layout, std::span<const std::uint32_t> codes,
                          const TextHits& common, std::span<const TextHits> own,
                          std::span<const TextHits* const> siblings,
                          std::span<const std::uint32_t> rows) {
  // Each costs a pass over all rows, and one over all templates.
  constexpr std::size_t kSlotsAloneMax = 4;
  TextHits hits = common.any() ? common.of_codes(codes) : TextHits::zeros(codes.size());
  std::vector<SlotHits> sources(layout.specs.size());
  std::vector<std::uint8_t> is_left(layout.specs.size());
  std::size_t slots_alone = 0;
  bool is_sound = true;
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot) {
    const SlotSpec& spec = layout.specs[slot];
    const TextHits& from = is_reference(spec.kind) ? *siblings[spec.sibling] : own[slot];
    if (spec.kind == SlotKind::kIfPresent || !from.any()) continue;
    const SlotHits source{.text = (spec.kind == SlotKind::kSameJson ? from.json : from.text).data(),
                          .json = from.json.data(),
                          .size = static_cast<std::uint32_t>(from.json.size()),
                          .by_row = is_reference(spec.kind)};
    if ((source.by_row && !rows.empty()) || slots_alone++ >= kSlotsAloneMax) {
      sources[slot] = source;
      is_left[slot] = 1;
    } else if (source.by_row) {
      add_reference(uses_of_slot(layout, slot), source, codes, hits);
    } else {
      is_sound = is_sound && add_values(uses_of_slot(layout, slot), source, codes, hits);
    }
  }
  if (!is_sound || (std::ranges::count(is_left, 1) > 0 &&
                    !add_slots(layout.slots_among(is_left), sources, codes, rows, hits)))
    return corrupt("a slot with another number of values than its templates use");
  return hits;
}

}  // namespace

Result<TextHits> template_hits(const TemplateLayout& layout, const LiteralQuery& query,
                               Stretch stretch, std::span<const TextHits* const> siblings,
                               std::span<const std::uint32_t> rows) {
  // With few templates, reading which are used costs more than searching all.
  constexpr std::size_t kManyTemplates = 256;
  const bool whole = stretch.size() == layout.codes.size();
  CommonSearch search(layout, query);
  if (layout.templates.size() >= kManyTemplates && (!whole || !stretch.only.empty())) {
    const std::span<const std::uint32_t> codes = TRY(layout.first_codes(stretch.end));
    TRY(search_used_templates(layout.templates.size(), codes, stretch, search));
  } else {
    TRY(search.search(0, layout.templates.size()));
  }
  const TextHits& common = search.hits;
  const bool from_others =
      common.any() || std::ranges::any_of(siblings, [](auto* hits) { return hits->any(); });
  std::vector<std::size_t> touched;
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot)
    if (is_touched(layout, slot, query, search.crossings[slot])) touched.push_back(slot);
  std::vector<TextHits> own;
  // The templates of the rows are read only where something is found.
  TRY(try_each(from_others ? 2 : 1, [&](std::size_t step) -> Result<> {
    if (step == 0)
      own = TRY(own_hits(layout, query, stretch, touched, search.crossings));
    else
      TRY(layout.first_codes(stretch.end));
    return {};
  }));
  const bool from_values = std::ranges::any_of(own, &TextHits::any);
  if (!from_others && !from_values) return TextHits::none();
  const std::span<const std::uint32_t> codes = TRY(layout.first_codes(stretch.end));
  TextHits hits = TRY(row_hits(layout, codes.subspan(stretch.begin), common, own, siblings, rows));
  return hits.any() ? std::move(hits) : TextHits::none();
}

}  // namespace lynxdb::segment
