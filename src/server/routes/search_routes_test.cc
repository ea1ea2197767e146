// Searches are saved under names, changed and run; a bound key learns nothing of those of others.
#include "server/testing/keys_fixture.h"

namespace lynxdb::server {
namespace {

class SearchRoutes : public testing::KeysTest {
 protected:
  testing::RawResponse save(const std::string& key, const std::string& name, const std::string& q,
                            const std::string& more = "") {
    return call(key, "POST", "/api/v1/queries",
                "{\"name\":" + json(name) + ",\"q\":" + json(q) + more + "}");
  }
  testing::RawResponse at(const std::string& key, std::string_view method, const std::string& path,
                          std::string_view body = "") {
    return call(key, method, "/api/v1/queries" + path, body);
  }
};

TEST_F(SearchRoutes, ASearchIsSavedReplacedAndDeleted) {
  const std::string key = make_key("ana", R"("scope":"query")");
  const auto made = save(key, "5xx / web", "status>=500", R"(,"from":"-1h","view":"c=a")");
  ASSERT_EQ(made.status, 201) << made.body;
  const std::string id = member(made, "id");
  EXPECT_EQ(at(key, "GET", "/5xx%20%2F%20web").body, made.body);
  EXPECT_EQ(save(key, "5xx / web", "other").status, 409);
  clock_.advance(std::chrono::seconds(1));
  EXPECT_EQ(at(key, "PUT", "/" + id, R"({"q":"status=500","to":1700000000})").status, 200);
  const auto list = at(key, "GET", "");
  EXPECT_THAT(list.body,
              ::testing::HasSubstr(
                  R"("name":"5xx / web","q":"status=500","from":"","to":"1700000000","view":"")"));
  EXPECT_EQ(member(list, "created_at"), member(made, "created_at"));
  EXPECT_NE(member(list, "updated_at"), member(made, "updated_at"));
  save(key, "second", "a");
  EXPECT_EQ(at(key, "PUT", "/" + id, R"({"name":"second","q":"a"})").status, 409);
  EXPECT_EQ(at(key, "DELETE", "/" + id).status, 204);
  EXPECT_EQ(at(key, "DELETE", "/" + id).status, 404);
}

TEST_F(SearchRoutes, WhatCannotBeASearchIsRefused) {
  const auto unparsed = save(root_, "a", "| staats count");
  EXPECT_EQ(unparsed.status, 422);
  EXPECT_EQ(member(unparsed, "suggestion"), "stats");
  for (const std::string& name : {std::string(), std::string(".."), std::string("sq_1"),
                                  std::string("a\nb"), std::string(129, 'a')})
    EXPECT_EQ(save(root_, name, "a").status, 400) << name;
  for (const std::string& more :
       {std::string(R"(,"from":"soon")"), std::string(R"(,"view":{})"),
        std::string(R"(,"form":"-1h")"), ",\"view\":" + json(std::string(4097, 'v'))})
    EXPECT_EQ(save(root_, "a", "a", more).status, 400) << more;
  EXPECT_EQ(save(root_, "a", " ").status, 400);
  EXPECT_EQ(member(at(root_, "POST", "", "{"), "code"), "INVALID_JSON");
  EXPECT_EQ(at(root_, "GET", "").body, "{\"data\":{\"queries\":[]}}\n");
}

TEST_F(SearchRoutes, ASearchRunsInItsOwnRangeUnlessAnotherIsGiven) {
  call(root_, "POST", "/api/v1/ingest", R"({"a":1})");
  save(root_, "n", "| stats count", R"(,"to":"-1h")");
  EXPECT_THAT(at(root_, "POST", "/n/run").body, ::testing::HasSubstr(R"("rows":[[0]])"));
  EXPECT_EQ(at(root_, "POST", "/n/run", R"({"from":"-1h","format":"ndjson"})").body,
            "{\"count\":1}\n");
  EXPECT_EQ(at(root_, "POST", "/n/run", R"({"q":"other"})").status, 400);
}

TEST_F(SearchRoutes, BoundKeysShareSearchesOnlyWithThoseBoundAlike) {
  const std::string web = make_key("web", R"("indexes":["web","www"])");
  const std::string alike = make_key("alike", R"("indexes":["www","web"])");
  const std::string other = make_key("other", R"("sources":["web","www"])");
  const std::string id = member(save(root_, "n", "secret"), "id");
  const auto own = save(web, "n", "FROM main");
  ASSERT_EQ(own.status, 201);
  EXPECT_EQ(member(at(alike, "GET", "/n"), "q"), "FROM main");
  EXPECT_EQ(at(web, "POST", "/n/run").status, 403);
  EXPECT_EQ(at(other, "GET", "").body, "{\"data\":{\"queries\":[]}}\n");
  for (const char* method : {"GET", "PUT", "DELETE"})
    EXPECT_EQ(at(web, method, "/" + id, R"({"q":"a"})").status, 404) << method;
  EXPECT_EQ(member(at(root_, "GET", "/n"), "q"), "secret");
  EXPECT_THAT(at(root_, "GET", "").body,
              ::testing::HasSubstr(R"("bound_to":{"indexes":["web","www"],"sources":[]})"));
  EXPECT_EQ(at(root_, "DELETE", "/" + member(own, "id")).status, 204);
}

}  // namespace
}  // namespace lynxdb::server
