#include "storage/segment/encoding/template_hits.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace lynxdb::segment {
namespace {

using Counts = TemplateLayout::Counts;

bool is_looked_at(const SlotSpec& spec, const LiteralQuery& query) {
  return spec.kind == SlotKind::kText || is_hex(spec.kind) ||
         (spec.kind == SlotKind::kAddress && query.may_be_in_address());
}

// Crossings::leaving of the slot that these parts follow.
std::uint64_t goes_on_in(TemplateView rest, const TemplateLayout& layout,
                         const LiteralQuery& query) {
  for (const TemplatePart& part : rest) {
    if (!part.literal.empty()) return query.goes_on_in(part.literal);
    if (part.slot != 0) return query.goes_on_in(layout.specs[part.slot - 1].kind);
  }
  return 0;
}

// What the texts of each template have in common: all but what the slots that are looked at hold.
// Finds the crossings of each slot, too.
TextHits common_hits(const TemplateLayout& layout, const LiteralQuery& query,
                     std::vector<Crossings>& crossings) {
  TextHits hits = TextHits::zeros(layout.templates.size());
  for (std::size_t i = 0; i < layout.templates.size(); ++i) {
    LiteralWalk walk(query);
    for (TemplateView rest = layout.templates[i]; !rest.empty();) {
      const TemplatePart& part = rest.front();
      rest = rest.subspan(1);
      walk.take_text(part.literal);
      if (walk.may_hold()) hits.text[i] |= query.hit_of(part.literal);
      const bool is_last = part.slot == 0 && rest.empty();
      if (walk.may_hold_in_json())
        hits.json[i] |= query.json_hit_of(part.literal, is_last ? 0 : ~std::uint64_t{0});
      if (part.slot == 0) continue;
      const SlotSpec& spec = layout.specs[part.slot - 1];
      crossings[part.slot - 1].entering |= walk.begun();
      if (spec.kind == SlotKind::kText)
        crossings[part.slot - 1].leaving |= goes_on_in(rest, layout, query);
      walk.take_slot(spec);
    }
    if (!walk.may_hold()) continue;
    hits.text[i] |= kMayHold;
    hits.json[i] |= kMayHold;
  }
  return hits;
}

// Of the values of each slot that is looked at, as far as they lie in its stretch.
Result<std::vector<TextHits>> own_hits(const TemplateLayout& layout, const LiteralQuery& query,
                                       std::span<const Stretch> stretches,
                                       std::span<const Crossings> crossings) {
  std::vector<TextHits> hits(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot) {
    if (!is_looked_at(layout.specs[slot], query) || stretches[slot].size() == 0) continue;
    hits[slot] = TRY(layout.values[slot]->hits(query, stretches[slot], crossings[slot]));
  }
  return hits;
}

std::vector<Stretch> all_values(const TemplateLayout& layout) {
  std::vector<Stretch> stretches(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot)
    if (layout.values[slot]) stretches[slot].end = layout.values[slot]->size();
  return stretches;
}

// Where the values of a stretch of rows are, for each slot.
Result<std::vector<Stretch>> slot_stretches(const TemplateLayout& layout,
                                            std::span<const std::uint32_t> codes, Stretch rows) {
  Counts begin(layout.specs.size());
  layout.count_values(codes.first(rows.begin), begin);
  Counts end = begin;
  layout.count_values(codes.subspan(rows.begin, rows.size()), end);
  Counts used = end;
  layout.count_values(codes.subspan(rows.end), used);
  TRY(layout.check_counts(used));
  std::vector<Stretch> stretches(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot)
    stretches[slot] = {begin[slot], end[slot]};
  return stretches;
}

// Where the hits of a slot are read: by row for a reference, else one after the other.
struct SlotHits {
  const std::uint8_t* text = nullptr;
  const std::uint8_t* json = nullptr;
  std::uint32_t next = 0;
  bool by_row = false;
};

// Adds the hits of a reference to the rows whose templates have it.
void add_reference(const TemplateLayout& layout, std::size_t slot, const SlotHits& from,
                   std::span<const std::uint32_t> codes, TextHits& hits) {
  std::vector<std::uint8_t> of_template;  // All bits, or none.
  for (const TemplateView parts : layout.templates)
    of_template.push_back(std::ranges::count(parts, slot + 1, &TemplatePart::slot) > 0 ? 0xff : 0);
  std::vector<std::uint8_t> of_row(codes.size(), 0xff);
  if (std::ranges::count(of_template, 0) > 0)
    std::ranges::transform(codes, of_row.begin(),
                           [has = of_template.data()](auto code) { return has[code]; });
  const auto add = [has = std::span(of_row)](const std::uint8_t* some, std::uint8_t* all) {
    for (std::size_t i = 0; i < has.size(); ++i) all[i] |= some[i] & has[i];
  };
  add(from.text, hits.text.data());
  add(from.json, hits.json.data());
}

// Adds the hits of the slots that `lists` names, row by row.
void add_slots(const SlotLists& lists, std::span<SlotHits> of_slot,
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
      in_text |= from.text[at];
      in_json |= from.json[at];
    }
    text[i] = in_text;
    json[i] = in_json;
  }
}

