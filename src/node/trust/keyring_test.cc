// Nodes trust exactly those who have written to their object store, also while it is down, and
// stop trusting what was rotated, removed or deleted.
#include "node/trust/keyring.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "platform/io/testing.h"
#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

class TrustTestStore final : public io::testing::ForwardingObjectStore {
 public:
  using ForwardingObjectStore::ForwardingObjectStore;

  Result<io::ObjectPage> list(std::string_view prefix, std::string_view after,
                              std::size_t limit) override {
    if (lists_nothing) return io::ObjectPage();
    return ForwardingObjectStore::list(prefix, after, limit);
  }

  Result<std::string> get(std::string_view key, io::ByteRange range) override {
    if (refuses_gets) return Error{ErrorCode::kUnavailable, "refused"};
    return ForwardingObjectStore::get(key, range);
  }

  bool refuses_gets = false;
  bool is_down = false;
  bool is_read_only = false;
  bool lists_nothing = false;

 private:
  Result<> changing(const std::function<Result<>()>& change) override {
    if (is_down || is_read_only) return Error{ErrorCode::kUnavailable, "refused"};
    return change();
  }
  Result<> reading() override {
    if (is_down) return Error{ErrorCode::kUnavailable, "no answer"};
    return {};
  }
};

class KeyringTest : public ::testing::Test {
 protected:
  Keyring::Options options(const std::string& name, const std::string& data_dir) {
    return {.files = &disk_,
            .objects = &store_,
            .clock = &clock_,
            .data_dir = data_dir,
            .node_name = name,
            .log = [this](base::Severity, std::string_view text) { log_ += text; }};
  }
  Keyring open(const std::string& name) { return Keyring::open(options(name, name)).value(); }
  void settle(Keyring& keyring) {
    ASSERT_TRUE(keyring.refresh(roster_));
    ASSERT_TRUE(keyring.tidy(roster_));
    ASSERT_TRUE(keyring.refresh(roster_));
  }
  // Two refreshes, `delay` apart.
  void observe(Keyring& keyring, std::chrono::seconds delay) {
    ASSERT_TRUE(keyring.refresh(roster_));
    clock_.advance(delay);
    ASSERT_TRUE(keyring.refresh(roster_));
  }
  void SetUp() override {
    for (Keyring* keyring : {&a_, &b_, &a_}) settle(*keyring);
  }
  void delete_certificate(const std::string& id) {
    const std::string key = list_trust(store_).value().find(id)->key();
    ASSERT_TRUE(store_.remove({&key, 1}));
  }
  static bool trusts(const Keyring& keyring, const std::string& id) {
    return keyring.material().trusted_ids.contains(id);
  }

  base::ManualClock clock_{0};
  io::FaultFileSystem disk_;
  io::MemoryFileSystem bucket_files_{clock_};
  std::unique_ptr<io::ObjectStore> bucket_ =
      io::LocalObjectStore::open(bucket_files_, "bucket", clock_).value();
  TrustTestStore store_{*bucket_};
  std::string log_;
  Roster roster_{.cluster_id = "c",
                 .nodes = std::set{hashed_node_name("a"), hashed_node_name("b")},
                 .includes_self = true,
                 .leads = true};
  Keyring a_ = open("a");
  Keyring b_ = open("b");
};

TEST_F(KeyringTest, WritersTrustEachOtherAndPublishNoSecret) {
  EXPECT_TRUE(trusts(a_, b_.id()) && trusts(b_, a_.id()));
  const auto objects = io::list_all(store_, "", 10).value();
  ASSERT_EQ(objects.size(), 2U);
  for (const io::ObjectInfo& object : objects) {
    EXPECT_THAT(object.key, ::testing::StartsWith("trust/c/"));
    EXPECT_THAT(store_.get(object.key, {0, object.size_bytes}).value(),
                ::testing::AnyOf(a_.material().cert_chain, b_.material().cert_chain));
  }
  EXPECT_THAT(a_.material().cert_chain, ::testing::Not(::testing::HasSubstr("PRIVATE")));
}

TEST_F(KeyringTest, ANodeRenamedBeforeItJoinedLeavesNothingUnderJoining) {
  ASSERT_TRUE(Keyring::open(options("mistyped", "c")).value().refresh({}));
  roster_.nodes->insert(hashed_node_name("c"));
  Keyring renamed = open("c");
  settle(renamed);
  EXPECT_FALSE(renamed.is_untidy(roster_));
  EXPECT_TRUE(io::list_all(store_, "trust/joining/", 10).value().empty());
}

TEST_F(KeyringTest, AReaderIsNotTrusted) {
  store_.is_read_only = true;
  Keyring reader = open("reader");
  EXPECT_FALSE(reader.refresh({}));
  EXPECT_FALSE(reader.is_published());
  ASSERT_TRUE(a_.refresh(roster_));
  EXPECT_FALSE(trusts(a_, reader.id()));
}

TEST_F(KeyringTest, TrustSurvivesARestartDuringAnOutage) {
  store_.is_down = true;
  Keyring restarted = open("a");
  EXPECT_FALSE(restarted.refresh(roster_));
  EXPECT_EQ(restarted.id(), a_.id());
  EXPECT_TRUE(restarted.is_published() && trusts(restarted, b_.id()));
}

TEST_F(KeyringTest, EmptyListingsRevokeNobody) {
  store_.lists_nothing = true;
  observe(a_, Keyring::kJoiningLifetime);
  EXPECT_TRUE(trusts(a_, b_.id()));
}

