// A stored table: one immutable object whose columns can be read separately
// (docs/formats/lookup-table.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/memory_budget.h"
#include "platform/io/object_store.h"
#include "query/lookups/table.h"
#include "query/lookups/table_write.h"

namespace lynxdb::lookups {

// Builds the object in memory. Errors: kOutOfBudget, at `bytes_max` or the budget's limit.
class TableObjectBuilder final : public TableSink {
 public:
  TableObjectBuilder(base::MemoryBudget& budget, std::uint64_t bytes_max)
      : budget_(budget), memory_(budget), bytes_max_(bytes_max) {}

  Result<> begin(const std::vector<std::string>& columns) override;
  Result<> add(const event::EventBatch& batch) override;
  // The bytes live as long as the builder.
  Result<std::string_view> finish();

  const std::vector<std::string>& columns() const { return columns_; }
  std::uint64_t rows() const { return rows_; }

 private:
  Result<> end_block();

  base::MemoryBudget& budget_;
  base::MemoryReservation memory_;
  const std::uint64_t bytes_max_;
  std::vector<std::string> columns_;
  std::uint64_t rows_ = 0;
  std::vector<event::EventBatch> block_;
  std::size_t block_rows_ = 0;
  std::size_t block_bytes_ = 0;
  std::string object_;
  std::string directory_;  // The footer's entries for the blocks so far.
};

// Table::version() of that object.
std::string table_version(std::string_view object_key, std::uint64_t size_bytes);

// `objects` must outlive the table. Errors, also of reading: the store's; kCorruption; kTooNew.
Result<TablePtr> open_table_object(io::ObjectStore& objects, const std::string& version);

// For query fragments: it knows no names and opens any version.
std::shared_ptr<Tables> tables_by_version(io::ObjectStore& objects);

}  // namespace lynxdb::lookups
