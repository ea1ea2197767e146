// The node in charge records and logs a segment whose object is gone.
#include "services/indexes/segment_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/testing.h"
#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"
#include "storage/backup/integrity.h"

namespace lynxdb::indexes {
namespace {

TEST(SegmentCheck, FindsAMissingObjectIfItIsInChargeAndCurrent) {
  io::FaultFileSystem disk;
  const base::ManualClock clock(0);
  const auto objects = io::LocalObjectStore::open(disk, "/objects", clock).value();
  const auto store = metadata::LocalMetadata::open(disk, {.directory = "/metadata"}).value();
  ASSERT_TRUE(store->propose(metadata::CreateCluster{"c-1", 1}));
  ASSERT_TRUE(store->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}));
  ASSERT_TRUE(store->propose(
      metadata::flush_of(0, 5, {metadata::segment_of("segments/c-1/main/gone", 0, 5)})));
  bool is_in_charge = false;
  bool has_quorum = true;
  std::vector<std::string> logged;
  SegmentCheck check({*store, objects.get(),
                      [&](base::Severity, std::string_view line) { logged.emplace_back(line); },
                      [&] { return has_quorum; }, [&] { return is_in_charge; }});

  check.check();
  is_in_charge = true;
  has_quorum = false;
  check.check();
  EXPECT_EQ(backup::damaged_segment_count(*store->state()), 0U);
  has_quorum = true;
  check.check();
  EXPECT_EQ(backup::damaged_segment_count(*store->state()), 1U);
  EXPECT_THAT(logged, ::testing::ElementsAre(::testing::HasSubstr("missing")));
}

}  // namespace
}  // namespace lynxdb::indexes
