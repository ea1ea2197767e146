// A query is either run for its caller or refused with a reason, within the limits of node and key.
#include "services/queries/query_service.h"

#include <thread>

#include "services/queries/key_slots.h"
#include "services/queries/query_definitions.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::queries {
namespace {

class QueryServiceTest : public testing::ServiceTest {
 protected:
  static std::uint64_t limit_of(const std::string& key) { return key == "limited" ? 1 : 0; }

  QueryServiceTest() {
    add_events("{\"n\":1}\n{\"n\":2}", {.index = "web"});
    add_events("{\"n\":40}", {.index = "secret"});
  }
  std::string sum(const std::shared_ptr<const auth::Caller>& caller = nullptr) {
    return run(service_, activities_, "FROM * | stats sum(n) AS n", caller);
  }

  QueryDefinitions definitions_{*metadata_};
  KeySlots slots_{limit_of, network_.add("a")};
  KeySlots other_slots_{limit_of, network_.add("b")};
  QueryService service_{
      {events_, activities_, clock_, log_, &definitions_, &slots_}, {}, std::size_t{1} << 30U};
};

TEST_F(QueryServiceTest, ARestrictedCallerReadsOnlyItsIndexes) {
  const auto caller = caller_with({.name = "web", .indexes = {"web*"}});
  EXPECT_EQ(sum(), "{\"n\":43}\n");
  EXPECT_EQ(sum(caller), "{\"n\":3}\n");
  EXPECT_THAT(run(service_, activities_, "FROM secret", caller), ::testing::StartsWith("error: "));
}

TEST_F(QueryServiceTest, AKeysLimitCountsItsQueriesOnAllNodesThatAnswer) {
  const auto caller = caller_with({.name = "limited"});
  auto elsewhere = other_slots_.slot_for(caller.get());
  ASSERT_TRUE(elsewhere->claim());
  EXPECT_EQ(sum(caller), "refused: QUOTA_EXCEEDED");
  EXPECT_EQ(service_.counters().refused, 1U);
  EXPECT_EQ(sum(caller_with({.name = "unlimited"})), "{\"n\":43}\n");
  network_.down = {"b"};
  EXPECT_EQ(sum(caller), "{\"n\":43}\n");
  while (service_.running() > 0) std::this_thread::yield();  // Its slot is free only then.
  network_.down.clear();
  elsewhere.reset();
  EXPECT_EQ(sum(caller), "{\"n\":43}\n");
}

TEST_F(QueryServiceTest, OneKeyCannotFillTheQueue) {
  const auto caller = caller_with({.name = "limited"});
  std::vector<std::shared_ptr<KeySlots::Slot>> waiting(3);
  for (auto& slot : waiting) slot = slots_.slot_for(caller.get());
  EXPECT_TRUE(waiting.back()->may_wait());
  EXPECT_EQ(sum(caller), "refused: QUOTA_EXCEEDED");
}

TEST_F(QueryServiceTest, CancellingItsActivityRefusesAndStopsAQuery) {
  const ActivityPtr activity = activities_.add({.kind = "query", .text = "*"}, {});
  std::vector<std::string_view> refusals;
  const QueryJobPtr job = service_.admit(
      {.activity = activity,
       .refuse = [&](const Refusal& refusal) { refusals.push_back(refusal.failure.code); },
       .work = [](QueryContext&) {}});
  activity->cancel();
  activity->cancel();
  EXPECT_THAT(refusals, ::testing::ElementsAre("CANCELLED"));
  EXPECT_TRUE(job->cancellation.cancelled());
}

TEST_F(QueryServiceTest, AQueryThatIsCancelledInTheQueueIsCounted) {
  const QueryJobPtr job =
      service_.admit({.activity = activities_.add({.kind = "query", .text = "*"}, {}),
                      .refuse = [](const Refusal&) {},
                      .work = [](QueryContext&) {}});
  std::promise<void> dropped;
  job->dropped = [&dropped, count = job->dropped] {
    count();
    dropped.set_value();
  };
  job->cancellation.cancel();
  service_.enqueue(job);
  EXPECT_EQ(dropped.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
  service_.stop();
  EXPECT_EQ(service_.counters().cancelled, 1U);
  EXPECT_EQ(service_.counters().started, 0U);
}

TEST_F(QueryServiceTest, AnAnswerIsChargedToThePoolUntilItIsDropped) {
  const auto pools = std::make_shared<query::QueryPools>(1000);
  {
    AnswerMemory answer(pools);
    ASSERT_TRUE(answer.add(400));
    EXPECT_FALSE(answer.add(601));
    answer.never_refuse();
    EXPECT_TRUE(answer.add(601)) << "the query has written, and must not be sent again";
    ASSERT_TRUE(answer.resize(100));
    EXPECT_EQ(pools->queries.used_bytes(), 100U);
  }
  EXPECT_EQ(pools->queries.used_bytes(), 0U);
}

TEST_F(QueryServiceTest, OnlyAnAnswerThatMayFitLaterIsToldToRetry) {
  using ::testing::StartsWith;
  const auto pools = std::make_shared<query::QueryPools>(1000);
  AnswerMemory large(pools);
  ASSERT_TRUE(large.add(700));
  const Error crowded = AnswerMemory(pools).add(400).error();
  EXPECT_EQ(crowded.cause, ErrorCause::kPoolFull);
  EXPECT_THAT(crowded.suggestion, StartsWith("retry"));
  for (const Error& oversized : {large.add(400).error(), AnswerMemory(pools).add(1001).error()}) {
    EXPECT_EQ(oversized.cause, ErrorCause::kNone);
    EXPECT_THAT(oversized.suggestion,
                StartsWith("ask for fewer rows, use POST /api/v1/query/stream"));
  }
}

TEST_F(QueryServiceTest, NothingRunsAfterItHasStopped) {
  service_.stop();
  EXPECT_EQ(sum(), "refused: SHUTTING_DOWN");
  EXPECT_EQ(service_.counters().started, 0U);
}

TEST_F(QueryServiceTest, OnlyFailuresOfTheStoreAreLogged) {
  service_.count_failure({ErrorCode::kTimeout, "too slow"});
  service_.count_failure({ErrorCode::kInvalidArgument, "bad query"});
  service_.count_failure({ErrorCode::kCorruption, "bad segment", "repair it"});
  EXPECT_THAT(logged(), ::testing::ElementsAre("query: bad segment; repair it"));
  EXPECT_EQ(service_.counters().timed_out, 1U);
  EXPECT_EQ(service_.counters().failed, 2U);
}

}  // namespace
}  // namespace lynxdb::queries
