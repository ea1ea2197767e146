// Bytes that events came in.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"

namespace lynxdb::ingest {

// The columns of its events borrow from it and keep it alive.
struct Body {
  std::shared_ptr<std::string> bytes;  // event::EventParser::kPaddingBytes more than `size`.
  std::size_t size = 0;
  bool is_recoded = false;  // Its charset has made other bytes of those that were sent.

  std::string_view view() const { return std::string_view(*bytes).substr(0, size); }
};

// With the padding that it needs.
Body make_body(std::string bytes);

// `batch` was parsed from `body_bytes` bytes, which it keeps alive. If it holds less than half of
// them (most lines were blank, or errors), its text is copied: memory must not be full of what
// nobody can read.
void let_go_of_body(event::EventBatch& batch, std::size_t body_bytes);

}  // namespace lynxdb::ingest
