// No damage to one of a member's files goes unnoticed, and the evidence survives a restart.
#include "cluster/membership/member_files.h"

#include <gtest/gtest.h>

#include "cluster/membership/member_testing.h"
#include "platform/io/fault_file.h"

namespace lynxdb::cluster {
namespace {

constexpr const char* kFirstRaftLog = "data/raft/log-00000000000000000001";

class MemberFilesTest : public ::testing::Test {
 protected:
  void SetUp() override { testing::write_member_files(files_, testing::three_node_history()); }

  bool is_refused() {
    const auto member = open_member_files(files_, "data");
    return !member && member.error().code == ErrorCode::kCorruption;
  }

  io::FaultFileSystem files_;
};

TEST_F(MemberFilesTest, AMissingOrEmptiedFileIsDamageAtEveryStart) {
  const std::vector<std::string> names = *files_.list("data/raft");
  ASSERT_EQ(names.size(), 3U);
  for (const std::string& name : names) {
    const std::string path = "data/raft/" + name;
    const std::string good = files_.contents(path);
    files_.set_contents(path, "");
    EXPECT_TRUE(is_refused() && is_refused()) << name;
    ASSERT_TRUE(files_.remove(path));
    EXPECT_TRUE(is_refused() && is_refused()) << name;
    files_.set_contents(path, good);
    EXPECT_FALSE(is_refused());
  }
}

TEST_F(MemberFilesTest, EveryFlippedByteOfTheLogIsDamageOrARememberedCut) {
  const std::string good = files_.contents(kFirstRaftLog);
  for (std::size_t i = 0; i < good.size(); ++i) {
    files_.set_contents(kFirstRaftLog, good);
    ASSERT_TRUE(RaftDisk::forget_cut(files_, "data/raft"));
    files_.flip_bit(kFirstRaftLog, 8 * i);
    if (is_refused()) continue;
    files_.crash();
    EXPECT_TRUE(open_member_files(files_, "data")->opened.was_cut) << i;
  }
  ASSERT_TRUE(RaftDisk::forget_cut(files_, "data/raft"));
  EXPECT_FALSE(open_member_files(files_, "data")->opened.was_cut);
}

TEST_F(MemberFilesTest, ReadingChangesNothing) {
  files_.set_contents(kFirstRaftLog, files_.contents(kFirstRaftLog) + "torn");
  const std::uint64_t changes = files_.changes();
  const auto member = open_member_files(files_, "data", MemberAccess::kReadOnly);
  ASSERT_TRUE(member);
  EXPECT_TRUE(member->opened.was_cut);
  EXPECT_EQ(metadata::state_hash(*replay_member_log(*member)),
            metadata::state_hash(testing::state_after(testing::three_node_history())));
  EXPECT_EQ(files_.changes(), changes);
}

TEST_F(MemberFilesTest, ALostIdentityIsRestoredFromTheLog) {
  const auto member = open_member_files(files_, "data");
  const base::Log quiet = [](base::Severity, std::string_view) {};
  files_.flip_bit("data/node", 100);
  EXPECT_EQ(open_member_identity(files_, "data", "a", &*member, quiet)->incarnation, 101U);
  ASSERT_TRUE(files_.remove("data/node"));
  EXPECT_FALSE(open_member_identity(files_, "data", "b", &*member, quiet));
  EXPECT_EQ(read_identity(files_, "data")->cluster_id, "test-cluster");
  files_.flip_bit("data/node", 100);
  EXPECT_NE(open_member_identity(files_, "data", "a", nullptr, quiet)->incarnation, 101U);
}

TEST(MemberFiles, FilesThatArePartlySetAsideAreNeverUsedUnderTheOldId) {
  for (std::uint64_t steps = 0;; ++steps) {
    io::FaultFileSystem files;
    testing::write_member_files(files, testing::three_node_history());
    files.stop_after(steps);
    const bool is_done = set_member_files_aside(files, "data").has_value();
    files.crash();
    const auto member = open_member_files(files, "data");
    if (member && member->id != raft::kNobody) EXPECT_EQ(member->last.index, 9U) << steps;
    if (!is_done) continue;
    EXPECT_TRUE(member->opened.is_empty);
    EXPECT_EQ(files.list("data/raft.old")->size(), 3U);
    return;
  }
}

}  // namespace
}  // namespace lynxdb::cluster
