// The live tail, jobs, and what a page asks about single events. tests/cluster has them with real
// nodes.
#include <thread>

#include "ingest/core/lines.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class LiveTest : public testing::KeysTest {
 protected:
  LiveTest() { store_.use_segments(); }

  void store(std::string_view lines, const std::string& source = "app") {
    clock_.advance(std::chrono::milliseconds(1));
    ASSERT_EQ(call(root_, "POST", "/api/v1/ingest?source=" + source, lines).status, 200);
  }
  testing::RawResponse fetch(const std::string& path, const std::string& headers = "") {
    return call(root_, "GET", "/api/v1" + path, "", headers);
  }
  // Its path.
  std::string start_job(const std::string& token, std::string_view q) {
    const auto response =
        call(token, "POST", "/api/v1/query", "{\"wait\":0,\"q\":" + json(q) + "}");
    EXPECT_EQ(response.status, 202) << response.body;
    return "/query/jobs/" + member(response, "job_id");
  }
  static bool receives(testing::RawClient& client, std::string_view text) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (client.rest().find(text) == std::string::npos)
      if (!client.read_more(deadline)) return false;
    return true;
  }
};

TEST_F(LiveTest, ATailShowsAKeyItsSourcesAloneAndEndsWithTheKey) {
  const std::string key = make_key("bound", R"("sources":["app"])");
  store("old secret", "other");
  store("old line");
  testing::RawClient tail = client();
  tail.send(testing::get("/api/v1/tail", bearer(key)));
  ASSERT_TRUE(receives(tail, "event: catchup_done\ndata: {\"count\":1}"));
  store("new secret", "other");
  store("new line");
  ASSERT_TRUE(receives(tail, "new line"));
  clock_.advance(std::chrono::seconds(15));
  ASSERT_TRUE(receives(tail, "event: heartbeat"));
  revoke(key);
  const auto response = tail.read_response();
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, AllOf(HasSubstr("old line"), Not(HasSubstr("secret"))));
}

TEST_F(LiveTest, AResumedNodeHoldsItsTailsUntilItKnowsTheirKeys) {
  restart_in_cluster();
  const std::string revoked = make_key("revoked");
  testing::RawClient ending = client();
  testing::RawClient staying = client();
  ending.send(testing::get("/api/v1/tail", bearer(revoked)));
  staying.send(testing::get("/api/v1/tail", bearer(root_)));
  ASSERT_TRUE(receives(ending, "catchup_done") && receives(staying, "catchup_done"));
  resume_after_pause();
  ingest::store_lines(services_->ingester,
                      {.body = ingest::make_body("after the pause"), .hints = {}, .origin = {}},
                      [](const ingest::LinesOutcome&) {});
  std::this_thread::sleep_for(std::chrono::milliseconds(700));  // Longer than any tick of a tail.
  catch_up(revoked);
  EXPECT_TRUE(receives(staying, "after the pause"));
  EXPECT_THAT(ending.read_response().body,
              AllOf(HasSubstr("catchup_done"), Not(HasSubstr("pause"))));
}

TEST_F(LiveTest, ATailResumesBehindAnId) {
  store("alpha\nbeta\ngamma");
  const std::string first = fetch("/tail?q=|head+2").body;
  EXPECT_THAT(first, AllOf(HasSubstr("alpha"), HasSubstr("event: done"), Not(HasSubstr("gamma"))));
  const std::string id = first.substr(4, first.find('\n') - 4);
  EXPECT_THAT(fetch("/tail?q=|head+2", "Last-Event-ID: " + id + "\r\n").body,
              AllOf(Not(HasSubstr("alpha")), HasSubstr("beta"), Not(HasSubstr("gamma"))));
}

TEST_F(LiveTest, ATailInBatchesHasOneIdForManyRows) {
  store("n=1\nn=2\nn=3");
  const std::string first = fetch("/tail?batch=true&q=|table+n|head+2").body;
  EXPECT_THAT(first, HasSubstr("event: result\ndata: {\"n\":1}\ndata: {\"n\":2}\n\n"));
  const std::string id = first.substr(4, first.find('\n') - 4);
  for (const std::string batch : {"true", "false"})
    EXPECT_THAT(fetch("/tail?q=|table+n|head+3&batch=" + batch + "&last_event_id=" + id).body,
                AllOf(HasSubstr("result\ndata: {\"n\":3}\n\n"), Not(HasSubstr("{\"n\":2}"))));
}

TEST_F(LiveTest, ATailCountsMatchesBehindUnroll) {
  store("{\"a\":[1,2]}\n{\"a\":3}");
  EXPECT_THAT(fetch("/tail?count=1&q=|unroll+a|where+a%3D2|table+a|head+1").body,
              HasSubstr(R"(data: {"a":2})"));
}

TEST_F(LiveTest, ATailRefusesWhatItCannotDo) {
  EXPECT_THAT(fetch("/tail?q=|sort+a|stats+count").body,
              HasSubstr(R"("unsupported":["sort","stats"])"));
  EXPECT_EQ(fetch("/tail?q=|patterns").status, 422);
  for (const std::string wrong :
       {"q=|where", "count=10001", "from=then", "tz=Mars", "batch=2", "last_event_id=AAAA.1"})
    EXPECT_EQ(fetch("/tail?" + wrong).status, 400) << wrong;
}

