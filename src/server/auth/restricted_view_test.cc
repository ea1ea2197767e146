// A key that is bound reads and writes its own events and no others, however it asks.
#include "server/testing/keys_fixture.h"

namespace lynxdb::server {
namespace {

class BoundKey : public testing::KeysTest {
 protected:
  BoundKey() {
    for (const std::string labels : {"web&source=a.b", "web-2&source=shop-1"})
      EXPECT_EQ(
          call(key_, "POST", "/api/v1/ingest?index=" + labels, R"({"k":1,"v":"mine"})").status,
          200);
    for (const std::string labels : {"main&source=a.b", "Web&source=a.b", "web", "web&source=axb",
                                     "web&source=A.B", "web&source=a.b.c", "web&source=xshop-1"}) {
      const std::string target = "/api/v1/ingest?index=" + labels;
      EXPECT_EQ(call(key_, "POST", target, "{}").status, 403) << labels;
      EXPECT_EQ(call(root_, "POST", target, R"({"k":1,"v":"theirs","theirs":1})").status, 200);
    }
  }

  const std::string key_ = make_key("shop", R"("indexes":["web*"],"sources":["a.b","shop-*"])");
};

TEST_F(BoundKey, SeesOnlyItsEventsInEveryPartOfAQuery) {
  for (const std::string q :
       {"FROM *", "FROM web, web-2", "index=* (k=1 OR v=theirs)", R"(FROM * | eval _source="a.b")",
        "$x = FROM *; FROM $x", "$x = FROM web | table v; FROM $x, web-2",
        "FROM * | where k=0 | append [search k=1]", "| multisearch [FROM web] [FROM *-2]",
        "FROM * | where k=0 | join type=full k [FROM *]", "FROM * | head 2"})
    EXPECT_EQ(query_with(key_, q + " | stats count by v").body, "{\"v\":\"mine\",\"count\":2}\n")
        << q;
}

TEST_F(BoundKey, IsRefusedAnIndexThatItNames) {
  for (const char* q : {"*", "FROM web, main", "FROM web | append [FROM main]",
                        "$x = FROM main; FROM $x", "FROM _audit"})
    EXPECT_EQ(query_with(key_, q).status, 403) << q;
}

TEST_F(BoundKey, LearnsNothingOfOthersFromHintsAndCounters) {
  const std::string answer =
      call(key_, "POST", "/api/v1/query", R"({"q":"FROM * | stats count by their"})").body;
  EXPECT_THAT(answer, ::testing::HasSubstr("\"scanned\":0,"));
  EXPECT_THAT(answer, ::testing::Not(::testing::HasSubstr("theirs")));
  EXPECT_EQ(call(key_, "GET", "/api/v1/indexes", "", "Accept: application/x-ndjson\r\n").body,
            "{\"name\":\"web\",\"retention\":\"7d\"}\n{\"name\":\"web-2\",\"retention\":\"7d\"}\n");
}

TEST_F(BoundKey, CannotWriteElsewhereByWhatItsEventsSay) {
  const std::string own = R"({"event":"x","index":"web","source":"a.b"})"
                          "\n";
  EXPECT_EQ(
      call(key_, "POST", "/api/v1/ingest", own + R"({"event":"x","index":"main","source":"a.b"})")
          .status,
      403);
  EXPECT_EQ(call(key_, "POST", "/a.b/_bulk",
                 "{\"index\":{}}\n{}\n{\"index\":{\"_index\":\"c\"}}\n{}\n", "X-Index: web\r\n")
                .status,
            403);
  EXPECT_EQ(call(root_, "POST", "/api/v1/ingest", R"({"event":"x","index":"_audit"})").status, 403);
  EXPECT_EQ(call(key_, "POST", "/api/v1/ingest", own).status, 200);
  restart();
  EXPECT_EQ(query_with(root_, "FROM * | stats count").body, "{\"count\":10}\n");
  EXPECT_THAT(call(root_, "GET", "/api/v1/stats").body,
              ::testing::HasSubstr("\"total_events\":10,"));
}

class RoleHolder : public testing::KeysTest {
 protected:
  void define(const std::string& limits) {
    const std::string role = R"({"role":"r","can":["read"],)" + limits + "}";
    ASSERT_EQ(call(root_, "PUT", "/api/v1/definitions/role/r", role).status, 200);
  }
};

TEST_F(RoleHolder, ReadsAJobOnlyWhileTheRoleShowsAsMuch) {
  define(R"("indexes":["main","web"])");
  const std::string key = make_key("k", R"("roles":["r"])");
  const std::string job =
      "/api/v1/query/jobs/" +
      member(call(key, "POST", "/api/v1/query", R"({"q":"*","wait":0})"), "job_id");
  EXPECT_THAT(call(key, "GET", job).body, ::testing::StartsWith(R"({"data":{"type":"job",)"));
  for (const char* narrower : {R"("indexes":["web"])", R"("where":"a=1")", R"("hide":["card"])"}) {
    define(narrower);
    EXPECT_EQ(call(key, "GET", job).status, 403) << narrower;
    EXPECT_EQ(call(root_, "GET", job).status, 200);
  }
  define(R"("indexes":["main","web*"])");
  EXPECT_EQ(call(key, "GET", job).status, 200);
}

TEST_F(RoleHolder, LearnsWhyAJobWasRefusedTheAuditLog) {
  define(R"("indexes":["main"])");
  const std::string key = make_key("k", R"("roles":["r"])");
  const std::string job =
      "/api/v1/query/jobs/" +
      member(call(key, "POST", "/api/v1/query", R"({"q":"FROM _audit","wait":0})"), "job_id");
  auto answer = call(key, "GET", job);
  while (answer.body.contains(R"("status":"running")")) answer = call(key, "GET", job);
  EXPECT_EQ(answer.status, 200);
  EXPECT_THAT(answer.body, ::testing::HasSubstr(R"("status":"failed")"));
}

TEST_F(BoundKey, IsToldWhenAnotherKeyHasUsedItsBatchId) {
  const auto send = [this](const std::string& key, const char* body) {
    return call(key, "POST", "/api/v1/ingest?index=web&source=a.b", body,
                "Idempotency-Key: batch-1\r\n")
        .status;
  };
  EXPECT_EQ(send(root_, R"({"sent":1})"), 200);
  EXPECT_EQ(send(key_, R"({"sent":2})"), 422);
  EXPECT_EQ(send(key_, R"({"sent":1})"), 200);
  EXPECT_EQ(query_with(root_, "FROM web | search sent=* | table sent").body, "{\"sent\":1}\n");
}

}  // namespace
}  // namespace lynxdb::server
