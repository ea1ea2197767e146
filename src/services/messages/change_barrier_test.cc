// A change waits for every live node, but only until its deadline, and names those that lag.
#include "services/messages/change_barrier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <latch>

#include "services/messages/fixed_frame.h"

namespace lynxdb::messages {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ChangeBarrierTest : public ::testing::Test {
 protected:
  using FollowUp = EmptyMessage<99, Ack>;

  static LivePeer peer_at(const std::string& name, const Messenger& messenger) {
    return {.name = name, .send = [&messenger](const std::string& bytes, base::SteadyTime) {
              return messenger.receive(bytes);
            }};
  }
  ChangeBarrier barrier(std::chrono::milliseconds timeout = 1h) {
    return {own_, {.peers = [this] { return peers_; }, .log = log_, .timeout = timeout}};
  }

  std::vector<std::string> logged_;
  base::Log log_ = [this](base::Severity, std::string_view line) { logged_.emplace_back(line); };
  std::atomic<int> catch_ups_{0};
  std::function<bool()> catch_up_ = [] { return true; };
  Messenger own_;
  Messenger other_;
  ChangeBarrier of_other_{other_,
                          {.catch_up =
                               [this] {
                                 ++catch_ups_;
                                 return catch_up_();
                               },
                           .log = log_}};
  std::vector<LivePeer> peers_{peer_at("b", other_)};
};

TEST_F(ChangeBarrierTest, ASingleServerWaitsForNobody) {
  EXPECT_THAT(ChangeBarrier(own_, {.log = log_}).await_nodes(), IsEmpty());
}

TEST_F(ChangeBarrierTest, AsksAllNodesAtOnce) {
  peers_.push_back(peer_at("c", other_));
  std::latch both(2);
  catch_up_ = [&] {
    both.arrive_and_wait();
    return true;
  };
  EXPECT_THAT(barrier().await_nodes(), IsEmpty());
  EXPECT_EQ(catch_ups_, 2);
}

TEST_F(ChangeBarrierTest, RetriesUntilANodeHasCaughtUp) {
  catch_up_ = [this] { return catch_ups_ == 3; };
  EXPECT_THAT(barrier().await_nodes(), IsEmpty());
  EXPECT_EQ(catch_ups_, 3);
  EXPECT_THAT(logged_, IsEmpty());
}

TEST_F(ChangeBarrierTest, WarnsOfANodeThatStillLagsAtTheDeadline) {
  catch_up_ = [] { return false; };
  const std::vector<std::string> warnings = barrier(100ms).await_nodes();
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("node b has not confirmed the change (its meta")));
  EXPECT_EQ(logged_, warnings);
}

TEST_F(ChangeBarrierTest, ASilentNodeGetsTheShortDeadline) {
  peers_[0].is_silent = true;
  peers_[0].send = [](const std::string&, base::SteadyTime deadline) -> Result<std::string> {
    EXPECT_LE(deadline, base::steady_now() + 300ms);
    return Error{ErrorCode::kTimeout, "no answer"};
  };
  EXPECT_THAT(barrier(2s).await_nodes(), ElementsAre(HasSubstr("no answer")));
}

TEST_F(ChangeBarrierTest, StopsWaitingOnceTheNodeIsFenced) {
  catch_up_ = [this] {
    peers_.clear();
    return false;
  };
  EXPECT_THAT(barrier().await_nodes(), IsEmpty());
  EXPECT_EQ(catch_ups_, 1);
}

TEST_F(ChangeBarrierTest, AFollowUpComesSecondAndMustSucceed) {
  other_.handle<FollowUp>([this](const FollowUp&) -> Result<Ack> {
    EXPECT_EQ(catch_ups_, 1);
    return Error{ErrorCode::kInvalidArgument, "unknown step"};
  });
  EXPECT_THAT(barrier(1ms).await_nodes(FollowUp()), ElementsAre(HasSubstr("unknown step")));
}

TEST_F(ChangeBarrierTest, SendsTheBytesThatRelease010Understands) {
  std::string sent;
  peers_[0].send = [&](const std::string& bytes, base::SteadyTime) -> Result<std::string> {
    sent = bytes;
    return std::string();
  };
  barrier().await_nodes();
  EXPECT_EQ(sent, std::string("\x1e\0\0\0\0\0", 6));
}

}  // namespace
}  // namespace lynxdb::messages
