#include "ingest/core/body.h"

#include <utility>

#include "data/event/parse/event_parser.h"
#include "platform/base/string_capacity.h"

namespace lynxdb::ingest {

Body make_body(std::string bytes) {
  const std::size_t size = bytes.size();
  base::pad(bytes, event::EventParser::kPaddingBytes);
  return {std::make_shared<std::string>(std::move(bytes)), size};
}

void let_go_of_body(event::EventBatch& batch, std::size_t body_bytes) {
  std::size_t raw_bytes = 0;
  if (const event::ColumnPtr* raw = batch.find(event::kRaw))
    for (const std::string_view text : (*raw)->string_values()) raw_bytes += text.size();
  if (2 * raw_bytes < body_bytes && 2 * batch.text_bytes() < body_bytes)
    batch = event::compact(batch);
}

}  // namespace lynxdb::ingest