// Joins what is known of the templates of the rows, `codes`, with the hits of their slots.
TextHits row_hits(const TemplateLayout& layout, std::span<const std::uint32_t> codes,
                  const TextHits& common, std::span<const TextHits> own,
                  std::span<const TextHits* const> siblings, std::span<const std::uint32_t> rows) {
  // Each costs a pass over all rows, and one over all templates.
  constexpr std::size_t kWholeReferencesMax = 4;
  TextHits hits = TextHits::zeros(codes.size());
  if (common.any()) {
    const auto look_up = [codes](const std::uint8_t* of_template, std::uint8_t* of_row) {
      for (const std::uint32_t code : codes) *of_row++ = of_template[code];
    };
    look_up(common.text.data(), hits.text.data());
    look_up(common.json.data(), hits.json.data());
  }
  std::vector<SlotHits> sources(layout.specs.size());
  std::vector<std::uint8_t> is_left(layout.specs.size());
  std::size_t whole_references = 0;
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot) {
    const SlotSpec& spec = layout.specs[slot];
    const TextHits& from = is_reference(spec.kind) ? *siblings[spec.sibling] : own[slot];
    if (!from.any()) continue;
    sources[slot] = {.text = (spec.kind == SlotKind::kSameJson ? from.json : from.text).data(),
                     .json = from.json.data(),
                     .by_row = is_reference(spec.kind)};
    if (sources[slot].by_row && rows.empty() && whole_references++ < kWholeReferencesMax)
      add_reference(layout, slot, sources[slot], codes, hits);
    else
      is_left[slot] = 1;
  }
  if (std::ranges::count(is_left, 1) > 0)
    add_slots(layout.slots_among(is_left), sources, codes, rows, hits);
  return hits;
}

}  // namespace

Result<TextHits> template_hits(const TemplateLayout& layout, const LiteralQuery& query,
                               Stretch stretch, std::span<const TextHits* const> siblings,
                               std::span<const std::uint32_t> rows) {
  std::vector<Crossings> crossings(layout.specs.size());
  const TextHits common = common_hits(layout, query, crossings);
  const bool looks_at_values = std::ranges::any_of(
      layout.specs, [&](const SlotSpec& spec) { return is_looked_at(spec, query); });
  const bool from_others =
      common.any() || std::ranges::any_of(siblings, [](auto* hits) { return hits->any(); });
  if (!looks_at_values && !from_others) return TextHits::none();
  const bool whole = stretch.size() == layout.codes.size();
  std::vector<std::uint32_t> codes;
  std::vector<Stretch> stretches = all_values(layout);
  if (looks_at_values && !whole) {
    codes = TRY(layout.codes.all());
    stretches = TRY(slot_stretches(layout, codes, stretch));
  }
  const std::vector<TextHits> own = TRY(own_hits(layout, query, stretches, crossings));
  const bool from_values = std::ranges::any_of(own, &TextHits::any);
  if (!from_others && !from_values) return TextHits::none();
  // Values of slots are counted off below.
  if (codes.empty()) codes = TRY(from_values ? layout.checked_codes() : layout.codes.all());
  TextHits hits = row_hits(layout, std::span(codes).subspan(stretch.begin, stretch.size()), common,
                           own, siblings, rows);
  return hits.any() ? std::move(hits) : TextHits::none();
}

}  // namespace lynxdb::segment
