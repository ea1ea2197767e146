// Keeps all rows of a result for formats that must see the last before they can write the first.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/execution/spill.h"

namespace lynxdb::output {

// Belongs to one thread. Rows beyond `memory_bytes_max` go to disk. Errors: kIo, kOutOfBudget,
// kCorruption of the spill file.
class RowBuffer {
 public:
  RowBuffer(query::SpillSpace& spill, std::size_t memory_bytes_max)
      : spill_(spill), memory_bytes_max_(memory_bytes_max) {}

  Result<> append(const event::EventBatch& batch);
  // Ends appending; rows come back in order.
  Result<> finish();
  Result<std::optional<event::EventBatch>> next();

  std::size_t rows() const { return rows_; }

 private:
  query::SpillSpace& spill_;
  const std::size_t memory_bytes_max_;
  std::size_t memory_bytes_ = 0;
  std::size_t rows_ = 0;
  std::size_t position_ = 0;
  std::vector<event::EventBatch> batches_;
  std::unique_ptr<query::SpillFile> file_;
};

// The columns of a result: every field that some row printed, in printing order.
class SeenColumns {
 public:
  SeenColumns() = default;
  SeenColumns(const SeenColumns&) = delete;
  SeenColumns& operator=(const SeenColumns&) = delete;

  void add(const event::EventBatch& batch);
  // Adds the name if it is new. Names are numbered from 0 in the order in which they were added.
  std::size_t number_of(std::string_view name);
  std::size_t size() const { return order_.size(); }
  // The columns print in the order of an event's fields.
  void set_unordered() { ordered_ = false; }
  std::vector<std::string> names() const;

 private:
  std::deque<std::string> order_;
  std::unordered_map<std::string_view, std::size_t> numbers_;
  bool ordered_ = true;
};

}  // namespace lynxdb::output
