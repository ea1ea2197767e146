// Nobody gets into any route without a key that fits. The routes come from the router, so that a
// new one is tried, too.
#include <re2/re2.h>

#include <set>

#include "server/auth/exposure.h"
#include "server/auth/local_caller.h"
#include "server/http/front.h"
#include "server/testing/keys_fixture.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

class GateTest : public testing::KeysTest {
 protected:
  using Who = std::set<std::string>;

  static bool has(const Route& route, const char* pattern) {
    return RE2::PartialMatch(route.pattern, pattern);
  }
  static bool stores(const Route& route) {
    return route.method != Method::kGet && has(route, "bulk$|/_doc|/_create|/ingest(/raw)?$");
  }
  static bool reads(const Route& route) {
    return has(route,
               "^/api/v1/(query|queries|tail|events|histogram|fields|sources|indexes)|/_search$");
  }

  // Protocols of others. Their own tests have the bodies that they want; here it is who gets in.
  static bool is_door(const Route& route) {
    return has(route,
               "/(collector|hec|firehose)(/|$)|/v[12]/(logs|input|validate|push)$|^/upload$");
  }
  static bool is_ruler(const Route& route) {
    return has(route, "^/(loki/api/v1|api/prom)/rules|^/prometheus/");
  }
  static bool is_window(const Route& route) {
    if (route.pattern == "/mcp") return true;
    if (has(route, "^/loki/")) return !has(route, "/push$|/rules");
    return has(route, "/_(m?search|count|field_caps|query)$") ||
           (route.method == Method::kGet && has(route, "/_mapping$|/_resolve/"));
  }

  // Who gets in beside root, as the guide says; not by what the route says of itself.
  static Who allowed(const Route& route) {
    if (route.pattern == "/mcp" && route.method == Method::kGet)
      return {"ingest", "query", "admin", "full", "bound"};
    if (has(route, "^(/api/v1)?/health$|^/health/|^/ready$|/openapi.yaml$|/auth/sign-in$") ||
        route.method == Method::kOptions || (is_door(route) && has(route, "/health")) ||
        (has(route, "/auth/session$") && route.method == Method::kPost))
      return {"none", "wrong", "revoked", "expired", "ingest", "query", "admin", "full", "bound"};
    if (has(route, "^/api/v1/auth/(keys|rotate-root|mode|tokens)")) return {};
    if (has(route, "^/api/v1/(snapshots|segments|restore)/")) return {"admin", "full"};
    if (is_ruler(route))
      return route.method == Method::kGet ? Who{"query", "admin", "full", "bound"}
                                          : Who{"admin", "full", "bound"};
    if (has(route, "^/api/v1/receivers$")) return {"query", "admin", "full", "bound"};
    if (has(route, "^/api/v1/(receivers|silences)|/trigger$") && route.method != Method::kGet)
      return {"admin", "full", "bound"};
    if (has(route, "^/api/v1/(alerts|silences)")) return {"query", "admin", "full", "bound"};
    if (is_door(route)) return {"ingest", "admin", "full", "bound"};
    if (has(route, "^/api/v1/dashboards")) return {"query", "admin", "full", "bound"};
    if (has(route, "^/api/v1/lookups"))
      return route.method == Method::kGet ? Who{"query", "admin", "full", "bound"}
                                          : Who{"admin", "full", "bound"};
    if (has(route, "^/api/v1/views"))
      return route.method == Method::kGet ? Who{"query", "admin", "full", "bound"}
                                          : Who{"admin", "full"};
    if (has(route, "^/api/v1/cache$")) return {"admin", "full"};
    if (has(route, "^/api/v1/(usage|pipelines)$")) return {"query", "admin", "full"};
    if (has(route, "^/api/v1/pipelines/test$")) return {"admin", "full"};
    if (has(route, "/definitions")) return {"query", "admin", "full", "bound"};  // Then by kind.
    if (has(route, "^/api/v1/(indexes|retention)/")) return {"admin", "full"};
    if (has(route, "^/api/v1/deletes")) return {"admin", "full"};
    if (stores(route)) return {"ingest", "admin", "full"};
    if (reads(route) || is_window(route)) return {"query", "admin", "full", "bound"};
    if (has(route,
            "^/metrics|^/api/v1/(stats|status|cache/stats|cluster/(status|partitions|rates))$"))
      return {"query", "admin", "full"};
    if (has(route, "^/api/v1/(cluster|auth/(refused|sessions|people))")) return {"admin", "full"};
    EXPECT_TRUE(route.vague ||
                has(route, "/(auth/status|auth/explain|auth/session|language|shippers)$"))
        << "who may use " << route.pattern << "?";
    if (route.method == Method::kPut || route.method == Method::kPost)
      return {"ingest", "admin", "full", "bound"};
    return {"ingest", "query", "admin", "full", "bound"};
  }

