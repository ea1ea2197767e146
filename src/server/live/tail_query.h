// What a client asks to follow, as the queries that a live tail runs.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "server/live/tail_cursor.h"
#include "server/query/query_service.h"

namespace lynxdb::server {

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
};

std::variant<TailQuery, ApiError> read_tail_query(const Request& request,
                                                  const QueryService& service);

}  // namespace lynxdb::server
