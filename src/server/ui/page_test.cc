// The page comes to browsers without a key, packed and cached as it should be, and takes nothing
// away from the clients of Elasticsearch.
#include "server/ui/page.h"

#include "server/testing/keys_fixture.h"

namespace lynxdb::server {
namespace {

class WebPage : public testing::KeysTest {
 protected:
  static Response fetch(std::string_view path, std::string_view header = "A",
                        std::string_view value = "") {
    constexpr PageFile kFiles[] = {
        {"index.html", "<p>"}, {"a-1.js", "plain"}, {"a-1.js.gz", "gz"}, {"a-1.js.br", "br"}};
    Request request;
    request.path = path;
    request.headers.add(header, value);
    Response none;
    none.status = 0;
    return page_response(kFiles, request).value_or(none);
  }
};

TEST_F(WebPage, ComesInTheSmallestCodingThatIsAccepted) {
  for (const auto& [accepted, body] : {std::pair("gzip, deflate, br", "br"),
                                       {"gzip", "gz"},
                                       {"br;q=0, GZIP; q=0.5", "gz"},
                                       {"br;q=0.000", "plain"},
                                       {"", "plain"}})
    EXPECT_EQ(fetch("/ui/a-1.js", "Accept-Encoding", accepted).body, body) << accepted;
  EXPECT_EQ(fetch("/ui/a-1.js").headers.get("Vary"), "Accept-Encoding");
  EXPECT_EQ(fetch("/ui/a-1.js.gz").status, 0);
}

TEST_F(WebPage, OnlyItsIndexIsAskedForAgain) {
  EXPECT_EQ(fetch("/ui/a-1.js").headers.get("Cache-Control"),
            "public, max-age=31536000, immutable");
  const Response index = fetch("/ui/");
  EXPECT_EQ(index.headers.get("Cache-Control"), "no-cache");
  EXPECT_TRUE(index.headers.get("Content-Security-Policy").starts_with("default-src 'none'"));
  EXPECT_EQ(fetch("/ui/", "If-None-Match", index.headers.get("ETag")).status, 304);
  EXPECT_EQ(fetch("/ui/", "If-None-Match", "\"other\"").body, "<p>");
}

TEST_F(WebPage, NeedsNoKey) {
  EXPECT_EQ(ask_get("/ui/").status, page_files().empty() ? 404 : 200);
  EXPECT_EQ(ask_get("/ui/app-0.js").status, 404);
}

TEST_F(WebPage, ABuildWithoutItSaysSo) {
  Request request;
  request.path = "/ui/";
  EXPECT_THAT(page_response({}, request).value_or(Response()).body,
              ::testing::HasSubstr("built without"));
}

TEST_F(WebPage, BrowsersAreSentThereBelowAnyPrefix) {
  EXPECT_EQ(ask_get("/?q=a+%26%0A", "Accept: text/html,*/*;q=0.8\r\n").header("Location"),
            "ui/?q=a%20%26%0A");
  EXPECT_EQ(ask_get("/ui").header("Location"), "ui/");
  EXPECT_EQ(fetch("/ui", "X-Forwarded-Prefix", "/logs").headers.get("Location"), "/logs/ui/");
  for (const char* prefix : {"//elsewhere", "/\\elsewhere", "http://elsewhere", "/", "//"})
    EXPECT_EQ(fetch("/ui", "X-Forwarded-Prefix", prefix).headers.get("Location"), "ui/") << prefix;
}

TEST_F(WebPage, ElasticsearchKeepsItsRootAndAnIndexOfThatName) {
  for (const std::string accept :
       {"*/*", "application/json, text/html", "text/html;q=0.5, application/json;q=0.9",
        "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"})
    EXPECT_EQ(member(call(root_, "GET", "/", "", "Accept: " + accept + "\r\n"), "cluster_name"),
              "lynxdb")
        << accept;
  EXPECT_EQ(call(root_, "HEAD", "/ui").status, 200);
  EXPECT_EQ(call(root_, "PUT", "/ui", "{}").status, 200);
  EXPECT_EQ(call(root_, "POST", "/ui/_doc", R"({"a":1})").status, 201);
  EXPECT_EQ(call(root_, "GET", "/ui/_search").status, 200);
}

TEST_F(WebPage, ItsLinkOpensAlsoWhenTheServerListensEverywhere) {
  EXPECT_EQ(page_url("http://0.0.0.0:3100"), "http://localhost:3100/ui/");
  EXPECT_EQ(page_url("https://[::]:1"), "https://localhost:1/ui/");
  EXPECT_EQ(page_url("http://10.0.0.0:1/logs/"), "http://10.0.0.0:1/logs/ui/");
}

}  // namespace
}  // namespace lynxdb::server
