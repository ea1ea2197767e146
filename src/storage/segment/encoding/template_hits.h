// Looks for a literal in the texts of templates without building them.
#pragma once

#include <cstdint>
#include <span>

#include "platform/base/result.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::segment {

// As Texts::hits.
Result<TextHits> template_hits(const TemplateLayout& layout, const LiteralQuery& query,
                               Stretch stretch, std::span<const TextHits* const> siblings,
                               std::span<const std::uint32_t> rows);

}  // namespace lynxdb::segment
