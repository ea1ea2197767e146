// Lookup tables as queries see them, wherever they are kept.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"

namespace lynxdb::lookups {

inline constexpr std::size_t kColumnsMax = 1000;

// One version of a table, read in blocks of rows. Immutable and thread-safe.
class Table {
 public:
  virtual ~Table() = default;

  virtual const std::vector<std::string>& columns() const = 0;
  virtual std::size_t blocks() const = 0;
  // The batch has one field for each of `columns`, which are positions in ascending order.
  virtual Result<event::EventBatch> read(std::size_t block,
                                         std::span<const std::size_t> columns) const = 0;
  // What any node can open it by (open_table_object). Empty unless it is a stored table.
  virtual std::string version() const { return {}; }

  std::vector<std::size_t> all_columns() const;
};

using TablePtr = std::shared_ptr<const Table>;

// The tables that one caller may read. Thread-safe.
class Tables {
 public:
  virtual ~Tables() = default;

  // Null if there is none. It may hold memory of `execution`, which must outlive it.
  virtual Result<TablePtr> open(const std::string& name, query::Execution& execution) = 0;
  // For a query fragment, whose coordinator has chosen the version and checked the permission.
  virtual Result<TablePtr> open_version(const std::string& version);
  // For the error about a missing table.
  virtual std::vector<std::string> names() { return {}; }
  virtual std::string how_to_add() const { return "there are none here"; }
  // The path of the user's GeoIP database. Errors: kInvalidArgument if there is none.
  virtual Result<std::string> geoip_file() const;
};

// `written` without .csv or .csv.gz. Errors: kInvalidArgument.
Result<std::string> table_name(std::string_view written);

// All rows of an index or a CTE, held in the query's memory.
Result<TablePtr> table_of_rows(query::Source& rows, query::Execution& execution);

// Appends the names of `batch` that `names` lacks, in print order. Of those that begin with `_`, a
// table keeps only `_time` and `also`.
void add_column_names(const event::EventBatch& batch, std::vector<std::string>& names,
                      std::string_view also = {});
bool is_table_column(std::string_view name);

// Exactly these fields, null where `batch` lacks them.
event::EventBatch with_columns(const event::EventBatch& batch, std::span<const std::string> names);

}  // namespace lynxdb::lookups
