// Long values cut short, for clients that would freeze on them.
#pragma once

#include <cstddef>

#include "data/event/event_batch.h"

namespace lynxdb::queries {

// Texts end at a whole character within `bytes_max`, lists at the element that reaches it. A row
// that lost something gets the field `_cut`, the list of these fields. What addresses an event
// stays whole, and with 0 everything does.
event::EventBatch cut_values(event::EventBatch batch, std::size_t bytes_max);

inline constexpr std::string_view kCutField = "_cut";

}  // namespace lynxdb::queries
