// What leaders keep for a query is asked for over and over, until the query lets go of it.
#include "cluster/route/cluster_reader.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "cluster/route/testing.h"
#include "cluster/rpc/cluster_server.h"
#include "cluster/scripted_metadata.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint64_t kHold = 7;

class Leader final : public testing::QuietNode {
 public:
  Result<TailHold> hold_tail(metadata::Version, const std::vector<TailQuestion>&,
                             Deadline) override {
    TailHold hold;
    hold.id = kHold;
    hold.rows = 1;
    return hold;
  }
  void release_tail(std::uint64_t hold) override { released = released || hold == kHold; }
  Result<ShareTask> open_share(std::uint64_t hold, std::string request, Deadline) override {
    if (hold == kHold && request.empty()) ++asked;
    return ShareTask([](const ShareOutput&) { return Result<>(); });
  }

  std::atomic<int> asked{0};
  std::atomic<bool> released{false};
};

template <typename Condition>
bool comes_true(const Condition& condition) {
  for (int i = 0; i < 2000 && !condition(); ++i) std::this_thread::sleep_for(milliseconds(10));
  return condition();
}

TEST(ClusterReader, TellsLeadersWhatAQueryStillNeedsUntilItIsReleased) {
  testing::OpenDoor door;
  Leader leader;
  auto server = ClusterServer::start("127.0.0.1:0", door, nullptr);
  ASSERT_TRUE(server) << server.error().message;
  (*server)->set_data_handlers(&leader);
  testing::ScriptedMetadata metadata(1);
  metadata.assign(0);
  metadata::State places = *metadata.state();
  places.nodes.at(metadata::NodeId(1)).cluster_address =
      "127.0.0.1:" + std::to_string((*server)->port());
  DataCalls calls(DataCallsOptions{});
  calls.update(places);
  Leader own;
  ClusterReader reader(metadata, calls, own, "n2", milliseconds(10));

  const auto picture = reader.read(std::chrono::steady_clock::now() + seconds(20));
  ASSERT_TRUE(picture) << picture.error().message;
  ASSERT_EQ(picture->tails.size(), 1U);
  EXPECT_TRUE(comes_true([&] { return leader.asked >= 3; }));

  reader.release(picture->tails.front());
  EXPECT_TRUE(comes_true([&] { return leader.released.load(); }));
  EXPECT_TRUE(comes_true([&] {
    const int before = leader.asked;
    std::this_thread::sleep_for(milliseconds(200));
    return leader.asked == before;
  }));
  (*server)->set_data_handlers(nullptr);
}

TEST(ClusterReader, GivesUpOnceTheMetadataHasStopped) {
  struct Stopped final : testing::ScriptedMetadata {
    using ScriptedMetadata::ScriptedMetadata;
    metadata::StatePtr wait_beyond(metadata::Version, milliseconds) const override {
      return state();
    }
  } metadata(1);
  metadata.assign(0);
  DataCalls calls(DataCallsOptions{});
  testing::QuietNode own;
  ClusterReader reader(metadata, calls, own, "n1");

  const auto picture = reader.read(Deadline::max());
  ASSERT_FALSE(picture);
  EXPECT_TRUE(picture.error().message.ends_with("has stopped")) << picture.error().message;
}

TEST(ClusterReader, DoesNotWaitForAFailoverThatCannotCome) {
  testing::ScriptedMetadata metadata(1);
  metadata.assign(0);
  DataCalls calls(DataCallsOptions{});
  testing::QuietNode own;
  ClusterReader reader(metadata, calls, own, "n1");
  reader.set_outage([] { return "too many are down"; });

  const auto whole = reader.read(Deadline::max());
  ASSERT_FALSE(whole);
  EXPECT_TRUE(whole.error().message.ends_with("too many are down")) << whole.error().message;
  EXPECT_EQ(reader.read(Deadline::max(), /*partial=*/true).value().missing.size(), 1U);
}

}  // namespace
}  // namespace lynxdb::cluster
