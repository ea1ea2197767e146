// Jobs can be found from any node by those who may see them, until they expire.
#include "services/queries/activities.h"

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::queries {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ActivitiesTest : public testing::ServiceTest {
 protected:
  static constexpr std::chrono::minutes kTtl{5};

  static ActivityPtr add_job(Activities& node, const auth::Caller* caller = nullptr) {
    return node.add({.kind = "job", .text = "FROM web"}, {caller});
  }
  std::vector<std::string> get(const ActivityPtr& job, const auth::Viewer& viewer = {true}) {
    return a_.ask(GetActivity{viewer, job->id(), 3, 7}).value().items;
  }

  Activities a_{clock_, network_.add("a"), {"a", kTtl, kTtl}};
  Activities b_{clock_, network_.add("b"), {"b", kTtl, kTtl}};
  Activities c_{clock_, network_.add("c"), {"c", kTtl, kTtl}};
};

TEST_F(ActivitiesTest, AJumpOfTheClockChangesNeitherElapsedTimeNorExpiry) {
  constexpr std::int64_t kJumpNs = std::chrono::nanoseconds(10 * kTtl).count();
  const ActivityPtr job = add_job(b_);
  clock_.advance(std::chrono::seconds(2));
  clock_.set_wall_ns(clock_.wall_ns() + kJumpNs);
  job->complete({[](std::uint64_t, std::uint64_t) -> Result<std::string> { return "[]"; }}, "{}");
  clock_.set_wall_ns(clock_.wall_ns() + kJumpNs);
  EXPECT_THAT(get(job), ElementsAre(HasSubstr(R"("elapsed_ms":2000,)")));
  clock_.set_wall_ns(clock_.wall_ns() - (2 * kJumpNs));
  clock_.advance(kTtl);
  EXPECT_THAT(get(job), ElementsAre(kExpiredJob));
}

TEST_F(ActivitiesTest, AnotherNodesJobIsPagedUntilItsResultExpires) {
  const ActivityPtr job = add_job(b_);
  clock_.advance(2 * kTtl);
  EXPECT_THAT(get(job), ElementsAre(HasSubstr(R"("status":"running")")));
  const auto page = [](std::uint64_t offset, std::uint64_t limit) -> Result<std::string> {
    return "[" + std::to_string(offset) + "," + std::to_string(limit) + "]";
  };
  job->complete({page}, "{}");
  clock_.advance(kTtl - std::chrono::seconds(1));
  EXPECT_THAT(get(job), ElementsAre(HasSubstr(R"("results":[3,7])")));
  clock_.advance(std::chrono::seconds(1));
  EXPECT_THAT(get(job), ElementsAre(kExpiredJob));
}

TEST_F(ActivitiesTest, AKeySeesAndCancelsOnlyItsOwn) {
  const auto owner = caller_with({.id = "k1", .name = "ann", .scope = metadata::KeyScope::kQuery});
  const ActivityPtr job = add_job(b_, owner.get());
  const auth::Viewer other{.key_id = "k2"};
  EXPECT_THAT(get(job, other), IsEmpty());
  EXPECT_THAT(a_.ask(ListJobs{other}).value().items, IsEmpty());
  EXPECT_THAT(a_.ask(CancelActivity{other, job->id()}).value().items, IsEmpty());
  EXPECT_FALSE(job->ended());

  const auth::Viewer own = auth::viewer_of(owner.get());
  EXPECT_FALSE(own.sees_all);
  EXPECT_THAT(a_.ask(ListRunning{own}).value().items, ElementsAre(HasSubstr(job->id())));
  EXPECT_THAT(a_.ask(CancelActivity{own, job->id()}).value().items,
              ElementsAre(HasSubstr(R"("status":"cancelled")")));
  EXPECT_THAT(a_.ask(ListRunning{own}).value().items, IsEmpty());
}

TEST_F(ActivitiesTest, ANodeThatIsDownIsNamedOnlyWhereItMatters) {
  const ActivityPtr on_b = add_job(b_);
  const ActivityPtr on_c = add_job(c_);
  network_.down = {"c"};
  const Activities::Findings jobs = a_.ask(ListJobs{{true}}).value();
  EXPECT_THAT(jobs.items, ElementsAre(HasSubstr(on_b->id())));
  EXPECT_THAT(jobs.silent, ElementsAre("c"));
  EXPECT_THAT(a_.ask(GetActivity{{true}, on_b->id()}).value().silent, IsEmpty());
  EXPECT_THAT(a_.ask(GetActivity{{true}, on_c->id()}).value().silent, ElementsAre("c"));
}

TEST_F(ActivitiesTest, TheOldestResultsMakeRoomForNewOnes) {
  std::vector<ActivityPtr> jobs;
  for (int i = 0; i < 3; ++i) {
    jobs.push_back(add_job(a_));
    jobs.back()->complete({.json = {}, .bytes = Activities::kKeptBytesMax * 2 / 5}, "{}");
  }
  EXPECT_THAT(get(jobs[0]), ElementsAre(kExpiredJob));
  EXPECT_THAT(get(jobs[1]), ElementsAre(HasSubstr("complete")));
}

TEST_F(ActivitiesTest, KeepsTheNewestResultThatIsLargerThanTheRoom) {
  std::vector<ActivityPtr> jobs;
  for (const std::size_t rooms : {2U, 2U, 0U}) {
    jobs.push_back(add_job(a_));
    jobs.back()->complete({.json = {}, .bytes = rooms * Activities::kKeptBytesMax}, "{}");
  }
  EXPECT_THAT(get(jobs[0]), ElementsAre(kExpiredJob));
  EXPECT_THAT(get(jobs[1]), ElementsAre(HasSubstr("complete")));
  EXPECT_THAT(get(jobs[2]), ElementsAre(HasSubstr("complete")));
}

TEST_F(ActivitiesTest, ADeleteWithdrawsJobsThatReadItsIndexEvenLater) {
  const ActivityPtr finished = add_job(a_);
  const ActivityPtr late = add_job(a_);
  const ActivityPtr unrelated = add_job(a_);
  finished->note_read("we*");
  finished->complete({}, "{}");
  unrelated->note_read("main");
  a_.withdraw_results("web");
  late->note_read("web");
  EXPECT_THAT(get(finished), ElementsAre(kExpiredJob));
  EXPECT_THAT(get(late), ElementsAre(kExpiredJob));
  EXPECT_THAT(get(unrelated), ElementsAre(HasSubstr("running")));
}

TEST_F(ActivitiesTest, ATenantsJobsEvictOnlyItsOwnResults) {
  base::LimitHits hits(clock_);
  Activities node(clock_, network_.add("d"), {"d", kTtl, kTtl, &hits});
  const auto finish_job = [&](const std::string& index, std::size_t bytes) {
    const ActivityPtr job = add_job(node, caller_with({.indexes = {index}}).get());
    job->complete({.json = {}, .bytes = bytes}, "{}");
    return job->id();
  };
  const auto is_kept = [&](const std::string& id) {
    return node.ask(GetActivity{{true}, id, 0, 0}).value().items.at(0) != kExpiredJob;
  };
  const std::string of_b = finish_job("b", 1000);
  const std::string first_of_a = finish_job("a", 1000);
  // The text of its query counts, too.
  const std::string large = finish_job("a", Activities::kKeptBytesMax - 100);
  EXPECT_FALSE(is_kept(first_of_a));
  EXPECT_TRUE(is_kept(large));
  for (std::size_t i = 0; i < Activities::kJobsMax; ++i) finish_job("a", 0);
  EXPECT_FALSE(is_kept(large));
  EXPECT_TRUE(is_kept(of_b));
  ASSERT_EQ(hits.recent().size(), 1U);
  EXPECT_EQ(hits.recent()[0].limit, "job_results");
}

}  // namespace
}  // namespace lynxdb::queries
