// Any bytes as a segment's summary are refused or read, and what is read survives a merge. The
// input is a directory and then blocks, each behind its length. The checksums are added here.
#include <cstdint>
#include <string>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/summary/table_choice.h"
#include "storage/segment/summary/weighted_rows.h"

namespace lynxdb::segment::summary {
namespace {

constexpr std::int64_t kHourNs = 3'600'000'000'000;

std::uint32_t events_in(const Table& table) {
  std::uint32_t events = 0;
  for (const Cell& cell : table.cells) events += cell.events;
  return events;
}

Result<> read_and_merge(const StoredTable& stored, ByteSource& source) {
  TableReader reader = TRY(TableReader::fetch(stored, source));
  WeightedRows rows = TRY(WeightedRows::open(reader, {{-kHourNs / 2, 0}, kHourNs}, "main"));
  while (rows.has_more()) TRY(rows.next());
  const Table table = TRY(reader.read_table());
  Table twice = table;
  twice.append(table);
  if (std::optional<Table> fitted = fit_table(twice, {}, 64)) {
    fitted->sort();
    LYNXDB_CHECK(events_in(*fitted) == 2 * events_in(table));
  }
  return {};
}

Result<> read_summary(std::string_view input) {
  base::ByteReader in(input);
  Footer footer;
  footer.rows = 40'000;
  footer.time_min_ns = -kHourNs;
  footer.time_max_ns = kHourNs;
  footer.columns = {"pod", "status", "_index", "_time"};
  footer.summary.directory = in.string();
  std::string bytes;
  while (in.remaining() > 0) {
    const std::string_view block = in.string();
    base::put_string(block, bytes);
    base::put_fixed(base::crc32c(block), bytes);
  }
  footer.summary.bytes = {0, bytes.size()};
  MemoryByteSource source(bytes);
  const Directory directory = TRY(decode_directory(footer));
  for (const StoredTable& stored : directory.tables) TRY(read_and_merge(stored, source));
  if (directory.streams.size != 0) TRY(read_stream_times(directory.streams, footer, source));
  return {};
}

}  // namespace
}  // namespace lynxdb::segment::summary

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read =
      lynxdb::segment::summary::read_summary({reinterpret_cast<const char*>(data), size});
  LYNXDB_CHECK(read.has_value() || read.error().code == lynxdb::ErrorCode::kCorruption);
  return 0;
}
