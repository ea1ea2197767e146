#include "tests/simulation/network.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster.pb.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;
using cluster::PortState;
using ::testing::ElementsAre;

// Machine b listens, and the test's own thread is on machine a.
class SwitchTest : public ::testing::Test, private cluster::PortHandler {
 protected:
  void run(const std::function<void(cluster::Network&)>& body) {
    EXPECT_TRUE(scheduler_.run([&] {
      auto listener = network_.attach("b:9", server_).listen("b:9", *this, nullptr);
      body(network_.attach("a:9", scheduler_.add_process(clock_)));
    }));
  }

  static Result<std::string> ask(cluster::PeerCalls& calls, const std::string& question) {
    cluster::v1::InquireRequest request;
    request.set_question(question);
    cluster::v1::InquireReply reply;
    TRY(calls.call("b:9", cluster::Method::kInquire, request, reply, base::steady_now() + 1s));
    return reply.answer();
  }

  Scheduler scheduler_{1};
  const MachineClock clock_;
  Scheduler::Process& server_ = scheduler_.add_process(clock_);
  Switch network_{scheduler_, 1};
  std::vector<std::string> received_;

 private:
  Result<> call(cluster::Method /*method*/, const cluster::RpcMessage& request,
                cluster::RpcMessage& reply, base::SteadyTime /*deadline*/) override {
    received_.push_back(static_cast<const cluster::v1::InquireRequest&>(request).question());
    static_cast<cluster::v1::InquireReply&>(reply).set_answer(received_.back() + "!");
    return {};
  }
  Result<> run_share(const cluster::RpcMessage& /*request*/, const Replies& /*replies*/) override {
    return {};
  }
  Result<> admit(const std::string& /*cluster_id*/) override { return {}; }
  Result<> receive(cluster::Traffic /*traffic*/,
                   std::span<const std::string_view> messages) override {
    received_.insert(received_.end(), messages.begin(), messages.end());
    return {};
  }
};

TEST_F(SwitchTest, ACallWhoseReplyIsLostIsStillHandled) {
  run([&](cluster::Network& a) {
    const auto calls = a.open_calls(cluster::Traffic::kDataCalls, nullptr);
    EXPECT_EQ(ask(*calls, "one").value(), "one!");
    network_.cut("a:9", "b:9", Loss::kReplies);
    EXPECT_EQ(ask(*calls, "two").error().code, ErrorCode::kTimeout);
  });
  EXPECT_THAT(received_, ElementsAre("one", "two"));
}

TEST_F(SwitchTest, AShortCutDelaysAStreamAndALongOneBreaksIt) {
  run([&](cluster::Network& a) {
    const auto stream = a.open_stream(
        {.address = "b:9", .own_address = "", .cluster_id = "", .queue_messages_max = 10});
    const auto send = [&](const std::string& message, Time cut_for) {
      if (cut_for > 0s) network_.cut("a:9", "b:9", Loss::kRequests);
      stream->enqueue(message);
      stream->flush();
      scheduler_.sleep(cut_for);
      if (cut_for > 0s) network_.mend("a:9", "b:9", Loss::kRequests);
      scheduler_.sleep(1s);
    };
    send("first", 0s);
    send("late", 3s);
    EXPECT_EQ(stream->breaks(), 0U);
    send("lost", 5s);
    EXPECT_EQ(stream->breaks(), 1U);
    send("last", 0s);
  });
  EXPECT_THAT(received_, ElementsAre("first", "late", "last"));
}

TEST_F(SwitchTest, AWrongMtuStallsAConnectionAtItsFirstLargeMessage) {
  run([&](cluster::Network& a) {
    const auto calls = a.open_calls(cluster::Traffic::kDataCalls, nullptr);
    network_.set_drops_large_packets("b:9", true);
    EXPECT_TRUE(ask(*calls, "before"));
    EXPECT_FALSE(ask(*calls, std::string(2000, 'x')));
    EXPECT_FALSE(ask(*calls, "behind"));
    scheduler_.sleep(3s);
    EXPECT_TRUE(ask(*calls, "reconnected"));
  });
  EXPECT_THAT(received_, ElementsAre("before", "reconnected"));
}

TEST_F(SwitchTest, OnlyAMachineWithPowerRefusesConnections) {
  run([&](cluster::Network& a) {
    EXPECT_EQ(a.probe("b:9", 100ms), PortState::kListening);
    scheduler_.kill(server_);
    network_.detach(server_);
    EXPECT_EQ(a.probe("b:9", 100ms), PortState::kRefused);
    network_.set_powered("b:9", false);
    EXPECT_EQ(a.probe("b:9", 100ms), PortState::kUnknown);
  });
}

}  // namespace
}  // namespace lynxdb::simulation
