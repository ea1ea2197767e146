// A forwarded write is answered exactly once, and goes only to a leader that is known to reply.
#include "cluster/route/forwarder.h"

#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "cluster/route/testing.h"
#include "cluster/scripted_metadata.h"
#include "storage/store/testing.h"

namespace lynxdb::cluster {
namespace {

class ForwarderTest : public ::testing::Test, public testing::QuietNode {
 public:
  ForwarderTest() {
    server->set_data_handlers(this);
    state.nodes.at(leader).cluster_address = "127.0.0.1:" + std::to_string(server->port());
    calls.update(state);
  }

  void TearDown() override { server->set_data_handlers(nullptr); }

  void receive(std::vector<ReplicaMessage> messages) override {
    for (ReplicaMessage& message : messages) {
      auto& write = std::get<Forward>(message.what);
      if (write.parts.empty()) {
        forwarder.receive(leader, {write.id, {}});
      } else {
        arrived.set_value(std::move(write));
      }
    }
  }

  bool try_forward(std::chrono::seconds timeout = std::chrono::seconds(600)) {
    storage::AppendRequest part = storage::testing::request(storage::testing::events({"a"}), "id");
    part.partition = metadata::PartitionId(7);
    return forwarder.forward(
        state, {.leader = leader,
                .parts = {part},
                .deadline = std::chrono::steady_clock::now() + timeout,
                .done = [this](AppendOutcomes outcomes) { answers.push_back(outcomes.at(0)); }});
  }

  // Returns the write as the leader received it.
  Forward forward_one(std::chrono::seconds timeout = std::chrono::seconds(600)) {
    while (!try_forward(timeout)) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    return arrived.get_future().get();
  }

  void expect_unknown_outcome() const {
    ASSERT_EQ(answers.size(), 1U);
    ASSERT_FALSE(answers[0]);
    EXPECT_EQ(answers[0].error().code, ErrorCode::kUnavailable);
  }

  const metadata::NodeId leader{1};
  metadata::State state = *testing::ScriptedMetadata(1).state();
  testing::OpenDoor door;
  std::unique_ptr<ClusterServer> server =
      ClusterServer::start("127.0.0.1:0", door, nullptr).value();
  DataCalls calls{DataCallsOptions{}};
  Forwarder forwarder{calls, "n2"};
  std::promise<Forward> arrived;
  AppendOutcomes answers;
};

TEST_F(ForwarderTest, TakesOnlyTheMatchingReplyAndOnlyOnce) {
  EXPECT_FALSE(try_forward());
  const Forward write = forward_one();
  EXPECT_EQ(write.parts.at(0).batch_id, "id");
  forwarder.receive(leader, {write.id + 1, {storage::Appended{}}});
  forwarder.receive(metadata::NodeId(3), {write.id, {storage::Appended{}}});
  EXPECT_TRUE(answers.empty());
  for (int i = 0; i < 2; ++i) forwarder.receive(leader, {write.id, {storage::Appended{}}});
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].value().partition, metadata::PartitionId(7));
}

TEST_F(ForwarderTest, FailsALateWriteAndIgnoresItsReply) {
  const Forward write = forward_one(std::chrono::seconds(0));
  forwarder.fail_lost(state);
  forwarder.receive(leader, {write.id, {storage::Appended{}}});
  expect_unknown_outcome();
}

TEST_F(ForwarderTest, FailsAWriteWhoseLeaderIsFenced) {
  forward_one();
  state.nodes.at(leader).fenced = true;
  forwarder.fail_lost(state);
  expect_unknown_outcome();
}

TEST_F(ForwarderTest, FailsAWriteWhoseStreamBreaks) {
  forward_one();
  server->stop();
  for (int i = 0; i < 6000 && answers.empty(); ++i) {
    calls.send({{}, leader, Forward{}});
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    forwarder.fail_lost(state);
  }
  expect_unknown_outcome();
}

TEST_F(ForwarderTest, SendsNoWriteOnAStreamThatHasBrokenSinceTheLastOne) {
  const Forward write = forward_one();
  const std::uint64_t breaks = calls.stream_breaks(leader);
  server->stop();
  for (int i = 0; i < 6000 && calls.stream_breaks(leader) == breaks; ++i) {
    calls.send({{}, leader, Forward{}});
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  forwarder.receive(leader, {write.id, {storage::Appended{}}});
  EXPECT_FALSE(try_forward());
}

TEST_F(ForwarderTest, RejectsAReplyWithoutAnOutcomeForEachPart) {
  forwarder.receive(leader, {forward_one().id, {}});
  expect_unknown_outcome();
}

}  // namespace
}  // namespace lynxdb::cluster
