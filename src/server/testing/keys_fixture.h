// A server that wants keys.
#pragma once

#include <string>
#include <string_view>

#include "server/testing/api_fixture.h"

namespace lynxdb::server::testing {

class KeysTest : public ApiTest {
 protected:
  KeysTest() {
    LYNXDB_CHECK(metadata_->propose(metadata::CreateCluster{"c-1", 1}).has_value());
    LYNXDB_CHECK(
        metadata_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).has_value());
    config_.auth.enabled = true;
    server();
  }

  void reload() { LYNXDB_CHECK(reload_with(config_).has_value()); }
  // As an operator does it: first the settings, then the stored mode.
  void lower_mode(auth::Mode mode) {
    config_.auth.enabled = mode != auth::Mode::kOff;
    config_.auth.mode = config::AuthMode::kObserve;
    reload();
    LYNXDB_CHECK(services_->authority.store_mode(mode).has_value());
  }
  static std::string bearer(std::string_view token) {
    return token.empty() ? "" : "Authorization: Bearer " + std::string(token) + "\r\n";
  }
  RawResponse call(std::string_view token, std::string_view method, std::string_view target,
                   std::string_view body = "", const std::string& headers = "") {
    return ask(post(target, body, bearer(token) + headers).replace(0, 4, method), method == "HEAD");
  }
  // The first member of that name, which is a string without escapes.
  static std::string member(const RawResponse& response, const std::string& name) {
    const std::size_t at = response.body.find('"' + name + "\":\"");
    if (at == std::string::npos) return "";
    const std::string rest = response.body.substr(at + name.size() + 4);
    return rest.substr(0, rest.find('"'));
  }
  // `more`: members of the request beside the name. Without a scope or roles, it gets `full`.
  std::string make_key(const std::string& name, const std::string& more = "") {
    const bool has_rights =
        more.find("\"scope\"") != std::string::npos || more.find("\"roles\"") != std::string::npos;
    const RawResponse made =
        call(root_, "POST", "/api/v1/auth/keys",
             "{\"name\":" + json(name) + (has_rights ? "" : R"(,"scope":"full")") +
                 (more.empty() ? "" : ",") + more + "}");
    EXPECT_EQ(made.status, 201) << made.body;
    return member(made, "token");
  }
  RawResponse revoke(const std::string& token) {
    return call(root_, "DELETE",
                "/api/v1/auth/keys/" + member(call(token, "GET", "/api/v1/auth/status"), "id"));
  }
  RawResponse query_with(std::string_view token, std::string_view q) {
    return call(token, "POST", "/api/v1/query", "{\"q\":" + json(q) + "}",
                "Accept: application/x-ndjson\r\n");
  }
  // After which all that happened is in the audit log.
  void restart() {
    stop(std::chrono::minutes(1));
    server_.reset();
    server();
  }
  void restart_in_cluster() {
    catch_up_ = [this] { return has_quorum_.load(); };
    restart();
  }
  // Of a node in a cluster, which then doubts its keys until catch_up().
  void resume_after_pause() {
    has_quorum_ = false;
    clock_.advance(std::chrono::seconds(10));
  }
  void catch_up(const std::string& revoked_token = "") {
    auth::Keyring& keys = services_->authority.keys();
    if (!revoked_token.empty()) LYNXDB_CHECK(keys.revoke(keys.find(revoked_token)->id).has_value());
    has_quorum_ = true;
  }
};

}  // namespace lynxdb::server::testing
