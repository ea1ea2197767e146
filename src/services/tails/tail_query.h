// What a client asks to follow, as the queries that a live tail runs.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "query/spl2/parser.h"
#include "services/tails/tail_cursor.h"

namespace lynxdb::tails {

struct TailQuery {
  using Tree = std::shared_ptr<const spl2::Query>;

  std::string text;
  std::string from;  // Of the catch-up.
  std::string zone;
  std::uint64_t value_bytes_max = 0;
  bool has_batches = false;             // Rows share an event, and so its id.
  std::uint64_t rows_max = UINT64_MAX;  // By `head`: then the tail ends.
  std::optional<TailCursor> resume;
  Tree catch_up;  // The last matches, oldest first.
  Tree live;      // All matches, oldest first.
  Tree count;     // How many they are.
  // Writes exactly one line for each row. Empty: as JSON objects.
  std::function<Result<std::string>(const event::EventBatch&)> write_rows;
};

// Sets the trees and `rows_max`, for a catch-up of `count` events. If the query cannot run on a
// stream, it returns the commands that are in the way.
std::vector<std::string> plan_tail(const spl2::Query& query, std::uint64_t count, TailQuery& tail);

}  // namespace lynxdb::tails