  // A request that would read all indexes, or write to main.
  testing::RawResponse visit(const Route& route, const std::string& token,
                             const std::string& headers = "") {
    std::string target = route.pattern;
    RE2::GlobalReplace(&target, "\\{\\w+\\}", "word");
    std::string body;
    if (stores(route))
      body = has(route, "bulk$") ? "{\"index\":{\"_index\":\"a\"}}\n{\"a\":1}\n" : "{\"a\":1}";
    if (reads(route) && route.method == Method::kPost) body = R"({"q":"FROM *"})";
    if (has(route, "/query/batch$")) body = R"({"queries":[{"q":"FROM *"}]})";
    if (has(route, "/queries$")) body = R"({"q":"a","name":")" + make_request_id() + "\"}";
    if (has(route, "/definitions$")) body = R"({"files":{}})";
    if (route.method == Method::kGet && has(route, "/(query|query/explain|histogram)$"))
      target += "?q=FROM+*";
    if (has(route, "^/loki/") && is_window(route))
      target += "?query=%7Bindex!%3D%22%22%7D&start=0&end=9000000000";  // {index!=""}
    else if (has(route, "/tail$"))
      target += "?q=FROM+*|head+0";
    return call(token, to_string(route.method), target, body, headers);
  }

  std::size_t events_of_clients() const {
    return static_cast<std::size_t>(std::ranges::count(store_.values("_index"), "main"));
  }
  int status_with(const std::string& headers) { return ask_get("/api/v1/indexes", headers).status; }
};

TEST_F(GateTest, EveryRouteWantsAKeyThatFits) {
  config_.auth.public_metrics = false;
  reload();
  ASSERT_EQ(
      call(root_, "POST", "/api/v1/ingest?index=private&source=private", R"({"word":"private"})")
          .status,
      200);
  std::map<std::string, std::string> tokens = {
      {"none", ""},
      {"wrong", auth::make_token()},
      {"revoked", make_key("revoked")},
      {"expired", make_key("expired", R"("expires_in":"1s")")},
      {"bound", make_key("bound", R"("indexes":["other"])")}};
  for (const std::string scope : {"ingest", "query", "admin", "full"})
    tokens[scope] = make_key(scope, "\"scope\":" + json(scope));
  ASSERT_EQ(revoke(tokens["revoked"]).status, 204);
  clock_.advance(std::chrono::seconds(1));
  const Who invalid = {"none", "wrong", "revoked", "expired"};

  std::size_t that_show_events = 0;
  ASSERT_GT(server().router().routes().size(), 150U);
  for (const Route* route : server().router().routes()) {
    const Who may = allowed(*route);
    for (const auto& [who, token] : tokens) {
      const std::size_t before = events_of_clients();
      const testing::RawResponse response = visit(*route, token);
      SCOPED_TRACE(who + " " + std::string(to_string(route->method)) + " " + route->pattern + " " +
                   response.body);
      EXPECT_FALSE(auth::holds_token(response.head + response.body));
      EXPECT_EQ(response.header("Set-Cookie"), "");
      const bool shows = response.body.find("private") != std::string::npos;
      that_show_events += shows && who == "query" ? 1 : 0;
      EXPECT_FALSE(shows && (who == "bound" || who == "ingest" || invalid.contains(who)));
      if (who == "bound") EXPECT_EQ(events_of_clients(), before);
      if (may.contains(who) && has(*route, "/(definitions|indexes|retention)/")) {
        EXPECT_EQ(response.status, 404);
        continue;
      }
      if (may.contains(who) &&
          has(*route, "^/api/v1/(deletes|lookups|views|pipelines/test)|/_ingest/pipeline/")) {
        EXPECT_THAT(response.status, ::testing::AnyOf(200, 400, 404));
        continue;
      }
      // Their own tests have the rules and bodies that they want.
      if (may.contains(who) &&
          (is_ruler(*route) ||
           has(*route, "^/api/v1/(alerts|silences|receivers|dashboards)|/_ingest/"))) {
        EXPECT_THAT(response.status, ::testing::AnyOf(200, 400, 404));
        continue;
      }
      if (may.contains(who) && (is_door(*route) || is_window(*route))) {
        EXPECT_TRUE(response.status < 500 && response.status != 401 &&
                    (response.status != 403 || who == "bound"));
        continue;
      }
      if (may.contains(who)) {
        EXPECT_THAT(
            response.status,
            ::testing::AnyOf(
                200, 201,
                has(*route, "/(events|jobs|running|queries)/|/auth/(session|sign-in|people)")
                    ? 404
                    : 409));
        continue;
      }
      // Splunk and Datadog answer a bad key with 403.
      const bool says_403 = who != "none" && has(*route, "/(collector|hec|v2/logs|input|validate)");
      EXPECT_EQ(response.status, invalid.contains(who) && !says_403 ? 401 : 403);
      EXPECT_EQ(events_of_clients(), before);
    }
  }
  EXPECT_GE(that_show_events, 7U);
  restart();
  for (const std::string& line : store_.values("_raw"))
    EXPECT_FALSE(auth::holds_token(line)) << line;
}

