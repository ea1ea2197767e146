// Hidden int fields of rows that come from a segment's summary and each stand for many events. The
// names are not UTF-8, so no event has them.
#pragma once

#include <string_view>

#include "data/event/event_batch.h"

namespace lynxdb::event {

// How many events the row stands for; at least one.
inline constexpr std::string_view kRowEvents = "\x01\xffweight";
// The bytes of all their lines, as LogQL counts them.
inline constexpr std::string_view kRowLineBytes = "\x01\xffvolume";
// A hash that identifies their segment.
inline constexpr std::string_view kRowOrigin = "\x01\xffsegment";

// One of these columns. Null for ordinary rows.
inline ColumnPtr find_weights(const EventBatch& batch, std::string_view field = kRowEvents) {
  const ColumnPtr* const column = batch.find(field);
  return column != nullptr && (*column)->kind() == Kind::kInt ? *column : nullptr;
}

}  // namespace lynxdb::event
