// Keys are made, shown once, and revoked; the audit log says who did what.
#include "server/testing/keys_fixture.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

class AuthRoutes : public testing::KeysTest {};

TEST_F(AuthRoutes, AKeyIsShownOnceAndStoredAsAHash) {
  const std::string key = make_key("shop", R"("expires_at":"2026-02-01")");
  const testing::RawResponse list = call(root_, "GET", "/api/v1/auth/keys");
  EXPECT_EQ(member(list, "expires_at"), "2026-02-01T00:00:00Z");
  std::string stored;
  encode(*metadata_->state(), stored);
  EXPECT_THAT(stored, ::testing::HasSubstr(auth::token_hash(key)));
  EXPECT_THAT(stored + list.body, ::testing::Not(::testing::HasSubstr(key.substr(10))));
  root_.clear();
  restart();
  EXPECT_EQ(root_, "");
}

TEST_F(AuthRoutes, WhatCannotBeAKeyIsRefused) {
  for (const std::string more :
       {R"("scope":"read")", R"("index":["a"])", R"("indexes":"a")", R"("indexes":[""])",
        R"("indexes":["a b"])", R"("sources":[1])", R"("expires_in":"soon")",
        R"("expires_in":"0s")", R"("expires_at":"1970-01-01")", R"("root":true,"indexes":["a"])",
        R"("root":true,"expires_in":"1d")", R"("description":"a\nb")"})
    EXPECT_EQ(call(root_, "POST", "/api/v1/auth/keys",
                   R"({"name":"a",)" +
                       (more.starts_with("\"scope") ? "" : std::string(R"("scope":"full",)")) +
                       more + "}")
                  .status,
              400)
        << more;
  EXPECT_EQ(call(root_, "POST", "/api/v1/auth/keys", "{}").status, 400);
  EXPECT_EQ(metadata_->state()->keys.size(), 1U);
}

TEST_F(AuthRoutes, AKeyNeedsAScopeOrARole) {
  for (const char* body : {R"({"name":"a"})", R"({"name":"a","scope":null,"indexes":["web"]})"})
    EXPECT_EQ(member(call(root_, "POST", "/api/v1/auth/keys", body), "message"),
              "a key needs a scope or a role");
  EXPECT_EQ(call(root_, "POST", "/api/v1/auth/keys", R"({"name":"a","root":true})").status, 201);
}

TEST_F(AuthRoutes, OnlyTheCommandOfARootKeyTurnsKeysOff) {
  const auto turn_off = [&](const std::string& key) {
    return call(key, "PUT", "/api/v1/auth/mode", R"({"mode":"off"})").status;
  };
  EXPECT_EQ(turn_off(root_), 409);  // The setting would turn them on again.
  config_.auth.enabled = false;
  config_.auth.is_waived = true;
  restart();
  EXPECT_EQ(query_with("", "*").status, 401);
  EXPECT_THAT(call(root_, "GET", "/api/v1/status").body, ::testing::HasSubstr("lynxdb keys mode"));
  EXPECT_EQ(turn_off(make_key("admin")), 403);
  EXPECT_EQ(call(root_, "PUT", "/api/v1/auth/mode", R"({"mode":"of"})").status, 400);
  EXPECT_EQ(turn_off(root_), 200);
  restart();
  EXPECT_EQ(query_with("", "FROM _audit | search action=mode mode=off | table key").body,
            "{\"key\":\"root\"}\n");
}

TEST_F(AuthRoutes, TheLastRootKeyIsReplacedButNotRevoked) {
  EXPECT_EQ(member(revoke(root_), "code"), "LAST_ROOT_KEY");
  const std::string next = member(call(root_, "POST", "/api/v1/auth/rotate-root"), "token");
  EXPECT_EQ(call(root_, "GET", "/api/v1/auth/keys").status, 401);
  EXPECT_EQ(call(next, "GET", "/api/v1/auth/keys").status, 200);
}

TEST_F(AuthRoutes, AreNotThereWithoutKeys) {
  lower_mode(auth::Mode::kOff);
  EXPECT_EQ(call(root_, "POST", "/api/v1/auth/keys", R"({"name":"a"})").status, 404);
}

TEST_F(AuthRoutes, TheAuditLogHasQueriesKeysAndChangesOfTheCluster) {
  const std::string ana = make_key("ana");
  query_with(ana, "first");
  call(ana, "GET", "/api/v1/query?q=second", R"({"q":"decoy"})");
  call(ana, "DELETE", "/api/v1/cluster/nodes/n3?force=true");
  revoke(ana);
  restart();
  EXPECT_EQ(query_with(root_,
                       "FROM _audit | search key=ana | eval what=query ?? parameters | table "
                       "action, what, status")
                .body,
            R"({"action":"cluster","what":"node=n3 force=true","status":409})"
            "\n"
            R"({"action":"query","what":"second","status":200})"
            "\n"
            R"({"action":"query","what":"first","status":200})"
            "\n");
  EXPECT_THAT(query_with(root_, "FROM _audit | search key=root action=keys | table target").body,
              ::testing::ContainsRegex("revoked key_.* 'ana'.*created key_.* 'ana'"));
}

TEST_F(AuthRoutes, ListWhoWouldHaveBeenRefused) {
  const std::string bound = make_key("bound", R"("indexes":["web"])");
  lower_mode(auth::Mode::kObserve);
  for (const std::string& token : {std::string(), std::string(), bound, root_})
    EXPECT_EQ(call(token, "POST", "/api/v1/ingest", "{\"a\":1}", "User-Agent: beat\r\n").status,
              200);
  restart();
  const std::string list =
      call(root_, "GET", "/api/v1/auth/refused", "", "Accept: application/x-ndjson\r\n").body;
  EXPECT_THAT(list, ::testing::HasSubstr(
                        R"({"client":"127.0.0.1","user_agent":"beat","key":"","wanted":"ingest",)"
                        R"("reason":"the request has no API key","mode":"observe","requests":2,)"));
  EXPECT_THAT(list, ::testing::HasSubstr("the key 'bound' may not write to the index 'main'"));
  EXPECT_EQ(std::ranges::count(list, '\n'), 2);
}

TEST_F(AuthRoutes, AChangeIsConfirmedOnlyOnceItsAuditRecordIsStored) {
  const auto is_stored = [&](const std::string& route) {
    return std::ranges::contains(store_.values("route"), route);
  };
  const std::string key = make_key("brief");
  EXPECT_TRUE(is_stored("POST /api/v1/auth/keys"));
  ASSERT_EQ(call(key, "POST", "/api/v1/queries", R"({"name":"n","q":"a"})").status, 201);
  EXPECT_TRUE(is_stored("POST /api/v1/queries"));
  ASSERT_EQ(revoke(key).status, 204);
  EXPECT_TRUE(is_stored("DELETE /api/v1/auth/keys/{id}"));
}

TEST_F(AuthRoutes, AKeyCanBeRevokedWhileTheStoreRefusesOrHangs) {
  const std::string first = make_key("first");
  const std::string second = make_key("second");
  store_.fail_appends(Error{ErrorCode::kUnavailable, "no leader"});
  EXPECT_EQ(revoke(first).status, 204);
  store_.hold_appends();
  EXPECT_EQ(revoke(second).status, 204);
  store_.fail_appends(std::nullopt);
  store_.release_appends();
  restart();
  EXPECT_EQ(std::ranges::count(store_.values("route"), "DELETE /api/v1/auth/keys/{id}"), 2);
}

}  // namespace
}  // namespace lynxdb::server
