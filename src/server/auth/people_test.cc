// Only a trusted peer can name a person; sessions end; a provider that is away harms nobody else.
#include "server/testing/keys_fixture.h"
#include "services/auth/keyring.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

class PeopleTest : public testing::KeysTest {
 protected:
  PeopleTest() {
    sign_in_.proxy = {"Remote-User", "Remote-Groups", {*base::parse_ip_network("127.0.0.1")}};
    sign_in_.groups = {"ops=admin", "shop=query:web"};
    reload();
  }

  int status_of(const std::string& headers) { return ask_get("/api/v1/indexes", headers).status; }
  auth::IssuedKey session_of(const std::string& name, metadata::KeyScope scope) {
    sign_in_.oidc.issuer = "http://127.0.0.1:" + std::to_string(server().port());  // Answers 404.
    reload();
    return auth::Keyring(*metadata_, clock_)
        .open_session({.name = name, .scope = scope}, std::chrono::hours(1), sign_in_.oidc.issuer)
        .value();
  }
  std::string audit(const std::string& filter) {
    restart();
    return query_with(root_, "FROM _audit | where " + filter + " | table action, person").body;
  }
  static auto has(const char* text) { return ::testing::HasSubstr(text); }

  config::SignInConfig& sign_in_ = config_.auth.sign_in;
  const std::string ana_ = "Remote-User: ana\r\nRemote-Groups: guests, shop\r\n";
  const std::string bo_ = "Remote-User: bo\r\nRemote-Groups: ops\r\n";
};

TEST_F(PeopleTest, AProxyNamesAPersonWhoHasTheRightsOfTheirGroups) {
  EXPECT_EQ(member(ask_get("/api/v1/auth/status", ana_), "person"), "ana");
  EXPECT_EQ(ask_get("/api/v1/query?q=FROM+web", ana_).status, 200);
  EXPECT_THAT(ask_get("/api/v1/query?q=FROM+main", ana_).body, has("account 'ana' may not read"));
  EXPECT_EQ(ingest("a", ana_).status, 403);
  EXPECT_EQ(ask_post("/api/v1/queries", R"({"name":"n","q":"a"})", bo_).status, 201);
  EXPECT_EQ(ask_get("/api/v1/auth/keys", bo_).status, 403);
  const testing::RawResponse stranger = ask_get("/api/v1/indexes", "Remote-User: root\r\n");
  EXPECT_EQ(stranger.status, 403);
  EXPECT_THAT(stranger.body, has("'root' is in no group"));
  EXPECT_THAT(audit(R"(route="POST /api/v1/queries")"), has(R"("person":"bo")"));
}

TEST_F(PeopleTest, TheHeaderCountsOnlyFromATrustedPeerAndOnlyOnce) {
  EXPECT_EQ(status_of(bo_ + "Remote-User: ana\r\n"), 403);
  EXPECT_EQ(status_of(ana_ + "remote-groups: ops\r\n"), 403);
  EXPECT_EQ(status_of("Remote_User: bo\r\nRemote-Groups: ops\r\n"), 401);
  EXPECT_EQ(status_of("Remote-User:\r\nRemote-Groups: ops\r\n"), 401);
  config_.http.trusted_proxies = sign_in_.proxy.networks;
  sign_in_.proxy.networks = {*base::parse_ip_network("10.0.0.7")};
  restart();
  EXPECT_EQ(status_of(bo_), 401);
  EXPECT_EQ(status_of(bo_ + "X-Forwarded-For: 10.0.0.7\r\n"), 401);
}

TEST_F(PeopleTest, AKeyComesBeforeTheHeaderButThePasswordOfTheProxyDoesNot) {
  EXPECT_EQ(status_of(bo_ + "Authorization: Basic Ym86cHc=\r\n"), 200);
  EXPECT_EQ(status_of(bo_ + bearer(make_key("ship", R"("scope":"ingest")"))), 403);
}

TEST_F(PeopleTest, NoOtherPageCanUseWhatTheProxyAdds) {
  config_.http.cors_origins = {"https://friend.example"};
  restart();
  EXPECT_EQ(status_of(bo_ + "Sec-Fetch-Site: same-origin\r\n"), 200);
  EXPECT_EQ(status_of(bo_ + "Sec-Fetch-Site: same-site\r\n"), 403);
  EXPECT_EQ(status_of(bo_ + "Origin: https://friend.example\r\n"), 403);
}

TEST_F(PeopleTest, ASessionEndsBySignOutByAnAdminOrByTime) {
  const auto ana = session_of("ana", metadata::KeyScope::kQuery);
  const auto cy = session_of("cy", metadata::KeyScope::kQuery);
  const auto admin = session_of("bo", metadata::KeyScope::kAdmin);
  EXPECT_THAT(call(root_, "GET", "/api/v1/auth/keys?all=true").body, ::testing::Not(has("ses_")));
  EXPECT_THAT(call(admin.token, "GET", "/api/v1/auth/sessions").body, has(R"("name":"ana")"));
  EXPECT_EQ(call(ana.token, "DELETE", "/api/v1/auth/session").status, 204);
  EXPECT_EQ(call(admin.token, "DELETE", "/api/v1/auth/sessions/" + cy.key.id).status, 204);
  for (const std::string& token : {ana.token, cy.token}) EXPECT_EQ(status_of(bearer(token)), 401);
  EXPECT_EQ(audit(R"(action="sign-out")"), "{\"action\":\"sign-out\",\"person\":\"ana\"}\n");
  EXPECT_EQ(status_of(bearer(admin.token)), 200);
  clock_.advance(std::chrono::hours(1));
  EXPECT_THAT(call(admin.token, "GET", "/api/v1/indexes").body, has("the session has ended"));
  EXPECT_THAT(call(root_, "GET", "/api/v1/auth/sessions").body, has(R"("sessions":[])"));
}

