#include "segment/encoding/templates.h"

#include <algorithm>
#include <utility>

#include "segment/encoding/codes.h"
#include "segment/encoding/limits.h"
#include "segment/encoding/slot_values.h"
#include "segment/encoding/template_layout.h"
#include "segment/encoding/template_renderer.h"

namespace lynxdb::segment {
namespace {

using Part = TemplatePart;
using Template = TemplateParts;

// Some slots of each template.
struct SlotLists {
  std::vector<std::uint32_t> slots;
  std::vector<std::uint32_t> borders{0};

  std::span<const std::uint32_t> of(std::size_t code) const {
    return std::span(slots).subspan(borders[code], borders[code + 1] - borders[code]);
  }
};

Result<Template> take_template(base::ByteReader& in, std::size_t slots) {
  const std::uint64_t parts = in.varint();
  if (in.failed() || parts > kTemplatePartsMax) return corrupt("a template of too many parts");
  Template result;
  result.reserve(static_cast<std::size_t>(parts));
  for (std::uint64_t i = 0; i < parts; ++i) {
    Part part;
    part.literal = in.string();
    const std::uint64_t slot = in.varint();
    if (in.failed() || slot > slots) return corrupt("a template with an unknown slot");
    part.slot = static_cast<std::uint32_t>(slot);
    result.push_back(part);
  }
  return result;
}

Result<std::vector<SlotSpec>> take_specs(base::ByteReader& in, std::size_t siblings) {
  const std::uint64_t count = in.varint();
  if (in.failed() || count > kSlotsMax) return corrupt("too many slots");
  std::vector<SlotSpec> specs;
  for (std::uint64_t i = 0; i < count; ++i) {
    SlotSpec spec;
    spec.kind = static_cast<SlotKind>(in.fixed<std::uint8_t>());
    spec.size = in.fixed<std::uint8_t>();
    const std::uint64_t sibling = is_reference(spec.kind) ? in.varint() : 0;
    spec.sibling = static_cast<std::uint32_t>(std::min<std::uint64_t>(sibling, UINT32_MAX));
    if (in.failed() || !is_possible(spec, siblings)) return corrupt("an impossible slot");
    specs.push_back(spec);
  }
  return specs;
}

}  // namespace

class Templates::Impl {
 public:
  static Result<std::shared_ptr<const Impl>> parse(base::ByteReader& in, std::size_t count,
                                                   bool inner_dictionary, std::size_t siblings);

  Result<TextValues> all(const Siblings& siblings) const;
  Result<TextValues> at(std::span<const std::uint32_t> rows, const Siblings& siblings) const;
  Result<TextHits> hits(const LiteralQuery& query, Stretch stretch,
                        std::span<const TextHits* const> siblings,
                        std::span<const std::uint32_t> rows) const;

  const TemplateLayout& layout() const { return layout_; }

 private:
  using Counts = TemplateLayout::Counts;

  TextHits template_hits(const LiteralQuery& query, std::vector<std::uint64_t>& begun) const;
  Result<std::vector<TextHits>> own_hits(const LiteralQuery& query,
                                         std::span<const Stretch> stretches,
                                         std::span<const std::uint64_t> begun) const;
  std::vector<Stretch> all_values() const;
  Result<std::vector<Stretch>> slot_stretches(std::span<const std::uint32_t> codes,
                                              Stretch rows) const;
  SlotLists slots_that_matter(std::span<const TextHits> own,
                              std::span<const TextHits* const> siblings) const;

  explicit Impl(Codes codes) : layout_{{}, {}, {}, {}, std::move(codes)} {}
  Result<std::vector<SlotData>> slots_at(std::span<const std::uint32_t> rows,
                                         std::span<const std::uint32_t> templates) const;

