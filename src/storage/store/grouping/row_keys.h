// What rows can be grouped by, as hashes: a field's value, the set of fields, the message's shape.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "storage/store/row_order.h"

namespace lynxdb::storage {

// Belongs to one thread. The batches must outlive it and its fields; unused ones may be null.
class RowKeys {
 public:
  using Batches = std::span<const event::EventBatch* const>;

  // One field of all batches.
  class Field {
   public:
    Field(Batches batches, std::string_view name)
        : batches_(batches), name_(name), columns_(batches.size()) {}

    event::ValueView value(const RowRef& row);
    // 0 for null.
    std::uint64_t hash(const RowRef& row);

   private:
    Batches batches_;
    std::string name_;
    std::vector<std::optional<const event::Column*>> columns_;  // Looked up on first use.
  };

  explicit RowKeys(Batches batches) : batches_(batches), schemas_(batches.size()) {}

  Field field(std::string_view name) const { return {batches_, name}; }

  // Finds the fields that hold the messages of these rows, which shape() then reads, and returns
  // the names of their other string fields, the most common first.
  std::vector<std::string> survey(std::span<const RowRef> sample);

  // Of the first few words without digits of the row's message, or of its `_raw`.
  std::uint64_t shape(const RowRef& row);
  // Of the names of the fields that the row has.
  std::uint64_t schema(const RowRef& row);

 private:
  Batches batches_;
  std::vector<Field> messages_;                      // The first that a row has counts.
  std::vector<std::vector<std::uint64_t>> schemas_;  // Of each batch's rows, on first use.
};

}  // namespace lynxdb::storage