TEST_F(GateTest, ObservingAnswersEveryoneButKeepsKeysAndAuditLogClosed) {
  lower_mode(auth::Mode::kObserve);
  for (const Route* route : server().router().routes())
    EXPECT_EQ(visit(*route, "").status == 401,
              has(*route, "/auth/(keys|rotate-root|mode|refused|sessions|people)") ||
                  has(*route, "^/api/v1/(snapshots|segments|restore)/"))
        << route->pattern;
  EXPECT_EQ(query_with("", "FROM _audit").status, 403);
  EXPECT_EQ(call(make_key("a"), "GET", "/api/v1/auth/keys").status, 403);
}

TEST_F(GateTest, MetricsArePublicUnlessConfiguredOtherwise) {
  EXPECT_EQ(ask_get("/api/v1/stats", "Accept: text/plain\r\n").status, 401);
  EXPECT_THAT(ask_get("/metrics").body, ::testing::HasSubstr("lynxdb_auth_refused_total 1\n"));
}

TEST_F(GateTest, AKeyInTheAddressIsNeitherAcceptedNorRepeated) {
  EXPECT_EQ(ask_get("/api/v1/indexes?token=" + root_).status, 401);
  for (const std::string& target :
       {"/api/v1/" + root_, "/api/v1/indexes?" + root_, "/api/v1/query?q=|" + root_}) {
    const testing::RawResponse response =
        ask_get(target, bearer(root_) + "X-Request-ID: " + root_ + "\r\n");
    EXPECT_GE(response.status, 400);
    EXPECT_FALSE(auth::holds_token(response.head + response.body)) << response.body;
  }
}

TEST_F(GateTest, RefusesBeforeTheBodyIsReadAndAsItsClientsExpect) {
  const auto refusal = ask("POST /_bulk HTTP/1.1\r\nHost: test\r\nContent-Length: 1000000\r\n\r\n");
  EXPECT_EQ(member(refusal, "type"), "security_exception");
  EXPECT_EQ(refusal.header("X-Elastic-Product"), "Elasticsearch");
  EXPECT_THAT(refusal.header("WWW-Authenticate"), ::testing::StartsWith("Basic"));
}

TEST_F(GateTest, APageElsewhereCannotUseAKey) {
  config_.http.cors_origins = {"*", "http://friend"};
  restart();
  EXPECT_EQ(status_with("Cookie: token=" + root_ + "\r\n"), 401);
  EXPECT_THAT(ask_get("/", "User-Agent: Mozilla/5.0\r\n").header("WWW-Authenticate"),
              ::testing::StartsWith("Bearer"));
  for (const std::string from :
       {"Origin: http://elsewhere", "Origin: http://localhost:81", "Origin: null", "Origin: *",
        "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site"})
    EXPECT_EQ(status_with(bearer(root_) + from + "\r\n"), 403) << from;
  for (const std::string from :
       {"Origin: http://localhost", "Origin: http://friend", "Sec-Fetch-Site: same-origin"})
    EXPECT_EQ(status_with(bearer(root_) + from + "\r\n"), 200) << from;
  EXPECT_EQ(status_with("Authorization: Basic dTpw\r\nOrigin: http://friend\r\n"), 403);
}