  TemplateLayout layout_;
};

// --- Parsing -------------------------------------------------------------------------------------

Result<std::shared_ptr<const Templates::Impl>> Templates::Impl::parse(base::ByteReader& in,
                                                                      std::size_t count,
                                                                      bool inner_dictionary,
                                                                      std::size_t siblings) {
  const std::uint64_t text_bytes = in.varint();
  if (in.failed() || text_bytes > kTextBytesMax) return corrupt("too much text");
  std::vector<SlotSpec> specs = TRY(take_specs(in, siblings));
  const std::uint64_t templates = in.varint();
  if (in.failed() || templates > kTemplatesMax) return corrupt("too many templates");
  const CompressedBlock block = TRY(take_compressed(in, kTemplateBytesMax));
  Codes codes = TRY(Codes::parse(in, count, templates));
  const std::shared_ptr<Impl> impl(new Impl(std::move(codes)));
  impl->layout_.text_bytes = static_cast<std::size_t>(text_bytes);
  impl->layout_.literals.resize(block.size + kRenderSlack);
  TRY(decompress(block, impl->layout_.literals.data()));
  base::ByteReader literals(std::string_view(impl->layout_.literals).substr(0, block.size));
  impl->layout_.templates.reserve(std::min<std::size_t>(templates, block.size));
  for (std::uint64_t i = 0; i < templates; ++i) {
    impl->layout_.templates.push_back(TRY(take_template(literals, specs.size())));
  }
  for (const SlotSpec& spec : specs) {
    impl->layout_.values.emplace_back();
    if (is_reference(spec.kind)) continue;
    impl->layout_.values.back() = TRY(SlotValues::parse(in, spec, inner_dictionary));
  }
  impl->layout_.specs = std::move(specs);
  return std::shared_ptr<const Impl>(impl);
}

// --- Rendering -----------------------------------------------------------------------------------

Result<TextValues> Templates::Impl::all(const Siblings& siblings) const {
  const std::vector<std::uint32_t> codes = TRY(layout_.checked_codes());
  std::vector<SlotData> slots(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot) {
    if (layout_.values[slot]) slots[slot] = TRY(layout_.values[slot]->all());
  }
  return render_templates(layout_, layout_.templates, codes, slots, siblings);
}

// The values that `rows`, of these `templates`, use: those before them are counted, not decoded.
Result<std::vector<SlotData>> Templates::Impl::slots_at(
    std::span<const std::uint32_t> rows, std::span<const std::uint32_t> templates) const {
  const bool is_one = layout_.templates.size() == 1;
  std::vector<std::uint32_t> codes;
  if (!is_one && !rows.empty()) codes = TRY(layout_.codes.first(rows.back()));
  std::vector<std::vector<std::uint32_t>> positions(layout_.specs.size());
  Counts next(layout_.specs.size());
  std::size_t row = 0;
  for (std::size_t i = 0; i < rows.size(); row = std::size_t{rows[i++]} + 1) {
    const Template& parts = layout_.templates[templates[i]];
    if (!is_one) layout_.count_values(std::span(codes).subspan(row, rows[i] - row), next);
    for (const Part& part : parts)
      if (is_one && part.slot != 0) next[part.slot - 1] += rows[i] - row;
    for (const Part& part : parts) {
      if (part.slot == 0 || !layout_.values[part.slot - 1]) continue;
      const std::size_t position = next[part.slot - 1]++;
      if (position >= layout_.values[part.slot - 1]->size())
        return corrupt("a slot with fewer values than its templates use");
      positions[part.slot - 1].push_back(static_cast<std::uint32_t>(position));
    }
  }
  std::vector<SlotData> slots(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot)
    if (!positions[slot].empty()) slots[slot] = TRY(layout_.values[slot]->at(positions[slot]));
  return slots;
}

Result<TextValues> Templates::Impl::at(std::span<const std::uint32_t> rows,
                                       const Siblings& siblings) const {
  const std::vector<std::uint32_t> templates = TRY(layout_.codes.at(rows));
  const std::vector<SlotData> slots = TRY(slots_at(rows, templates));
  return render_templates(layout_, layout_.templates, templates, slots, siblings);
}

// --- Searching -----------------------------------------------------------------------------------

// What the parts of each template have in common: all but what slots of text and of hexadecimal
// digits hold. `begun`: for each slot, how far the literal may have come before it.
TextHits Templates::Impl::template_hits(const LiteralQuery& query,
                                        std::vector<std::uint64_t>& begun) const {
  TextHits hits = TextHits::zeros(layout_.templates.size());
  for (std::size_t i = 0; i < layout_.templates.size(); ++i) {
    LiteralWalk walk(query);
    for (const Part& part : layout_.templates[i]) {
      walk.take_text(part.literal);
      if (walk.may_hold()) hits.text[i] |= query.hit_of(part.literal);
      if (walk.may_hold_in_json()) hits.json[i] |= query.json_hit_of(part.literal);
      if (part.slot == 0) continue;
      begun[part.slot - 1] |= walk.begun();
      walk.take_slot(layout_.specs[part.slot - 1]);
    }
    if (!walk.may_hold()) continue;
    hits.text[i] |= kMayHold;
    hits.json[i] |= kMayHold;
  }
  return hits;
}

// Of the values of each slot of text or digits that lie in its stretch.
Result<std::vector<TextHits>> Templates::Impl::own_hits(
    const LiteralQuery& query, std::span<const Stretch> stretches,
    std::span<const std::uint64_t> begun) const {
  std::vector<TextHits> hits(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot) {
    const SlotKind kind = layout_.specs[slot].kind;
    if (kind != SlotKind::kText && kind != SlotKind::kHex) continue;
    if (stretches[slot].size() == 0) continue;
    hits[slot] = TRY(layout_.values[slot]->hits(query, stretches[slot], begun[slot]));
  }
  return hits;
}

std::vector<Stretch> Templates::Impl::all_values() const {
  std::vector<Stretch> stretches(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot)
    if (layout_.values[slot]) stretches[slot].end = layout_.values[slot]->size();
  return stretches;
}

// Where the values of a stretch of rows are, for each slot.
Result<std::vector<Stretch>> Templates::Impl::slot_stretches(std::span<const std::uint32_t> codes,
                                                             Stretch rows) const {
  Counts begin(layout_.specs.size());
  layout_.count_values(codes.first(rows.begin), begin);
  Counts end = begin;
  layout_.count_values(codes.subspan(rows.begin, rows.size()), end);
  Counts used = end;
  layout_.count_values(codes.subspan(rows.end), used);
  TRY(layout_.check_counts(used));
  std::vector<Stretch> stretches(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot)
    stretches[slot] = {begin[slot], end[slot]};
  return stretches;
}

// The slots of each template that can make a difference.
SlotLists Templates::Impl::slots_that_matter(std::span<const TextHits> own,
                                             std::span<const TextHits* const> siblings) const {
  const auto matters = [&](std::size_t slot) {
    const SlotSpec& spec = layout_.specs[slot];
    return is_reference(spec.kind) ? siblings[spec.sibling]->any() : own[slot].any();
  };
  std::vector<bool> slot_matters(layout_.specs.size());
  for (std::size_t slot = 0; slot < layout_.specs.size(); ++slot)
    slot_matters[slot] = matters(slot);
  SlotLists lists;
  for (const Template& parts : layout_.templates) {
    for (const Part& part : parts)
      if (part.slot != 0 && slot_matters[part.slot - 1]) lists.slots.push_back(part.slot - 1);
    lists.borders.push_back(static_cast<std::uint32_t>(lists.slots.size()));
  }
  return lists;
}

Result<TextHits> Templates::Impl::hits(const LiteralQuery& query, Stretch stretch,
                                       std::span<const TextHits* const> siblings,
                                       std::span<const std::uint32_t> rows) const {
  std::vector<std::uint64_t> begun(layout_.specs.size());
  const TextHits templates = template_hits(query, begun);
  const bool looks_at_values = std::ranges::any_of(layout_.specs, [](const SlotSpec& spec) {
    return spec.kind == SlotKind::kText || spec.kind == SlotKind::kHex;
  });
  const bool from_others =
      templates.any() || std::ranges::any_of(siblings, [](auto* hits) { return hits->any(); });
  if (!looks_at_values && !from_others) return TextHits::none();
  const bool whole = stretch.size() == layout_.codes.size();
  std::vector<std::uint32_t> codes;
  std::vector<Stretch> stretches = all_values();
  std::vector<TextHits> own(layout_.specs.size());
  if (looks_at_values && !whole) {
    codes = TRY(layout_.codes.all());
    stretches = TRY(slot_stretches(codes, stretch));
  }
  if (looks_at_values) own = TRY(own_hits(query, stretches, begun));
  if (!from_others && std::ranges::none_of(own, &TextHits::any)) return TextHits::none();
  if (codes.empty()) {
    codes = TRY(layout_.codes.all());
    TRY(slot_stretches(codes, stretch));  // Values of slots are counted off below.
  }

  const SlotLists slots = slots_that_matter(own, siblings);
  TextHits hits = TextHits::zeros(stretch.size());
  Counts next(layout_.specs.size());
  for (std::size_t i = 0; i < stretch.size(); ++i) {
    const std::uint32_t code = codes[stretch.begin + i];
    std::uint8_t text = templates.text[code];
    std::uint8_t json = templates.json[code];
    for (const std::uint32_t slot : slots.of(code)) {
      const SlotSpec& spec = layout_.specs[slot];
      const bool reference = is_reference(spec.kind);
      const std::size_t at = reference ? (rows.empty() ? i : rows[i]) : next[slot]++;
      const TextHits& from = reference ? *siblings[spec.sibling] : own[slot];
      text |= spec.kind == SlotKind::kSameJson ? from.json[at] : from.text[at];
      json |= from.json[at];
    }
    hits.text[i] = text;
    hits.json[i] = json;
  }
  return hits.any() ? std::move(hits) : TextHits::none();
}

// --- Templates -----------------------------------------------------------------------------------

Result<Templates> Templates::parse(base::ByteReader& in, std::size_t count, bool inner_dictionary,
                                   std::size_t siblings) {
  return Templates(TRY(Impl::parse(in, count, inner_dictionary, siblings)));
}

Result<TextValues> Templates::all(const Siblings& siblings) const { return impl_->all(siblings); }

Result<TextValues> Templates::at(std::span<const std::uint32_t> rows,
                                 const Siblings& siblings) const {
  return impl_->at(rows, siblings);
}

const TemplateLayout& Templates::layout() const { return impl_->layout(); }

Result<TextHits> Templates::hits(const LiteralQuery& query, Stretch stretch,
                                 std::span<const TextHits* const> siblings,
                                 std::span<const std::uint32_t> rows) const {
  return impl_->hits(query, stretch, siblings, rows);
}

}  // namespace lynxdb::segment