TEST_F(LiveTest, ATailEndsAfterItsLongestTimeAndWhenTheServerStops) {
  for (const bool stops : {false, true}) {
    testing::RawClient tail = client();
    tail.send(testing::get("/api/v1/tail", bearer(root_)));
    ASSERT_TRUE(receives(tail, "catchup_done"));
    stops ? restart() : clock_.advance(std::chrono::hours(25));
    EXPECT_EQ(tail.read_response().status, 200);
  }
}

TEST_F(LiveTest, AJobShowsAPartAndCanBeCancelled) {
  for (int i = 0; i < 600; ++i) store("line");
  store_.slow_down(std::chrono::milliseconds(300));
  const std::string job = start_job(root_, "| stats count by _source");
  testing::RawClient stream = client();
  stream.send(testing::get("/api/v1" + job + "/stream", bearer(root_)));
  ASSERT_TRUE(receives(stream, R"("rows":[["app",)"));
  EXPECT_THAT(fetch(job).body, HasSubstr("partial_results"));
  EXPECT_THAT(fetch("/query/running").body,
              AllOf(HasSubstr("stats count by _source"), HasSubstr(R"("key":"root")")));
  EXPECT_EQ(member(call(root_, "DELETE", "/api/v1" + job), "status"), "cancelled");
  EXPECT_THAT(stream.read_response().body, HasSubstr("event: cancelled"));
  while (store_.open_sources() > 0) std::this_thread::sleep_for(std::chrono::milliseconds(10));
}

TEST_F(LiveTest, AJobShowsPreviewsOfWhatItCannotMerge) {
  for (int i = 0; i < 160; ++i) store("n=" + std::to_string(i));
  store_.stall_whole_scans();
  const std::string job = start_job(root_, "| sort -n");
  testing::RawClient stream = client();
  stream.send(testing::get("/api/v1" + job + "/stream", bearer(root_)));
  ASSERT_TRUE(receives(stream, R"("n":159)"));
  EXPECT_THAT(fetch(job).body, AllOf(HasSubstr("partial_results"), Not(HasSubstr(R"("n":100)")),
                                     HasSubstr(R"("total":null,"has_more":true)")));
  // A search has no need of the older events.
  const std::string search = member(fetch("/query?q=n%3E0&limit=2&wait=0"), "job_id");
  EXPECT_THAT(fetch("/query/jobs/" + search + "/stream").body, HasSubstr("event: complete"));
}

TEST_F(LiveTest, PreviewsDoNotChangeAJobsResult) {
  for (int i = 0; i < 160; ++i) store("n=" + std::to_string(i));
  for (const std::string q : {"n%3E0", "n%3C3+OR+n%3D159", "|table+n", "|sort+n"}) {
    const std::string asked = "/query?limit=2&q=" + q;
    const std::string job = "/query/jobs/" + member(fetch(asked + "&wait=0"), "job_id");
    const std::string plain = fetch(asked).body;
    const std::size_t begin = plain.find(':') + 1;
    EXPECT_THAT(
        fetch(job + "/stream").body,
        HasSubstr("complete\ndata: " + plain.substr(begin, plain.find(",\"meta\"") - begin)))
        << q;
  }
}

TEST_F(LiveTest, AJobIsItsOwnersUntilItExpires) {
  config_.query.job_gc_interval = std::chrono::milliseconds(10);
  restart();
  for (int i = 0; i < 7; ++i) store("n=" + std::to_string(i));
  const std::string owner = make_key("owner", R"("scope":"query")");
  const std::string other = make_key("other", R"("scope":"query")");
  const std::string job = start_job(owner, "| stats count, sum(n)");
  EXPECT_THAT(call(owner, "GET", "/api/v1" + job + "/stream").body,
              AllOf(HasSubstr("event: complete"), HasSubstr("[[7,21]]")));
  EXPECT_EQ(call(other, "GET", "/api/v1" + job).status, 404);
  EXPECT_EQ(call(other, "GET", "/api/v1" + job + "/stream").status, 404);
  EXPECT_EQ(call(other, "DELETE", "/api/v1" + job).status, 404);
  EXPECT_THAT(call(other, "GET", "/api/v1/query/jobs").body, Not(HasSubstr("sum(n)")));
  EXPECT_THAT(fetch("/query/jobs?status=complete").body, HasSubstr("sum(n)"));
  clock_.advance(std::chrono::minutes(11));
  while (fetch(job).status == 200) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_EQ(member(fetch(job), "code"), "JOB_EXPIRED");
}

TEST_F(LiveTest, AJobSaysWhyItFailed) {
  EXPECT_THAT(fetch(start_job(root_, "| stats count | compare 1h") + "/stream").body,
              AllOf(HasSubstr("event: failed"), HasSubstr("needs a time range")));
}

