// What all doors over HTTP share.
#include "server/testing/api_fixture.h"

namespace lynxdb::server::testing {
namespace {

using HttpDoorTest = ApiTest;

TEST_F(HttpDoorTest, PathsAreAlsoAnsweredBelowThePrefix) {
  config_.http.path_prefix = "/some/logs";
  EXPECT_EQ(ask_post("/some/logs/api/v1/ingest", "one\n").status, 200);
  EXPECT_EQ(ask_post("/api/v1/ingest", "two\n").status, 200);
  EXPECT_EQ(ask_post("/some/logsapi/v1/ingest", "three\n").status, 404);
  EXPECT_THAT(ask_get("/some/logs").body, ::testing::HasSubstr("cluster_name"));
  EXPECT_EQ(rows("| stats count"), "{\"count\":2}\n");
}

TEST_F(HttpDoorTest, JsonMayBeginWithAByteOrderMark) {
  const std::string mark = "\xef\xbb\xbf";
  EXPECT_EQ(ask_post("/services/collector", mark + R"({"event":"one"})").status, 200);
  EXPECT_EQ(ask_post("/api/v2/logs", mark + R"([{"message":"two"}])").status, 202);
  EXPECT_THAT(store_.values("_raw"), ::testing::ElementsAre("one", "two"));
}

TEST_F(HttpDoorTest, ASecondAddressServesTheSameRoutes) {
  config_.otlp.http_listen = config::Address{"127.0.0.1", 0};
  const std::vector<std::string> urls = server().urls();
  ASSERT_EQ(urls.size(), 2U);
  RawClient second(static_cast<std::uint16_t>(std::stoi(urls[1].substr(urls[1].rfind(':') + 1))));
  EXPECT_EQ(second.ask(post("/api/v1/ingest", "one\n")).status, 200);
}

}  // namespace
}  // namespace lynxdb::server::testing
