// A server that writes little replaces its files rarely, so only the newest tells when it last ran.
#include "storage/store/last_run.h"

#include <gtest/gtest.h>

#include "platform/io/fault_file.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

TEST(LastRun, IsTheNewestWrite) {
  io::FaultFileSystem disk;
  EXPECT_EQ(last_run_ns(disk, "data"), std::nullopt);
  ASSERT_TRUE(disk.create_directories("data/wal"));
  std::int64_t now_ns = 0;
  for (const char* path :
       {"data/wal/wal-1", "data/wal/dedup", "data/wal/wal-2", "data/last-life"}) {
    disk.set_wall_ns(now_ns += 1000);
    ASSERT_TRUE(io::replace_file(disk, path, "x"));
    EXPECT_EQ(last_run_ns(disk, "data"), now_ns) << path;
  }
}

}  // namespace
}  // namespace lynxdb::storage
