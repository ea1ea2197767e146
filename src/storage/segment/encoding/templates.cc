#include "storage/segment/encoding/templates.h"

#include <algorithm>
#include <utility>

#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_hits.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/template_renderer.h"

namespace lynxdb::segment {
namespace {

Result<std::vector<SlotSpec>> take_specs(ChunkInput& in, std::size_t siblings) {
  const std::uint64_t count = in.varint();
  if (in.failed() || count > kSlotsMax) return corrupt("too many slots");
  std::vector<SlotSpec> specs;
  for (std::uint64_t i = 0; i < count; ++i) {
    SlotSpec spec;
    const auto kind = in.fixed<std::uint8_t>();
    spec.kind = static_cast<SlotKind>(kind & ~kRelativeFlag);
    spec.is_relative = (kind & kRelativeFlag) != 0;
    spec.size = in.fixed<std::uint8_t>();
    const std::uint64_t sibling = spec.needs_sibling() ? in.varint() : 0;
    spec.sibling = static_cast<std::uint32_t>(std::min<std::uint64_t>(sibling, UINT32_MAX));
    if (in.failed() || !is_possible(spec, siblings)) return corrupt("an impossible slot");
    specs.push_back(spec);
  }
  return specs;
}

}  // namespace

// --- Parsing -------------------------------------------------------------------------------------

Result<Templates> Templates::parse(ChunkInput& in, std::size_t count, bool inner_dictionary,
                                   std::size_t siblings, TableForm form) {
  const std::uint64_t text_bytes = in.varint();
  if (in.failed() || text_bytes > kTextBytesMax) return corrupt("too much text");
  std::vector<SlotSpec> specs = TRY(take_specs(in, siblings));
  TemplateTable table = TRY(take_template_table(in, form, specs));
  Codes codes = TRY(Codes::parse(in, count, table.templates.size()));
  TemplateLayout layout{std::move(table), std::move(specs), {}, std::move(codes), text_bytes};
  layout.values.resize(layout.specs.size());
  for (std::size_t slot = 0; slot < layout.specs.size(); ++slot) {
    if (is_reference(layout.specs[slot].kind)) continue;
    layout.values[slot] = TRY(SlotValues::parse(in, layout.specs[slot], inner_dictionary));
  }
  return Templates(std::make_shared<const TemplateLayout>(std::move(layout)));
}

// --- Rendering -----------------------------------------------------------------------------------

Result<TextValues> Templates::all(const Siblings& siblings) const {
  TRY(layout_->literals.load_all());
  const std::span<const std::uint32_t> codes = TRY(layout_->checked_codes());
  std::vector<SlotData> slots(layout_->specs.size());
  TRY(try_each(slots.size(), [&](std::size_t slot) -> Result<> {
    if (layout_->values[slot]) slots[slot] = TRY(layout_->values[slot]->all());
    return {};
  }));
  return render_templates(*layout_, layout_->templates, codes, slots, siblings);
}

Result<TextValues> Templates::at(std::span<const std::uint32_t> rows,
                                 const Siblings& siblings) const {
  std::vector<std::uint32_t> codes(rows.size());
  if (layout_->templates.size() != 1 && !rows.empty()) {
    const auto up_to_last = TRY(layout_->first_codes(rows.back() + std::size_t{1}));
    std::ranges::transform(rows, codes.begin(), [&](std::uint32_t row) { return up_to_last[row]; });
  }
  const std::vector<SlotData> slots = TRY(layout_->values_at(rows, layout_->templates, codes));
  // Only the templates of these rows are prepared for rendering.
  std::vector<TemplateView> used;
  std::vector<std::uint32_t> number_of(layout_->templates.size(), event::kNoRow);
  for (std::uint32_t& code : codes) {
    if (number_of[code] == event::kNoRow) {
      number_of[code] = static_cast<std::uint32_t>(used.size());
      used.push_back(layout_->templates[code]);
      TRY(layout_->literals.load(literals_of(used.back())));
    }
    code = number_of[code];
  }
  return render_templates(*layout_, used, codes, slots, siblings);
}

Result<TextHits> Templates::hits(const LiteralQuery& query, Stretch stretch,
                                 std::span<const TextHits* const> siblings,
                                 std::span<const std::uint32_t> rows) const {
  return template_hits(layout(), query, stretch, siblings, rows);
}

}  // namespace lynxdb::segment