TEST_F(GateTest, WithoutEnforcedKeysAnotherOriginCanOnlyCheckHealth) {
  const std::string page = "Origin: http://elsewhere\r\n";
  for (const auth::Mode mode : {auth::Mode::kObserve, auth::Mode::kOff}) {
    lower_mode(mode);
    for (const Route* route : server().router().routes())
      if (route->needs == auth::Permission::kIngest)
        EXPECT_THAT(visit(*route, "", page).status, ::testing::AnyOf(400, 403)) << route->pattern;
    EXPECT_EQ(events_of_clients(), 0U);
    EXPECT_EQ(ask_get("/health", page).status, 200);
    EXPECT_EQ(status_with(page), 403);
    for (const char* path : {"/api/v1/deletes", "/api/v1/views", "/loki/api/v1/rules/a"})
      for (const std::string from :
           {"Origin: http://elsewhere", "Origin: null", "Origin: http://localhost:81",
            "Origin: http://localhost.elsewhere:81\r\nX-Real-IP: 127.0.0.1",
            "Origin: http://localhost:81\r\nX-Real-IP: 127.0.0.1\r\nSec-Fetch-Site: same-site",
            "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate"})
        EXPECT_THAT(call("", "POST", path, "{}", from + "\r\n").body,
                    ::testing::HasSubstr("another origin"))
            << path << " " << from;
  }
}

TEST_F(GateTest, WithoutKeysOwnPagesLinksAndConfiguredOriginsGetIn) {
  lower_mode(auth::Mode::kOff);
  for (const char* origin : {"http://friend", "*"}) {
    config_.http.cors_origins = {origin};
    restart();
    for (const std::string from :
         {"User-Agent: curl", "Origin: http://localhost", "Origin: http://friend",
          "Origin: http://localhost:8080\r\nX-Real-IP: 127.0.0.1",
          "Origin: http://proxy\r\nX-Requested-With: lynxdb-ui",
          "Origin: https://proxy\r\nSec-Fetch-Site: same-origin",
          "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate"})
      EXPECT_EQ(status_with(from + "\r\n"), 200) << from;
  }
}

TEST_F(GateTest, AllowedHostsRefuseOtherNames) {
  const auto status_at = [&](const std::string& host) {
    return ask("GET /api/v1/indexes HTTP/1.1\r\nHost: " + host + "\r\n" + bearer(root_) + "\r\n")
        .status;
  };
  config_.http.allowed_hosts = {"logs.example", "node:3100"};
  for (const bool has_keys : {true, false}) {
    if (!has_keys) lower_mode(auth::Mode::kOff);
    restart();
    for (const char* host :
         {"logs.example", "LOGS.example.:80", "node", "localhost:1", "127.0.0.1:1", "[::1]:1"})
      EXPECT_EQ(status_at(host), 200) << host;
    for (const char* host :
         {"test", "logs.example.test", "a.logs.example", "127.0.0.1.test", "a$b"})
      EXPECT_EQ(status_at(host), 403) << host;
    EXPECT_EQ(ask_get("/health").status, 200);
    EXPECT_EQ(call(root_, "POST", "/api/v1/ingest", R"({"n":1})").status, 200);
  }
}

TEST_F(GateTest, WithoutKeysALoopbackServerKnowsOnlyItsOwnNames) {
  const auto status_of = [&](const std::string& line, const std::string& headers = "") {
    return ask(line + " HTTP/1.1\r\nHost: page.example\r\nContent-Length: 2\r\n" + headers +
               "\r\n{}")
        .status;
  };
  EXPECT_EQ(status_of("GET /api/v1/indexes", bearer(root_)), 200);
  lower_mode(auth::Mode::kOff);
  for (const char* line : {"GET /api/v1/indexes", "GET /metrics", "GET /_cat/indices", "POST /mcp"})
    EXPECT_EQ(status_of(line), 403) << line;
  for (const char* line : {"GET /health", "GET /_license", "POST /api/v1/ingest"})
    EXPECT_EQ(status_of(line), 200) << line;
  EXPECT_EQ(status_of("POST /api/v1/ingest", "Origin: http://page.example\r\n"), 403);
}

