// Events with very many different fields. A batch has a cell for each row and field, so where few
// rows share a field nearly all cells are empty, and batches that are joined take far more memory
// than their events do.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::segment {

// The different fields of batches that may be joined.
class FieldNames {
 public:
  void add(const event::EventBatch& batch) {
    for (const event::Field& field : batch.fields()) names_.insert(field.name);
  }
  std::size_t size() const { return names_.size(); }
  void clear() { names_.clear(); }
  // How many rows may have all these fields; at least one.
  std::size_t rows_max(std::size_t cells_max) const;

 private:
  std::unordered_set<std::string> names_;
};

event::EventBatch without_empty_columns(const event::EventBatch& batch);

// The same events, with string columns that are mostly null as dictionaries: an empty cell then
// takes 4 bytes instead of 16. The text stays shared with `batch`.
event::EventBatch with_sparse_strings_coded(event::EventBatch batch);

// Events in parts that follow each other.
using EventParts = std::vector<std::shared_ptr<const event::EventBatch>>;

// One part, unless nearly all cells of the batch are empty: then parts of so few rows that this is
// no longer so, each without the fields that none of its rows has. Sparse strings are coded.
EventParts split_sparse(event::EventBatch batch);

}  // namespace lynxdb::segment
