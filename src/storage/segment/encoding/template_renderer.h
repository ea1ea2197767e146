// Writes the texts of templates, row by row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "platform/base/result.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/text_room.h"
#include "storage/segment/encoding/text_values.h"

namespace lynxdb::segment {

// A text for each of `codes`. `templates`: those of `layout`, or windows of them. `slots` holds the
// values that the rows use or skip, in their order; of `siblings` only the columns that they show
// need be there. Errors: kCorruption, kCancelled.
Result<TextValues> render_templates(const TemplateLayout& layout,
                                    std::span<const TemplateView> templates,
                                    std::span<const std::uint32_t> codes,
                                    std::span<const SlotData> slots, const Siblings& siblings);

}  // namespace lynxdb::segment