TEST_F(PeopleTest, SessionsAndTokensEndWithTheSettingsForSigningIn) {
  const std::string token =
      member(ask_post("/api/v1/auth/tokens", R"({"description":"d"})", bo_), "token");
  const std::string session = session_of("ana", metadata::KeyScope::kQuery).token;
  const auto statuses = [&] {
    reload();
    return std::vector{status_of(bearer(session)), status_of(bearer(token)),
                       status_of(bearer(root_))};
  };
  EXPECT_THAT(statuses(), ::testing::ElementsAre(200, 200, 200));
  sign_in_.oidc = {};
  EXPECT_THAT(statuses(), ::testing::ElementsAre(401, 200, 200));
  sign_in_.proxy = {};
  EXPECT_THAT(statuses(), ::testing::ElementsAre(401, 401, 200));
}

TEST_F(PeopleTest, SessionsAndTokensHoldOnlyWithTheirOwnProviderOrProxy) {
  const auto token_by = [&](const std::string& headers) {
    return member(ask_post("/api/v1/auth/tokens", R"({"description":"d"})", headers), "token");
  };
  sign_in_.groups.emplace_back("user:ana=query");
  const std::string session = session_of("ana", metadata::KeyScope::kQuery).token;
  const std::string by_session = token_by(bearer(session));
  const std::string by_proxy = token_by(bo_);
  const auto statuses = [&] {
    reload();
    return std::vector{status_of(bearer(session)), status_of(bearer(by_session)),
                       status_of(bearer(by_proxy))};
  };
  EXPECT_THAT(statuses(), ::testing::ElementsAre(200, 200, 200));
  const auto proxy = std::exchange(sign_in_.proxy, {});
  EXPECT_THAT(statuses(), ::testing::ElementsAre(200, 200, 401));
  sign_in_.proxy = proxy;
  sign_in_.oidc.issuer += "/another";
  EXPECT_THAT(statuses(), ::testing::ElementsAre(401, 401, 200));
  sign_in_.oidc = {};
  EXPECT_THAT(statuses(), ::testing::ElementsAre(401, 401, 200));
}

TEST_F(PeopleTest, ASessionWithoutAProviderInItsIdWorksButMakesNoToken) {
  metadata::ApiKey old = session_of("ana", metadata::KeyScope::kQuery).key;
  const std::string token = "lxk_" + std::string(48, '1');
  old.id = "ses_3f9a1c07be52";
  old.hash = auth::token_hash(token);
  ASSERT_TRUE(metadata_->propose(metadata::CreateKey{.key = old}));
  EXPECT_EQ(status_of(bearer(token)), 200);
  EXPECT_THAT(call(token, "POST", "/api/v1/auth/tokens", R"({"description":"d"})").body,
              has("from before the upgrade"));
}

TEST_F(PeopleTest, SigningAPersonOutPausesTheirRulesEvenWithoutASession) {
  const std::string group = R"({"alerts":"g","rules":[{"alert":"A","expr":"x"}]})";
  const std::string path = "/api/v1/definitions/alerts/g";
  const auto bo = session_of("bo", metadata::KeyScope::kAdmin);
  ASSERT_EQ(call(bo.token, "PUT", path, group).status, 200);
  ASSERT_EQ(call(bo.token, "DELETE", "/api/v1/auth/session").status, 204);
  EXPECT_THAT(call(root_, "GET", path).body, ::testing::Not(has("paused")));
  EXPECT_THAT(call(root_, "DELETE", "/api/v1/auth/people/bo").body, has("paused alerts 'g'"));
  EXPECT_THAT(call(root_, "GET", path).body, has(R"("paused":true)"));
  EXPECT_EQ(call(root_, "DELETE", "/api/v1/auth/people/cy").status, 404);
}

TEST_F(PeopleTest, AProviderThatHangsHoldsUpNeitherKeysNorTheStop) {
  const int silent = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(silent, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::listen(silent, 16), 0);
  ASSERT_EQ(::getsockname(silent, reinterpret_cast<sockaddr*>(&address), &size), 0);
  sign_in_.oidc.issuer = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  reload();
  testing::RawClient waiting(server().port());
  ASSERT_TRUE(waiting.send(testing::post("/api/v1/auth/sign-in", "", "")));
  EXPECT_EQ(status_of(bearer(make_key("new"))), 200);
  EXPECT_EQ(ask_post("/api/v1/auth/session", "{}", "Sec-Fetch-Site: cross-site\r\n").status, 403);
  server_.reset();
  ::close(silent);
  const testing::RawResponse refused = ask_post("/api/v1/auth/sign-in", "");
  EXPECT_EQ(refused.status, 502);
  EXPECT_THAT(refused.body, has("the call to the provider failed"));
}

}  // namespace
}  // namespace lynxdb::server