TEST_F(KeyringTest, ARotatedKeyIsTrustedBeforeItsUseAndTheOldOneDroppedAfter) {
  const std::string old = a_.id();
  ASSERT_TRUE(a_.begin_rotation());
  EXPECT_EQ(a_.next_id(), "");
  settle(a_);
  observe(b_, Keyring::kLastDropDelay);
  EXPECT_EQ(a_.id(), old);
  EXPECT_TRUE(trusts(b_, old) && trusts(b_, a_.next_id()));
  ASSERT_TRUE(a_.finish_rotation());
  settle(a_);
  observe(b_, Keyring::kDropDelay);
  EXPECT_FALSE(trusts(b_, old));
  EXPECT_TRUE(trusts(b_, a_.id()));
  EXPECT_EQ(open("a").id(), a_.id());
  EXPECT_FALSE(trusts(open("b"), old));
}

TEST_F(KeyringTest, AFailedWriteLeavesTheOldKeyInUse) {
  const std::string old = a_.id();
  ASSERT_TRUE(a_.begin_rotation());
  settle(a_);
  disk_.set_free_bytes(0);
  EXPECT_FALSE(a_.finish_rotation());
  EXPECT_EQ(a_.id(), old);
  EXPECT_EQ(open("a").id(), old);
}

TEST_F(KeyringTest, ADeletedCertificateIsNeverPublishedAgain) {
  const std::string revoked = b_.id();
  delete_certificate(revoked);
  observe(a_, Keyring::kDropDelay);
  EXPECT_TRUE(trusts(a_, revoked)) << "its node gets time to replace it";
  observe(a_, Keyring::kLastDropDelay);
  EXPECT_FALSE(trusts(a_, revoked));
  Keyring restarted = open("b");
  settle(restarted);
  EXPECT_NE(restarted.next_id(), "");
  EXPECT_EQ(restarted.listing().find(revoked), nullptr);
}

TEST_F(KeyringTest, AnUnreadableCertificateDoesNotHoldUpARevocation) {
  ASSERT_TRUE(open("visitor").refresh({}));
  delete_certificate(b_.id());
  store_.refuses_gets = true;
  EXPECT_FALSE(a_.refresh(roster_));
  clock_.advance(Keyring::kLastDropDelay);
  EXPECT_FALSE(a_.refresh(roster_));
  EXPECT_FALSE(trusts(a_, b_.id()));
  EXPECT_FALSE(trusts(open("a"), b_.id()));
}

TEST_F(KeyringTest, TheLeaderRevokesARemovedNode) {
  roster_.nodes->erase(hashed_node_name("b"));
  roster_.leads = false;
  EXPECT_FALSE(a_.is_untidy(roster_));
  roster_.leads = true;
  settle(a_);
  observe(a_, Keyring::kDropDelay);
  EXPECT_FALSE(trusts(a_, b_.id()));
}

TEST_F(KeyringTest, AReplacementRevokesTheLostDiskOnceItIsTheMember) {
  Keyring replacement = Keyring::open(options("b", "new disk")).value();
  roster_.includes_self = false;
  settle(replacement);
  EXPECT_NE(replacement.listing().find(b_.id()), nullptr);
  roster_.includes_self = true;
  settle(replacement);
  observe(a_, Keyring::kDropDelay);
  EXPECT_FALSE(trusts(a_, b_.id()));
  EXPECT_TRUE(trusts(a_, replacement.id()));
}

TEST_F(KeyringTest, AnotherClusterWithTheSameNamesIsNeitherTrustedNorTouched) {
  Keyring other = Keyring::open(options("a", "staging")).value();
  roster_.cluster_id = "d";
  settle(other);
  EXPECT_FALSE(trusts(other, a_.id()));
  roster_.cluster_id = "c";
  settle(a_);
  EXPECT_FALSE(trusts(a_, other.id()));
  EXPECT_EQ(a_.listing().certificates.size(), 3U);
}

TEST_F(KeyringTest, ANodeThatNeverJoinsIsForgotten) {
  Keyring visitor = open("visitor");
  ASSERT_TRUE(visitor.refresh({}));
  settle(a_);
  EXPECT_TRUE(trusts(a_, visitor.id()));
  clock_.advance(Keyring::kJoiningLifetime);
  settle(a_);
  observe(a_, Keyring::kDropDelay);
  EXPECT_FALSE(trusts(a_, visitor.id()));
}

TEST_F(KeyringTest, DamageIsReportedAndRepaired) {
  const PublishedCertificate wrong{"c", hashed_node_name("b"), std::string(32, '0'), 0};
  ASSERT_TRUE(store_.put(wrong.key(), b_.material().cert_chain));
  ASSERT_TRUE(store_.put("trust/notes.txt", "text"));
  ASSERT_TRUE(io::replace_file(disk_, "a/trust/key.pem", "text"));
  ASSERT_TRUE(io::replace_file(disk_, "a/trust/peers.pem", "text"));
  Keyring repaired = open("a");
  ASSERT_TRUE(repaired.refresh(roster_));
  EXPECT_NE(repaired.id(), a_.id());
  EXPECT_TRUE(trusts(repaired, b_.id()));
  EXPECT_FALSE(trusts(repaired, wrong.id));
  for (const std::string& part :
       {std::string("key.pem is damaged"), std::string("peers.pem is damaged"), wrong.key()})
    EXPECT_THAT(log_, ::testing::HasSubstr(part));
}

}  // namespace
}  // namespace lynxdb::node
