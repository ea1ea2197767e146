// Quotas count what all nodes stored today, and the counts survive restarts and a bad disk.
#include "services/metering/usage_service.h"

#include "ingest/core/control.h"
#include "services/metering/usage_reader.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::metering {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class UsageServiceTest : public queries::testing::ServiceTest {
 protected:
  struct Node final : ingest::Control {
    Node(UsageServiceTest& test, const std::string& name, messages::Messenger& messenger)
        : service(
              {*test.metadata_, messenger, test.clock_, name, test.data_, "/" + name, test.log_}),
          ingester(test.events_, test.clock_, {}, 1) {
      LYNXDB_CHECK(test.data_.create_directories("/" + name).has_value());
      ingester.set_control(this);
      service.restore();
    }
    std::optional<ingest::Refusal> process(ingest::IngestBatch& /*batch*/,
                                           const ingest::Origin& /*origin*/) override {
      return std::nullopt;
    }
    std::optional<ingest::Refusal> admit(ingest::IngestBatch& batch,
                                         const ingest::Origin& origin) override {
      return service.admit(batch, origin.key);
    }
    bool must_pause(std::string_view key) override { return service.must_pause(key); }
    bool may_wait() const override { return false; }

    UsageService service;
    ingest::Ingester ingester;
  };

  static bool accepts(Node& node, std::size_t bytes) {
    return !store(node.ingester, std::string(bytes, 'x'), {.index = "web", .key = "team"}).refusal;
  }
  std::uint64_t bytes_after_restart() {
    messages::Messenger messenger;
    const Node restarted(*this, "a", messenger);
    const ClusterUsage usage = restarted.service.collect(0, INT64_MAX);
    std::uint64_t bytes = 0;
    for (const usage::Row& row : usage.nodes.at(0).rows) bytes += row.counts.bytes;
    return bytes;
  }

  io::FaultFileSystem data_;
  Node a_{*this, "a", network_.add("a")};
  Node b_{*this, "b", network_.add("b")};
};

TEST_F(UsageServiceTest, ADailyLimitHoldsOnAllNodesUntilMidnight) {
  define("key", "team", "key: team\ndaily_bytes: 1kb\nmax_queries: 4\n");
  EXPECT_EQ(b_.service.queries_max("team"), 4U);
  EXPECT_TRUE(accepts(a_, 600));
  EXPECT_TRUE(accepts(b_, 600));
  EXPECT_FALSE(b_.must_pause("team"));
  a_.service.share_news();
  EXPECT_FALSE(accepts(b_, 1));
  EXPECT_TRUE(b_.must_pause("team"));
  clock_.advance(std::chrono::hours(14));
  EXPECT_TRUE(accepts(b_, 1));
}

TEST_F(UsageServiceTest, ANodeThatMissedTheNewsLearnsThemFromTheMetadata) {
  define("index", "web", "index: web\ndaily_bytes: 1kb\n");
  network_.down = {"b"};
  EXPECT_TRUE(accepts(a_, 2000));
  a_.service.share_news();
  EXPECT_TRUE(accepts(b_, 1));
  a_.service.save();
  EXPECT_FALSE(accepts(b_, 1));
}

TEST_F(UsageServiceTest, TheHistoryIsSavedEveryMinuteAndAtTheEnd) {
  EXPECT_TRUE(accepts(a_, 100));
  a_.service.save();
  EXPECT_EQ(bytes_after_restart(), 0U);
  clock_.advance(std::chrono::minutes(1));
  a_.service.save();
  EXPECT_EQ(bytes_after_restart(), 100U);
  EXPECT_TRUE(accepts(a_, 20));
  a_.service.stop();
  EXPECT_EQ(bytes_after_restart(), 120U);
}

TEST_F(UsageServiceTest, AFailedSaveIsReportedOnceAndRepeated) {
  EXPECT_TRUE(accepts(a_, 100));
  for (int attempt = 0; attempt < 3; ++attempt) {
    if (attempt < 2) data_.fail_append(0, 0);
    clock_.advance(std::chrono::minutes(1));
    a_.service.save();
  }
  EXPECT_THAT(logged(), ElementsAre(HasSubstr("cannot save the usage history")));
  EXPECT_EQ(bytes_after_restart(), 100U);
  data_.flip_bit("/a/usage", 80);
  EXPECT_EQ(bytes_after_restart(), 0U);
  EXPECT_THAT(logged().back(), HasSubstr("starting a new one"));
}

TEST_F(UsageServiceTest, QueriesReadTheUsageOfAllNodes) {
  EXPECT_TRUE(accepts(a_, 100));
  EXPECT_TRUE(accepts(b_, 20));
  queries::QueryService service(
      {.reader = events_,
       .activities = activities_,
       .clock = clock_,
       .log = log_,
       .wrap_view = [this](auto view) { return with_usage_index(std::move(view), a_.service); }},
      {}, std::size_t{1} << 30U);
  EXPECT_EQ(run(service, activities_, "FROM _usage | stats sum(bytes) AS n"), "{\"n\":120}\n");
  network_.down = {"b"};
  EXPECT_THAT(a_.service.collect(0, INT64_MAX).silent_nodes, ElementsAre("b"));
}

}  // namespace
}  // namespace lynxdb::metering
