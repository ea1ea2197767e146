// Any bytes as a progress file in each of its formats. What can be read survives being saved.
#include <cstdint>
#include <string_view>

#include "ingest/follow/object_ledger.h"
#include "ingest/progress/progress_file.h"
#include "platform/base/check.h"
#include "platform/io/fault_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  io::FaultFileSystem disk;
  disk.set_contents("/found", std::string_view(reinterpret_cast<const char*>(data), size));
  for (const progress::OldReader old :
       {progress::read_old_journal, progress::read_old_bundles, progress::read_old_positions,
        progress::read_old_cursor, progress::read_old_ledger}) {
    const auto found = progress::load(disk, "/found", old, "");
    if (!found) continue;
    LYNXDB_CHECK(progress::replace(disk, "/saved", **found).has_value());
    LYNXDB_CHECK((*progress::load(disk, "/saved", old, ""))->ByteSizeLong() ==
                 (*found)->ByteSizeLong());
  }
  const auto open_ledger = [&] {
    return follow::ObjectLedger::open({"/found", 0, {}, {}}, disk, base::real_clock());
  };
  if (const auto ledger = open_ledger())
    LYNXDB_CHECK(open_ledger()->remembered() == ledger->remembered());
  return 0;
}
