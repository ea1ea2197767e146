// What batches take when they are put together, beyond what they take by themselves: each row then
// has every field of all of them, and a whole Value for each field whose type differs among them.
#pragma once

#include <string>
#include <unordered_map>

#include "data/event/event_batch.h"

namespace lynxdb::query {

class MissingCells {
 public:
  void add(const event::EventBatch& batch) {
    rows_ += batch.rows();
    cells_ += batch.rows() * batch.field_count();
    for (const event::Field& field : batch.fields()) {
      using event::Kind;
      const Kind own =
          field.column->kind() == Kind::kDictionary ? Kind::kString : field.column->kind();
      Kind& all = names_[field.name];
      if (own == Kind::kMixed) mixed_cells_ += batch.rows();
      if (own == Kind::kNull || own == all || all == Kind::kMixed) continue;
      all = all == Kind::kNull ? own : Kind::kMixed;
      if (all == Kind::kMixed) ++mixed_names_;
    }
  }
  std::size_t bytes() const {
    return (rows_ * names_.size() - cells_) * sizeof(std::string_view) +
           (rows_ * mixed_names_ - mixed_cells_) * (sizeof(event::Value) - sizeof(std::int64_t)) +
           (names_.size() < kFewNames ? 0 : names_.size() * kNameBytes);
  }

 private:
  static constexpr std::size_t kFewNames = 100;
  static constexpr std::size_t kNameBytes = 100;  // Of the set.

  std::size_t rows_ = 0;
  std::size_t cells_ = 0;
  std::size_t mixed_names_ = 0;
  std::size_t mixed_cells_ = 0;
  std::unordered_map<std::string, event::Kind> names_;
};

}  // namespace lynxdb::query
