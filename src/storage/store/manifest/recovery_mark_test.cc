// The newest recovery of each cluster is found among whatever else is under its prefix.
#include "storage/store/manifest/recovery_mark.h"

#include <gtest/gtest.h>

#include "storage/store/testing.h"

namespace lynxdb::storage {
namespace {

TEST(RecoveryMark, TheHighestGenerationOfTheClusterCounts) {
  testing::TestNode node;
  ASSERT_TRUE(node.open());
  io::ObjectStore& objects = *node.objects;
  EXPECT_EQ(read_recovery_mark(objects, "ours")->generation, 0U);
  ASSERT_TRUE(put_recovery_mark(objects, "ours", {10, "a"}));
  ASSERT_TRUE(put_recovery_mark(objects, "ours", {9, "b"}));
  ASSERT_TRUE(put_recovery_mark(objects, "ours-too", {11, "c"}));
  for (const char* name : {"12.bak", "-1", "99999999999999999999999"})
    ASSERT_TRUE(objects.put(std::string("recoveries/ours/") + name, "junk"));
  const RecoveryMark mark = *read_recovery_mark(objects, "ours");
  EXPECT_EQ(mark.generation, 10U);
  EXPECT_EQ(mark.node, "a");
}

}  // namespace
}  // namespace lynxdb::storage
