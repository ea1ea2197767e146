// Settings with which nobody, or anybody, could sign in are refused with the key that is wrong.
#include "platform/config/sign_in_checks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::config {
namespace {

class SignInChecks : public testing::Test {
 protected:
  SignInChecks() {
    auth_.enabled = true;
    oidc_.issuer = "https://id.example.com/realms/main";
    oidc_.client_id = "logs";
    oidc_.redirect_url = "https://example.com/logs/ui/";
    oidc_.user_claim = "email";
    proxy_ = {"Remote-User",
              "",
              {*base::parse_ip_network("10.0.0.0/8"), *base::parse_ip_network("fd00::/8")}};
    auth_.sign_in.groups = {"ops=admin"};
  }

  template <typename T>
  std::string fault(T& setting, std::type_identity_t<T> value) {
    std::swap(setting, value);
    const Result<> checked = check_sign_in(auth_, Settings());
    std::swap(setting, value);
    return checked ? "" : checked.error().message;
  }

  AuthConfig auth_;
  SignInConfig::Oidc& oidc_ = auth_.sign_in.oidc;
  SignInConfig::Proxy& proxy_ = auth_.sign_in.proxy;
};

TEST_F(SignInChecks, NameWhatIsMissingOrWrong) {
  using testing::HasSubstr;
  EXPECT_EQ(fault(auth_.enabled, true), "");
  EXPECT_THAT(fault(auth_.enabled, false), HasSubstr("keys are off"));
  for (const char* url : {"id.example.com", "https://", "https://id/.well-known/x", "https://a?b"})
    EXPECT_THAT(fault(oidc_.issuer, url), HasSubstr("must be a URL")) << url;
  EXPECT_THAT(fault(oidc_.client_id, ""), HasSubstr("client_id"));
  EXPECT_THAT(fault(oidc_.redirect_url, "https://example.com/callback"), HasSubstr("/ui/"));
  EXPECT_THAT(fault(oidc_.session_duration, std::chrono::days(91)), HasSubstr("90d"));
  EXPECT_THAT(fault(proxy_.user_header, "Remote-User:"), HasSubstr("name of a header"));
  EXPECT_THAT(fault(proxy_.networks, {}), HasSubstr("needs auth.proxy.networks"));
  for (const char* all : {"0.0.0.0/0", "::/0"})
    EXPECT_THAT(fault(proxy_.networks, {*base::parse_ip_network(all)}), HasSubstr("anybody"))
        << all;
  EXPECT_EQ(fault(auth_.sign_in.groups, {}), fault(auth_.sign_in.groups, {"ops=query"}));  // Roles.
  for (const std::string rule : {"ops", "ops=", "=admin", "user:=admin", "ops=root",
                                 "ops=admin:web", "ops=query:", "ops=query:a b", "ops=:"})
    EXPECT_THAT(fault(auth_.sign_in.groups, {rule}), HasSubstr("'" + rule + "' in auth.groups"));
}

}  // namespace
}  // namespace lynxdb::config
