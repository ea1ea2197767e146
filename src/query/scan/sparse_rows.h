// Events stored by row, for merging those that share few fields (JSON with ids as keys). A batch
// has a cell for every row and field; here memory is proportional to the values alone.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::scan {

// Whether a batch of so many cells would be mostly empty, and large enough for that to matter.
bool is_too_sparse(std::uint64_t cells, std::uint64_t values);
// The cells that are not null.
std::uint64_t count_values(const event::EventBatch& batch);

// Filled first, then drained. Copies the values. Belongs to one thread at a time.
class SparseRows {
 public:
  void add_rows(const event::EventBatch& batch);
  // Further fields of the rows that were added last.
  void add_fields(const event::EventBatch& batch);
  std::size_t memory_bytes() const { return bytes_; }

  // Applies the order of newest_first.h. Otherwise rows come out as they were added.
  void sort();
  bool empty() const { return next_ == rows_.size(); }
  // The next rows: at least one, and few enough for the batch to be reasonably dense.
  event::EventBatch take();

 private:
  struct Cell {
    std::uint32_t field = 0;
    event::Value value;
  };
  using Row = std::vector<Cell>;

  std::uint32_t field_id(const std::string& name);
  std::size_t end_of_next_batch() const;

  std::unordered_map<std::string, std::uint32_t> ids_;
  std::vector<std::string> names_;
  std::vector<Row> rows_;
  std::vector<event::EventBatch> sort_keys_;
  std::size_t next_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace lynxdb::scan
