// What the tools need from a server. It applies the caller's restrictions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"

namespace lynxdb::mcp {

struct Search {
  std::string text;  // SPL2.
  std::optional<std::int64_t> from_ns;
  std::optional<std::int64_t> to_ns;
  std::string zone;
  std::string dialect;
  std::size_t rows_max = 0;
  std::size_t value_bytes_max = 0;  // Longer values are truncated and listed in `_cut`.
};

struct Rows {
  std::vector<event::EventBatch> batches;
  bool has_more = false;
  std::optional<std::uint64_t> total;  // If known.
  std::vector<std::string> hints;
};

// Serves one tool call, whose queries all see the same events.
class Backend {
 public:
  virtual ~Backend() = default;

  virtual std::int64_t now_ns() const = 0;
  virtual Result<std::vector<std::string>> indexes() = 0;
  virtual Result<Rows> query(const Search& search) = 0;
  // A row for each field with this prefix in a sample of the search's rows.
  virtual Result<Rows> fields(const Search& search, const std::string& prefix) = 0;
};

}  // namespace lynxdb::mcp
