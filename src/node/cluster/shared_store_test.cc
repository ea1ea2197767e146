// Nodes find out whether they share an object store, and who is alone with another one.
#include "node/cluster/shared_store.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"

namespace lynxdb::node {
namespace {

class SharedStoreTest : public ::testing::Test {
 protected:
  std::unique_ptr<io::ObjectStore> open(const char* directory) {
    auto objects = io::LocalObjectStore::open(files_, directory, base::real_clock());
    EXPECT_TRUE(objects);
    return *std::move(objects);
  }

  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<io::ObjectStore> shared_ = open("shared");
  std::unique_ptr<io::ObjectStore> other_ = open("other");
};

TEST_F(SharedStoreTest, NodesThatShareItMayUploadAtOnce) {
  SharedStore a(*shared_, "c", "a");
  a.keep_mark();
  SharedStore b(*shared_, "c", "b");
  b.keep_mark();
  EXPECT_FALSE(a.may_upload());
  const auto compared = a.compare({{"b", b.mark()}});
  EXPECT_EQ(compared.strangers, "");
  EXPECT_FALSE(compared.is_outnumbered);
  EXPECT_TRUE(a.may_upload());
}

TEST_F(SharedStoreTest, WhoIsAloneWithAnotherIsOutnumbered) {
  SharedStore a(*shared_, "c", "a");
  a.keep_mark();
  SharedStore b(*shared_, "c", "b");
  b.keep_mark();
  SharedStore c(*other_, "c", "c");
  c.keep_mark();
  const auto right = a.compare({{"b", b.mark()}, {"c", c.mark()}});
  EXPECT_EQ(right.strangers, "c");
  EXPECT_FALSE(right.is_outnumbered);
  const auto wrong = c.compare({{"a", a.mark()}, {"b", b.mark()}});
  EXPECT_EQ(wrong.strangers, "a, b");
  EXPECT_TRUE(wrong.is_outnumbered);
  EXPECT_FALSE(c.may_upload());
  // Also when the one that shares it is down by now.
  EXPECT_FALSE(a.compare({{"b", std::nullopt}, {"c", c.mark()}}).is_outnumbered);
}

TEST_F(SharedStoreTest, WhoIsAloneUploadsAndWhoseOthersAreSilentWaits) {
  SharedStore a(*shared_, "c", "a");
  a.keep_mark();
  a.compare({{"b", std::nullopt}});
  EXPECT_FALSE(a.may_upload());
  a.compare({});
  EXPECT_TRUE(a.may_upload());
}

TEST_F(SharedStoreTest, AMarkThatALateWriteReplacedIsPutAgain) {
  SharedStore restarted(*shared_, "c", "a");
  restarted.keep_mark();
  // The write of an earlier process, which never saw the new mark.
  ASSERT_TRUE(
      shared_->put(fmt::format("clusters/c/{:016x}", base::xxh3("a")), std::string(32, '0')));
  SharedStore b(*shared_, "c", "b");
  EXPECT_EQ(b.compare({{"a", restarted.mark()}}).strangers, "a");
  restarted.keep_mark();
  EXPECT_EQ(b.compare({{"a", restarted.mark()}}).strangers, "");
}

TEST_F(SharedStoreTest, ACloneDoesNotMakeTheOriginalAStranger) {
  SharedStore original(*shared_, "c", "a");
  original.keep_mark();
  SharedStore(*shared_, "c", "a").keep_mark();
  EXPECT_EQ(SharedStore(*shared_, "c", "b").compare({{"a", original.mark()}}).strangers, "");
}

TEST_F(SharedStoreTest, WhoHasNoMarkYetSaysNothing) {
  SharedStore a(*shared_, "c", "a");
  a.keep_mark();
  const auto compared = a.compare({{"b", ""}});
  EXPECT_EQ(compared.strangers, "");
  EXPECT_FALSE(compared.is_outnumbered);
  EXPECT_FALSE(a.may_upload());
}

TEST_F(SharedStoreTest, ANodeThatStartsAnewIsLookedForAnew) {
  SharedStore a(*shared_, "c", "a");
  a.keep_mark();
  {
    EXPECT_EQ(a.compare({{"b", SharedStore(*shared_, "c", "b").mark()}}).strangers, "");
  }
  SharedStore b(*other_, "c", "b");
  b.keep_mark();
  EXPECT_EQ(a.compare({{"b", b.mark()}}).strangers, "b");
}

}  // namespace
}  // namespace lynxdb::node
