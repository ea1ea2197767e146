// No damage to one of a member's files goes unnoticed, and the evidence survives a restart.
#include "cluster/membership/member_files.h"

#include <gtest/gtest.h>

#include "cluster/membership/member_testing.h"
#include "platform/base/hex.h"
#include "platform/io/fault_file.h"
#include "platform/io/whole_file.h"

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

// Written by 0.11.0: CreateCluster; key "early", refused at level 1; a rise to 4; key "late";
// record "early", refused at level 4; a rise to 10; record "late".
TEST(StoredRaftLog, ACommandThatWasRefusedAtItsLevelIsRefusedOnReplay) {
  io::FaultFileSystem files;
  ASSERT_TRUE(files.create_directories("data/raft"));
  const auto store = [&](const std::string& path, std::string_view hex) {
    ASSERT_TRUE(io::replace_file(files, path, base::from_hex(hex).value()));
  };
  store("data/raft/member", "4c584e4d01adcf14c50100000000000000");
  store("data/raft/snapshot-00000000000000000000",
        "4c58525301a1b945050c015de9ff6f0000000301010000000000");
  store(kFirstRaftLog,
        "4c58524c01030000b74c4b3c0100000000000000fcf825a26e8eb90f0800000071db3e290100000000000000"
        "020173a987d6010100081896410f000000acd6a96402000000000000000101afddd7710102010601036f6c64"
        "01631ef40139000000d379accf03000000000000000101df202f780202013012056561726c79000000000401"
        "0000000000000000000000000000000000000000000000000000000000000000000000ef37ed710b00000029"
        "233e1f04000000000000000101546e636a030201021104e8331808380000003f403567050000000000000001"
        "01c6db41170402012f12046c6174650000000004010000000000000000000000000000000000000000000000"
        "000000000000000000000000e2c1168f1c000000b54f7c0106000000000000000101e7af746e050201131801"
        "000472756c65056561726c790001780000de9dc0030c000000c333caa50700000000000000010133c81ff406"
        "020103110a079bfd3ff41b000000c321d65b08000000000000000101a2878ac4070201121801000472756c65"
        "046c6174650001780000");
  const metadata::State state = replay_member_log(open_member_files(files, "data").value()).value();
  EXPECT_EQ(state.version, 5U);
  EXPECT_FALSE(state.keys.contains("early"));
  EXPECT_TRUE(state.keys.contains("late"));
  EXPECT_EQ(state.records.find("rule", "early"), nullptr);
  EXPECT_NE(state.records.find("rule", "late"), nullptr);
  EXPECT_EQ(metadata::state_hash(state), 2689422576873822792U);
}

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
