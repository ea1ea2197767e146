#include "cluster/rpc/cluster_server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster.pb.h"

namespace lynxdb::cluster {
namespace {

// A node of the cluster "ours" that leads nothing, and whose shares fail after one frame.
class ClusterServiceTest : public ::testing::Test, private ClusterHandlers, private DataHandlers {
 protected:
  void open_logs() { service_.set_data_handlers(this); }

  Result<std::string> ask(const std::string& cluster_id) {
    v1::InquireRequest request;
    request.set_cluster_id(cluster_id);
    request.set_question("hello");
    v1::InquireReply reply;
    TRY(service_.call(Method::kInquire, request, reply, Deadline::max()));
    return reply.answer();
  }

  ClusterServer service_{*this};
  std::vector<std::string> handled_;

 private:
  static Error refusal() { return {ErrorCode::kUnavailable, "not here"}; }

  Introduction introduce(const Introduction& from) override { return from; }
  Result<> admit(const std::string& cluster_id) override {
    if (cluster_id == "ours") return {};
    return Error{ErrorCode::kConflict, "another cluster"};
  }
  void receive(raft::Message /*message*/) override { handled_.emplace_back("raft"); }
  Result<metadata::Version> propose(std::string command, Deadline /*deadline*/) override {
    handled_.push_back(std::move(command));
    return refusal();
  }
  Result<metadata::Version> read_version(Deadline /*deadline*/) override { return refusal(); }
  Result<metadata::Version> heartbeat(const Heartbeat& /*heartbeat*/) override { return refusal(); }
  Result<JoinReply> join(const JoinRequest& /*request*/, Deadline /*deadline*/) override {
    return refusal();
  }

  void receive(std::vector<ReplicaMessage> /*messages*/) override {
    handled_.emplace_back("replicas");
  }
  AppendOutcomes append(std::vector<storage::AppendRequest> /*requests*/,
                        Deadline /*deadline*/) override {
    return {};
  }
  Result<TailHold> hold_tail(metadata::Version /*version*/,
                             const std::vector<TailQuestion>& /*questions*/,
                             Deadline /*deadline*/) override {
    return refusal();
  }
  void release_tail(std::uint64_t /*hold*/) override {}
  Result<ShareTask> open_share(std::uint64_t /*hold*/, std::string /*request*/,
                               Deadline /*deadline*/) override {
    return ShareTask([](const ShareOutput& out) -> Result<> {
      out.send("rows");
      return refusal();
    });
  }
  NodeReport report() override { return {}; }
  Result<std::string> inquire(std::string_view question) override {
    return handled_.emplace_back(question);
  }
};

TEST_F(ClusterServiceTest, DataCallsNeedOpenLogsAndTheRightCluster) {
  EXPECT_EQ(ask("ours").error().code, ErrorCode::kUnavailable);
  open_logs();
  EXPECT_EQ(ask("theirs").error().code, ErrorCode::kConflict);
  EXPECT_EQ(ask("ours").value(), "hello");
  service_.set_data_handlers(nullptr);
  EXPECT_EQ(ask("ours").error().code, ErrorCode::kUnavailable);
  EXPECT_THAT(handled_, ::testing::ElementsAre("hello"));
}

TEST_F(ClusterServiceTest, AHandlersErrorTravelsInTheReply) {
  v1::ProposeRequest request;
  request.set_command("command");
  v1::ProposeReply reply;
  EXPECT_FALSE(service_.call(Method::kPropose, request, reply, Deadline::max()));
  request.set_cluster_id("ours");
  EXPECT_TRUE(service_.call(Method::kPropose, request, reply, Deadline::max()));
  EXPECT_EQ(reply.failure().message(), "not here");
  EXPECT_THAT(handled_, ::testing::ElementsAre("command"));
}

TEST_F(ClusterServiceTest, AShareThatFailsIsNotReportedAsComplete) {
  open_logs();
  v1::RunShareRequest request;
  request.set_cluster_id("ours");
  std::vector<v1::ShareReply> replies;
  const auto write = [&](const RpcMessage& reply) {
    replies.push_back(static_cast<const v1::ShareReply&>(reply));
    return true;
  };
  ASSERT_TRUE(service_.run_share(request, {write, [] { return false; }}));
  ASSERT_EQ(replies.size(), 2U);
  EXPECT_EQ(replies[0].frame(), "rows");
  EXPECT_EQ(replies[1].failure().message(), "not here");
  EXPECT_FALSE(replies[1].complete());
}

TEST_F(ClusterServiceTest, AMalformedFrameEndsItsStream) {
  open_logs();
  const std::vector<std::string_view> frame{"\xff\xff\xff"};
  EXPECT_FALSE(service_.receive(Traffic::kRaft, frame));
  EXPECT_FALSE(service_.receive(Traffic::kReplicas, frame));
  EXPECT_THAT(handled_, ::testing::IsEmpty());
}

}  // namespace
}  // namespace lynxdb::cluster
