// What the commands that write hand over once their query has succeeded.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "query/lookups/table.h"
#include "query/spl2/ast.h"

namespace lynxdb::lookups {

struct WrittenRows {
  std::vector<std::string> columns{};  // Those that a table keeps.
  std::uint64_t count = 0;
  std::function<query::SourcePtr()> open{};  // Each call starts again.
};

// Without one, a query that writes is refused. Belongs to the query's thread.
class Writer {
 public:
  virtual ~Writer() = default;

  // Called for each writing command before anything is read.
  virtual Result<> check(const spl2::Command& command) = 0;
  virtual Result<> write_table(const spl2::OutputLookupCommand& command, const WrittenRows& rows,
                               query::Execution& execution) = 0;
  virtual Result<> collect(const spl2::CollectCommand& command, const WrittenRows& rows,
                           query::Execution& execution) = 0;
};

// Takes the next version of a table.
class TableSink {
 public:
  virtual ~TableSink() = default;
  virtual Result<> begin(const std::vector<std::string>& columns) = 0;
  // It has exactly those columns.
  virtual Result<> add(const event::EventBatch& batch) = 0;
};

// Whether the next version depends on the current one.
bool reads_current(const spl2::OutputLookupCommand& command, const WrittenRows& rows);
// False where a result without rows leaves things as they are. Adds a hint about such a result.
bool makes_version(const spl2::OutputLookupCommand& command, const WrittenRows& rows, bool exists,
                   query::Hints& hints);

// `current` is null if there is no such table, or unless reads_current().
Result<> write_next_version(const spl2::OutputLookupCommand& command, const WrittenRows& rows,
                            const Table* current, TableSink& sink, query::Execution& execution);
Result<> copy_table(const Table& table, TableSink& sink, const query::Cancellation& cancellation);

}  // namespace lynxdb::lookups