TEST_F(GateTest, WithoutKeysRemoteCallersGetOnlyIntoRoutesThatRemoveNothing) {
  // As the guide says; not by what the route says of itself.
  const auto is_open = [](const Route& route) {
    if (route.method == Method::kGet || route.method == Method::kHead) return true;
    if (has(route, "/share$|/adopt$|/versions$")) return false;
    if (has(route,
            "^/api/v1/(query|queries|dashboards|definitions|silences|snapshots|cache)|"
            "^/api/v1/auth/"))
      return true;
    if (route.method == Method::kDelete) return false;
    return stores(route) || is_door(route) || is_window(route) || is_ruler(route) ||
           (route.vague && !has(route, "delete|update|reindex")) ||
           has(route, "/(test|verify|flush|drain|rebalance|views)$|^/api/v1/lookups/");
  };
  const auto is_refused = [&](const Route& route, const std::string& headers) {
    return visit(route, "", headers).body.find("needs a local caller") != std::string::npos;
  };
  const std::string forwarded = "X-Real-IP: 127.0.0.1\r\n";
  lower_mode(auth::Mode::kOff);
  for (const Route* route : server().router().routes()) {
    SCOPED_TRACE(std::string(to_string(route->method)) + " " + route->pattern);
    EXPECT_EQ(is_refused(*route, forwarded), !is_open(*route));
    if (!is_open(*route)) EXPECT_FALSE(is_refused(*route, ""));
  }
  config_.auth.is_waived = true;
  reload();
  for (const Route* route : server().router().routes())
    if (!is_open(*route)) EXPECT_FALSE(is_refused(*route, forwarded)) << route->pattern;
}

TEST_F(GateTest, WhileKeysAreObservedARemoteRemovalNeedsAKeyThatAllowsIt) {
  const std::string reader = make_key("reader", R"("scope":"query")");
  lower_mode(auth::Mode::kObserve);
  for (const std::string& key : {std::string(), reader, root_}) {
    const auto is_refused = [&](const char* method, const char* path, const char* body) {
      return call(key, method, path, body, "Forwarded: for=a\r\n").status == 403;
    };
    EXPECT_EQ(is_refused("POST", "/api/v1/deletes", "{}"), key != root_);
    EXPECT_EQ(is_refused("PUT", "/api/v1/definitions/role/a", "role: a\ncan: [ingest]\n"),
              key != root_);
  }
}

TEST(LocalCaller, HasALoopbackPeerAPlainHostAndNoProxy) {
  const auto is_local = [](const char* peer, const char* host, const char* header = "Accept") {
    Request request;
    request.peer = peer;
    request.headers.add("Host", host);
    request.headers.add(header, "");
    return is_local_caller(request);
  };
  for (const char* peer : {"127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1"})
    for (const char* host : {"localhost", "LocalHost:3100", "10.0.0.7:80", "[::1]:3100"})
      EXPECT_TRUE(is_local(peer, host)) << peer << " " << host;
  for (const char* peer : {"", "10.0.0.7", "128.0.0.1", "::2", "7f00::1"})
    EXPECT_FALSE(is_local(peer, "localhost")) << peer;
  for (const char* host : {"", "node-1", "localhost.example", "127.0.0.1.example"})
    EXPECT_FALSE(is_local("127.0.0.1", host)) << host;
  for (const char* header : {"x-real-ip", "X-Forwarded-For", "X-Forwarded-Proto", "Forwarded",
                             "Via", "CF-Connecting-IP", "True-Client-IP"})
    EXPECT_FALSE(is_local("127.0.0.1", "localhost", header)) << header;
}

TEST(Exposure, IsToldForEachOpenWayIn) {
  config::ServerConfig config;
  const auto warnings = [&](const std::string& url) {
    return exposure_warnings(config, {&url, 1}).size();
  };
  for (const char* url : {"http://127.0.0.2:1", "https://[::1]:1", "localhost:1"})
    EXPECT_EQ(warnings(url), 0U) << url;
  for (const char* url : {"http://0.0.0.0:1", "http://[::]:1", ":1", "logs.example:1"})
    EXPECT_EQ(warnings(url), 1U) << url;
  config.auth.enabled = true;
  EXPECT_EQ(warnings(":1"), 0U);
  config.auth.mode = config::AuthMode::kObserve;
  EXPECT_EQ(warnings(":1"), 1U);
  config.cluster.enabled = true;
  EXPECT_EQ(warnings(":1"), 1U);
  config.cluster.auto_tls = false;
  EXPECT_EQ(warnings(":1"), 2U);
  config.cluster.tls.enabled = true;
  EXPECT_EQ(warnings(":1"), 1U);
}

}  // namespace
}  // namespace lynxdb::server