TEST_F(LiveTest, ACutValueCanBeFetchedWhole) {
  store(R"({"text":"aéééééééééééé","short":"ok"})");
  const auto cut = fetch("/query?q=*&max_value_bytes=16");
  EXPECT_EQ(member(cut, "text"), "aééééééé");
  EXPECT_THAT(cut.body, HasSubstr(R"("_cut":["_raw","text"])"));
  const std::string address = "/events/" + member(cut, "_id") + "?time=" + member(cut, "_time");
  EXPECT_THAT(fetch(address + "&field=text").body, HasSubstr(R"("data":{"text":"aéééééééééééé"})"));
  EXPECT_EQ(member(fetch(address), "short"), "ok");
  EXPECT_EQ(call(make_key("bound", R"("sources":["other"])"), "GET", "/api/v1" + address).status,
            404);
  EXPECT_EQ(fetch("/events/%22%20OR%20true%20OR%20%22").status, 404);
  ASSERT_EQ(call(root_, "PUT", "/other/_doc/" + member(cut, "_id"), R"({"short":"forged"})").status,
            201);
  EXPECT_EQ(fetch("/events/" + member(cut, "_id")).status, 409);
}

TEST_F(LiveTest, CsvNamesCutValues) {
  store(R"({"text":"0123456789"})");
  for (const std::string q : {"*", "|table+text", "|fields+text", "|stats+count+by+text"})
    EXPECT_THAT(fetch("/query?format=csv&max_value_bytes=8&q=" + q).body, HasSubstr(",_cut")) << q;
}

TEST_F(LiveTest, AHistogramCountsWhatRowByRowCommandsLetThrough) {
  store(R"({"level":"error","count":1,"m":"took 5","tags":["a","b"]}
{"level":"info","count":2,"m":"took 70","tags":["b","c"]}
{"level":"info","count":2,"m":"idle"})");
  clock_.advance(std::chrono::seconds(1));
  const std::pair<std::string, std::string> cases[] = {
      {"q=|regex+m%3D%22took%22", R"("total":2)"},
      {"q=|eval+x%3Dcount*2|sort+x|where+x%3D4|head+1|stats+count", R"("total":2)"},
      {"q=|table+count|where+count%3D1", R"("total":1)"},
      {"q=|table+m|where+count%3D1", R"("total":0)"},
      {"q=|eval+_time%3D0|fields+-+_time|where+count%3D1", R"("total":1)"},
      {"q=|rex+field%3Dm+%22(?<ms>[0-9]%2B)%22|where+ms%3E0|table+m&by=ms", R"(["5","70"])"},
      {"q=|table+m|regex+m%3D%22took%22&by=_level", R"("count":2,"counts":[1,1])"},
      {"q=|rename+level+AS+sev&by=sev", R"("counts":[1,2])"},
      {"q=|rename+level+AS+sev&by=level", R"("counts":[1,2])"},
      {"q=FROM+other|eval+x%3D1|where+x%3D1", R"("total":0)"},
      {"by=count", R"("count":3,"counts":[1,2])"},
      {"by=tags", R"("count":3,"counts":[1,1,1])"},
      {"from=-3d&buckets=4&tz=%2B02:00", R"(T22:00:00Z","count":3)"}};
  for (const auto& [asked, expected] : cases) {
    EXPECT_THAT(fetch("/histogram?" + asked).body, HasSubstr(expected)) << asked;
    const std::string job = member(fetch("/histogram?wait=0&" + asked), "job_id");
    EXPECT_THAT(fetch("/query/jobs/" + job + "/stream").body, HasSubstr(expected)) << asked;
  }
}

TEST_F(LiveTest, HintsOfAHistogramKeepItsQueryToThemselves) {
  store("k=NULL\nm=1");
  clock_.advance(std::chrono::seconds(1));
  const std::string asked = "q=|table+m|where+missing%3D1&by=k";
  const auto expected = HasSubstr(R"(the columns are m")");
  EXPECT_THAT(fetch("/histogram?" + asked).body, expected);
  const std::string job = "/query/jobs/" + member(fetch("/histogram?wait=0&" + asked), "job_id");
  fetch(job + "/stream");
  EXPECT_THAT(fetch(job).body, expected);
}

TEST_F(LiveTest, AHistogramKeepsTheTextNullApartFromMissingValues) {
  store("k=NULL\nm=1");
  clock_.advance(std::chrono::seconds(1));
  EXPECT_THAT(fetch("/histogram?by=k").body, HasSubstr(R"x("series":["NULL (value)","NULL"])x"));
}

TEST_F(LiveTest, AHistogramHasSeriesAlsoAsAJob) {
  store("k=a\nk=a\nk=b\nk=c\nk=a");
  clock_.advance(std::chrono::seconds(1));
  const auto expected =
      AllOf(HasSubstr(R"("series":["a","OTHER"])"), HasSubstr(R"("count":5,"counts":[3,2])"));
  EXPECT_THAT(fetch("/histogram?by=k&limit=1").body, expected);
  EXPECT_THAT(
      fetch("/query/jobs/" + member(fetch("/histogram?by=k&limit=1&wait=0"), "job_id") + "/stream")
          .body,
      expected);
}

}  // namespace
}  // namespace lynxdb::server
