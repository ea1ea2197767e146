// The hint names an index only if the caller would find events there.
#include "services/queries/unsearched_indexes.h"

#include <gmock/gmock.h>

#include <future>
#include <memory>
#include <string>

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::queries {
namespace {

class UnsearchedIndexesTest : public testing::ServiceTest {
 protected:
  UnsearchedIndexesTest() {
    events_.use_segments();
    add_events(R"({"app":"cart","n":1})");
    add_events(R"({"app":"cart","n":2})", {.index = "web"});
    add_events(R"({"app":"pay","n":3})", {.index = "billing"});
  }

  std::string hint(const std::string& text, const TimeBounds& bounds = {}) {
    const auto told = std::make_shared<std::promise<std::string>>();
    const auto work = [&, told](QueryContext& context) {
      const auto query = std::get<spl2::Query>(spl2::parse(text, context.parse_options()));
      const auto hints = unsearched_index_hints(service_, context, query, bounds, limits_);
      EXPECT_EQ(context.scanned(), 0U);
      told->set_value(hints.empty() ? "" : hints.front());
    };
    service_.enqueue(service_.admit(
        {.activity = activities_.add({.kind = "query", .text = text}, {caller_.get()}),
         .caller = caller_,
         .refuse = [told](const Refusal&) { told->set_value("refused"); },
         .work = work}));
    return told->get_future().get();
  }

  ProbeLimits limits_{.time = std::chrono::minutes(5)};
  std::shared_ptr<const auth::Caller> caller_;
  QueryService service_{{events_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
};

TEST_F(UnsearchedIndexesTest, NamesAnIndexThatMatches) {
  EXPECT_THAT(hint("app=cart | stats count"), ::testing::HasSubstr("events at least in web:"));
  EXPECT_THAT(hint("| eval m=n*2 | where m=6 | table m"), ::testing::HasSubstr("in billing:"));
  for (const char* text :
       {"n=1", "FROM main", "index=main cart", "| makeresults", "cart | append [FROM web]"})
    EXPECT_EQ(hint(text), "") << text;
  EXPECT_EQ(hint("app=cart", {.from_ns = 0, .to_ns = 1}), "");
}

TEST_F(UnsearchedIndexesTest, SaysNothingOfWhatTheCallerCannotRead) {
  metadata::ApiKey key{.name = "ana", .scope = metadata::KeyScope::kQuery};
  key.indexes = {"main", "web"};
  caller_ = caller_with(key);
  EXPECT_EQ(hint("app=pay"), "");
  EXPECT_THAT(hint("app=cart"), ::testing::HasSubstr("events in web:"));
  key.sources = {"elsewhere"};
  caller_ = caller_with(key);
  limits_.rows = 0;
  EXPECT_EQ(hint("app=cart"), "");
}

TEST_F(UnsearchedIndexesTest, AuditsNoRefusalInObserveMode) {
  metadata::ApiKey key{.name = "ana", .scope = metadata::KeyScope::kQuery};
  key.indexes = {"main"};
  auth::Caller::Request request;
  request.key = std::make_shared<const metadata::ApiKey>(key);
  request.only_observes = true;
  caller_ = std::make_shared<const auth::Caller>(request, audit_);
  EXPECT_THAT(hint("app=pay"), ::testing::HasSubstr("events at least in billing:"));
  audit_->flush();
  EXPECT_THAT(run(service_, activities_, "FROM _audit"),
              ::testing::Not(::testing::HasSubstr("may not read")));
}

TEST_F(UnsearchedIndexesTest, GivesUpAtItsDeadline) {
  events_.stall_whole_scans();
  limits_.time = std::chrono::milliseconds(1);
  EXPECT_THAT(hint("n=1"), ::testing::HasSubstr("other indexes may match"));
}

TEST(StartOfNewest, CountsOverlappingSegmentsTogether) {
  const std::vector<query::SegmentSize> segments = {{1, 1000, 0, 999}, {2, 500, 500, 999}};
  const query::ScanRequest all;
  EXPECT_EQ(start_of_newest(segments, all, 200), 900);
  EXPECT_EQ(start_of_newest(segments, all, 1100), 400);
  EXPECT_EQ(start_of_newest(segments, all, 1500), all.from_ns);
}

}  // namespace
}  // namespace lynxdb::queries
