// Deferred work runs once, at the end of the outermost scope, which never waits for the disk.
#include "storage/store/write_scope.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <thread>

#include "storage/store/testing.h"

namespace lynxdb::storage {
namespace {

TEST(WriteScope, FlushesEachTargetOnceAtTheOutermostEnd) {
  std::string flushed;
  {
    const WriteScope outer;
    for (int i = 0; i < 3; ++i) {
      const WriteScope inner;
      WriteScope::defer(&flushed, [&] {
        WriteScope::defer(&flushed, [&] { flushed += 'b'; });
        flushed += 'a';
      });
    }
    EXPECT_EQ(flushed, "");
  }
  WriteScope::defer(&flushed, [&] { flushed += 'c'; });
  EXPECT_EQ(flushed, "abc");
}

TEST(WriteScope, EndsWhileTheDiskHangsAndEveryBatchIsWrittenOnce) {
  testing::TestNode node;
  node.options.wal.sync_mode = SyncMode::kWrite;
  ASSERT_TRUE(node.open());
  constexpr std::size_t kWriters = 3;
  std::vector<std::string> ids(600);
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = std::to_string(1000 + i);
  std::atomic<std::size_t> acknowledged{0};
  const auto write = [&](std::size_t first) {
    for (std::size_t i = first; i < ids.size(); i += kWriters) {
      const WriteScope scope;
      node.store->append(testing::request(testing::events({ids[i]})),
                         [&](const Result<Appended>& done) { acknowledged += done ? 1U : 0U; });
    }
  };
  node.disk.hang(true);
  std::vector<std::thread> writers(kWriters);
  for (std::size_t i = 0; i < kWriters; ++i) writers[i] = std::thread(write, i);
  for (std::thread& writer : writers) writer.join();
  node.disk.await_hanging();
  EXPECT_EQ(node.store->stats().wal_files, 1U);  // Statistics do not wait either.
  node.disk.hang(false);
  node.close();
  EXPECT_EQ(acknowledged, ids.size());
  ASSERT_TRUE(node.open());
  EXPECT_EQ(node.ids(), ids);
}

}  // namespace
}  // namespace lynxdb::storage
