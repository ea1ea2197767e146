// Any bytes as a CSV table and as a stored table. What can be read as CSV must come back unchanged
// from the stored format, and must match against itself in every mode.
#include <cstdint>
#include <string>

#include "platform/base/check.h"
#include "platform/base/clock.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "query/execution/spill.h"
#include "query/lookups/csv_table.h"
#include "query/lookups/csv_text.h"
#include "query/lookups/lookup_index.h"
#include "query/lookups/table_object.h"

namespace lynxdb::lookups {
namespace {

constexpr std::size_t kFuzzMemoryBytes = std::size_t{256} << 20U;

Result<std::string> rows_as_csv(const Table& table) {
  std::string text;
  for (std::size_t block = 0; block < table.blocks(); ++block)
    append_csv_rows(TRY(table.read(block, table.all_columns())), text);
  return text;
}

Result<std::string> object_as_csv(std::string_view object) {
  io::MemoryFileSystem files(base::real_clock());
  const auto objects = TRY(io::LocalObjectStore::open(files, "/objects", base::real_clock()));
  TRY(objects->put("table", object));
  return rows_as_csv(*TRY(open_table_object(*objects, table_version("table", object.size()))));
}

Result<> match_against_itself(const Table& table, query::Execution& execution) {
  if (table.blocks() == 0 || table.columns().empty()) return {};
  const event::EventBatch rows = TRY(table.read(0, table.all_columns()));
  for (const MatchMode mode :
       {MatchMode::kExact, MatchMode::kNoCase, MatchMode::kWildcard, MatchMode::kCidr}) {
    base::MemoryReservation memory(execution.memory);
    const auto index = TRY(load_index(table, {{0}, {mode}, {0}}, execution, memory));
    const event::ColumnPtr& keys = rows.fields().front().column;
    const Matches matches = TRY(index->matcher.match({&keys, 1}, 2, execution.memory));
    for (std::size_t row = 0; mode != MatchMode::kCidr && row < rows.rows(); ++row)
      LYNXDB_CHECK(matches.of(row).empty() == keys->is_null(row));
  }
  return {};
}

Result<> check_csv(std::string_view bytes) {
  query::SpillSpace spill("", 0);
  query::Execution execution(kFuzzMemoryBytes, spill);
  const TablePtr table = TRY(open_csv_text("fuzz", bytes));
  const std::string rows = TRY(rows_as_csv(*table));
  TableObjectBuilder builder(execution.memory, kFuzzMemoryBytes);
  TRY(copy_table(*table, builder, execution.cancellation));
  const Result<std::string> stored = object_as_csv(TRY(builder.finish()));
  LYNXDB_CHECK(stored && *stored == rows);
  return match_against_itself(*table, execution);
}

}  // namespace
}  // namespace lynxdb::lookups

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  (void)lynxdb::lookups::check_csv(bytes);
  (void)lynxdb::lookups::object_as_csv(bytes);
  return 0;
}
