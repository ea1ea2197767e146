// Where a live tail stands: the id of its events, from which any node can go on
// (docs/formats/live.md).
//
// A tail is a series of queries, each over one window of the logs. Such a query gives the same rows
// in the same order wherever its events are stored by then, so the window and a number say exactly
// what a client has.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "query/execution/store_part.h"

namespace lynxdb::tails {

struct TailCursor {
  query::LogWindow window;
  bool is_catching_up = false;  // The window is all that came before the tail; its last rows count.
  std::int64_t now_ms = 0;      // Of the window's query.
  std::uint64_t rows_before = 0;  // Sent of earlier windows...
  std::uint64_t rows = 0;         // ...and of this one.

  // The id without the number `rows`, which ends it.
  std::string id_prefix() const;
  std::string id() const { return id_prefix() + std::to_string(rows); }
  // All of the window is done.
  void pass();
};

// Any bytes. Errors: kInvalidArgument.
Result<TailCursor> read_tail_cursor(std::string_view id);

}  // namespace lynxdb::tails
