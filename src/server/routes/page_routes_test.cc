// What the web page asks beside queries: names to complete, the fields of a search, and how the
// server has been doing.
#include "server/testing/keys_fixture.h"

namespace lynxdb::server {
namespace {

class PageRoutes : public testing::ApiTest {
 protected:
  static auto holds(const std::string& text) { return ::testing::HasSubstr(text); }
};

TEST_F(PageRoutes, NoUiTurnsOffThePageButNotTheApi) {
  config_.no_ui = true;
  EXPECT_EQ(ask_get("/ui/").status, 404);
  EXPECT_THAT(ask_get("/ui").body, holds("no_ui"));
  EXPECT_EQ(ask_get("/ui/index.html").status, 404);
  EXPECT_THAT(ask_get("/", "Accept: text/html\r\n").body, holds("lynxdb_version"));
}

TEST_F(PageRoutes, TheLanguageHasItsNames) {
  EXPECT_THAT(ask_get("/api/v1/language").body,
              ::testing::ContainsRegex(
                  R"("commands":.*"stats".*"functions":.*"lower".*"aggregates":.*"avg")"));
}

TEST_F(PageRoutes, FieldsAreThoseOfWhatAQueryLetsThrough) {
  fill(9);
  const std::string body =
      ask_get("/api/v1/fields?source=app&top=1&q=level=error|sort+n|eval+made=n*2|stats+count")
          .body;
  EXPECT_THAT(body, holds(R"({"name":"made","type":"integer","count":3,)"));
  EXPECT_THAT(body, holds(R"("distinct":3,"top_values":[{"value":"0","count":1}])"));
  EXPECT_THAT(body, ::testing::Not(holds("sampled_events")));
  EXPECT_THAT(ask_get("/api/v1/fields?source=other&q=level=error").body, holds(R"("fields":[])"));
  EXPECT_THAT(ask_get("/api/v1/fields?index=other&q=level=error").body, holds(R"("fields":[])"));
  EXPECT_THAT(ask_get("/api/v1/fields?q=|staats").body, holds(R"("position":1)"));
  EXPECT_EQ(ask_get("/api/v1/fields?tz=Nowhere").status, 400);
}

TEST_F(PageRoutes, ASampleOfFieldsIsOfTheNewestEventsAndNotScaled) {
  fill(200);
  const std::string body = ask_get("/api/v1/fields?sample=150&top=0&prefix=n").body;
  EXPECT_THAT(body, holds(R"("count":150,"coverage":1,"min":50,"max":199,)"));
  EXPECT_THAT(
      body, holds(R"("distinct":100,"top_values":[]}],"approximate":true,"sampled_events":150})"));
  EXPECT_THAT(body, ::testing::Not(holds("hints")));
  EXPECT_THAT(ask_get("/api/v1/fields?sample=201").body, holds(R"(],"sampled_events":200})"));
}

TEST_F(PageRoutes, RatesSayWhatCameInEachStep) {
  clock_.advance(metering::RateHistory::kStep -
                 std::chrono::nanoseconds(testing::kNow) % metering::RateHistory::kStep);
  fill(20);
  rows("| stats count");
  ask_get("/api/v1/cluster/rates");
  clock_.advance(metering::RateHistory::kStep);
  EXPECT_THAT(ask_get("/api/v1/cluster/rates").body,
              ::testing::ContainsRegex(R"("events":2,"queries":0.1\},\{"time":"[^"]+","events":0,)"
                                       R"("queries":0\}\]\},"meta":\{"silent_nodes":\[\])"));
}

class SlowQueries : public testing::KeysTest {};

TEST_F(SlowQueries, AreKeptForWhoeverMaySeeThemRunning) {
  config_.query.slow_query_threshold_ms = 1;
  reload();
  const std::string ana = make_key("ana", R"("scope":"query")");
  const std::string bob = make_key("bob", R"("scope":"query")");
  call(root_, "POST", "/api/v1/ingest/raw", std::string(50'000, 'a'));
  const auto slow = [&](const std::string& key) { return call(key, "GET", "/api/v1/query/slow"); };
  for (int tries = 0; tries < 1000 && member(slow(ana), "id").empty(); ++tries)
    query_with(ana, R"(| eval n = len(replace(_raw, "a|b", "cc")) | table n)");
  EXPECT_EQ(member(slow(ana), "status"), "complete");
  EXPECT_EQ(member(slow(root_), "key"), "ana");
  EXPECT_EQ(member(slow(bob), "id"), "");
}

}  // namespace
}  // namespace lynxdb::server
