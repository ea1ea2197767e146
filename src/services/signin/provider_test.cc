// A sign-in succeeds only for the browser that began it, and a provider that misbehaves gets an
// error without secrets.
#include "services/signin/provider.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "services/signin/testing.h"

namespace lynxdb::signin {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using testing::why_not;

class ProviderTest : public ::testing::Test, public Transport {
 protected:
  ProviderTest() { describe(""); }

  Result<client::Response> send(const Call& call) override {
    calls_.push_back(call);
    const auto found = pages_.find(call.url);
    if (found == pages_.end()) return Error{ErrorCode::kUnavailable, "down"};
    return found->second;
  }

  // `first`: members that take the place of the usual ones.
  void describe(const std::string& first) {
    pages_["https://id/.well-known/openid-configuration"] = {
        .status = 200,
        .body = "{" + first +
                R"("issuer":"https://id/","authorization_endpoint":"https://id/auth?p=1",)"
                R"("token_endpoint":"https://id/token","jwks_uri":"https://id/keys",)"
                R"("userinfo_endpoint":"https://id/me"})"};
  }
  static std::string parameter(const std::string& text, const std::string& name) {
    const std::string rest = text.substr(text.find("&" + name + "=") + name.size() + 2);
    return rest.substr(0, rest.find('&'));
  }
  Provider node() { return {options_, *this, clock_}; }

  // The person logs in at the provider, which has a new key each time.
  Arrival log_in(
      const std::string& claims = R"("email":"ana@x","email_verified":true,"groups":["ops"])") {
    const Departure departure = node().begin().value();
    url_ = departure.url;
    const auto key = testing::SigningKey::on_curve("P-256");
    const std::string token = key.token(
        "ES256", R"({"iss":"https://id/","aud":"logs","sub":"7","iat":0,"exp":60,"nonce":")" +
                     parameter(url_, "nonce") + "\"," + claims + "}");
    pages_["https://id/keys"] = {.status = 200, .body = testing::key_set(key.jwk())};
    pages_["https://id/token"] = {.status = 200,
                                  .body = R"({"access_token":"a1","id_token":")" + token + "\"}"};
    calls_.clear();
    return {.attempt = departure.attempt, .state = parameter(url_, "state"), .code = "c&de"};
  }

  base::ManualClock clock_{0};
  Provider::Options options_{.issuer = "https://id/",
                             .client_id = "logs",
                             .client_secret = "s:cret",
                             .redirect_url = "https://logs/ui/",
                             .name = "",
                             .scopes = {"email"},
                             .user_claim = "email",
                             .groups_claim = "groups",
                             .ca_file = "",
                             .token_auth_method = "auto",
                             .trusted_audiences = {}};
  std::map<std::string, client::Response> pages_;
  std::vector<Call> calls_;
  std::string url_;
};

TEST_F(ProviderTest, OneNodeFinishesWhatAnotherBeganAndNoAddressHoldsASecret) {
  const Arrival arrival = log_in();
  const Identity person = node().finish(arrival).value();
  EXPECT_EQ(person.name, "ana@x");
  EXPECT_THAT(person.groups, ElementsAre("ops"));
  ASSERT_EQ(calls_.size(), 3U);
  EXPECT_EQ(calls_[1].authorization, "Basic bG9nczpzJTNBY3JldA==");  // logs:s%3Acret
  EXPECT_EQ(parameter(calls_[1].form, "code"), "c%26de");
  EXPECT_THAT(url_, ::testing::StartsWith("https://id/auth?p=1&"));
  EXPECT_EQ(parameter(url_, "scope"), "openid%20email");
  for (const std::string& secret :
       {arrival.attempt, parameter(calls_[1].form, "code_verifier"), std::string("cret")})
    EXPECT_THAT(url_, Not(HasSubstr(secret)));
}

TEST_F(ProviderTest, SendsTheSecretAsTheProviderWantsIt) {
  describe(R"("token_endpoint_auth_methods_supported":["client_secret_post"],)");
  ASSERT_TRUE(node().finish(log_in()));
  EXPECT_THAT(calls_[1].form, HasSubstr("&client_id=logs&client_secret=s%3Acret"));
  options_.client_secret = "";
  ASSERT_TRUE(node().finish(log_in()));
  EXPECT_THAT(calls_[1].form, ::testing::EndsWith("&client_id=logs"));
  EXPECT_EQ(calls_[1].authorization, "");
}

TEST_F(ProviderTest, TheConfiguredAuthMethodOverridesDiscovery) {
  options_.token_auth_method = "client_secret_post";
  ASSERT_TRUE(node().finish(log_in()));
  EXPECT_EQ(parameter(calls_[1].form, "client_secret"), "s%3Acret");
  EXPECT_EQ(calls_[1].authorization, "");
  describe(R"("token_endpoint_auth_methods_supported":["client_secret_post"],)");
  options_.token_auth_method = "client_secret_basic";
  ASSERT_TRUE(node().finish(log_in()));
  EXPECT_THAT(calls_[1].form, Not(HasSubstr("cret")));
  EXPECT_THAT(calls_[1].authorization, HasSubstr("Basic "));
}

TEST_F(ProviderTest, TheSignOutLinkCarriesTheIdTokenIfItFitsAUrl) {
  describe(R"("end_session_endpoint":"https://id/out",)");
  const std::string hint = parameter(node().finish(log_in()).value().sign_out_url, "id_token_hint");
  EXPECT_THAT(pages_["https://id/token"].body, HasSubstr(R"("id_token":")" + hint + '"'));
  const Arrival large =
      log_in(R"("email":"ana@x","email_verified":true,"groups":")" + std::string(6000, 'g') + '"');
  EXPECT_EQ(node().finish(large).value().sign_out_url, "https://id/out?client_id=logs");
}

TEST_F(ProviderTest, ReportsGroupsThatWereReplacedByAReference) {
  const Arrival arrival = log_in(R"("email":"ana@x","_claim_names":{"groups":"src1"})");
  pages_["https://id/me"] = {.status = 200, .body = R"({"sub":"7"})"};
  EXPECT_TRUE(node().finish(arrival).value().omits_groups);
  pages_["https://id/me"].body = R"({"sub":"7","groups":["ops"]})";
  EXPECT_FALSE(node().finish(arrival).value().omits_groups);
}

TEST_F(ProviderTest, TheAnswerToSomebodyElsesAttemptIsRefused) {
  const Arrival mine = log_in();
  Arrival theirs = log_in();
  for (const std::string& attempt : {mine.attempt, std::string()}) {
    theirs.attempt = attempt;
    EXPECT_THAT(why_not(node().finish(theirs)), HasSubstr("not begun in this tab"));
  }
  EXPECT_TRUE(calls_.empty());
  // With their code in my answer, a provider that ignores PKCE hands out their token.
  EXPECT_THAT(why_not(node().finish(mine)), HasSubstr("another sign-in"));
}

TEST_F(ProviderTest, TheCodeOfAnotherProviderIsNotRedeemed) {
  Arrival arrival = log_in();
  arrival.issuer = "https://other/";
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("another provider"));
  describe(R"("authorization_response_iss_parameter_supported":true,)");
  arrival.issuer = "";
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("another provider"));
  arrival.issuer = "https://id/";
  EXPECT_TRUE(node().finish(arrival));
}

TEST_F(ProviderTest, UserinfoAddsWhatTheTokenLacksIfItIsOfTheSamePerson) {
  const Arrival arrival = log_in(R"("email":"ana@x")");
  pages_["https://id/me"] = {.status = 200, .body = R"({"sub":"7","email":"b@x","groups":"ops"})"};
  const Identity person = node().finish(arrival).value();
  EXPECT_EQ(person.name, "ana@x");
  EXPECT_THAT(person.groups, ElementsAre("ops"));
  EXPECT_EQ(calls_.back().authorization, "Bearer a1");
  pages_["https://id/me"].body = R"({"sub":"8","groups":["ops"]})";
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("somebody else"));
  pages_["https://id/me"].body = R"({"sub":"7"})";
  EXPECT_THAT(why_not(node().finish(log_in(R"("groups":[])"))), HasSubstr("claim 'email'"));
}

TEST_F(ProviderTest, AnAddressThatIsNotVerifiedNamesNobody) {
  for (const std::string no : {"false", "\"false\""})
    EXPECT_THAT(
        why_not(node().finish(log_in(R"("email":"boss@x","groups":[],"email_verified":)" + no))),
        HasSubstr("not verified"));
  const Arrival arrival = log_in(R"("email":"a@x","groups":[],"email_verified":false)");
  EXPECT_THAT(node().finish(arrival).error().suggestion, HasSubstr("auth.oidc.user_claim"));
}

TEST_F(ProviderTest, UserinfoDecidesOnAnAddressIfTheTokenDoesNot) {
  const Arrival arrival = log_in(R"("email":"boss@x","groups":[])");
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("down"));
  for (const char* body : {R"({"sub":"7"})", R"({"sub":"7","email_verified":true})"}) {
    pages_["https://id/me"] = {.status = 200, .body = body};
    EXPECT_EQ(why_not(node().finish(arrival)), "");
  }
  pages_["https://id/me"].body = R"({"sub":"7","email_verified":false})";
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("not verified"));
  options_.user_claim = "sub";
  pages_.erase("https://id/me");
  EXPECT_EQ(why_not(node().finish(arrival)), "");
}

TEST_F(ProviderTest, ItsRefusalsAreToldWithoutSecrets) {
  Arrival arrival = log_in();
  pages_["https://id/token"] = {
      .status = 400, .body = R"({"error":"invalid_client","error_description":"s:cret\nc&de"})"};
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("invalid_client (****?****)"));
  pages_["https://id/token"] = {.status = 502, .body = "<html>"};
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("(502) is not a JSON"));
  pages_["https://id/token"] = {.status = 200,
                                .body = R"({"id_token":"a","access_token":"\r\nX: y"})"};
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("malformed access token"));
  arrival.error = "access_denied";
  EXPECT_THAT(why_not(node().finish(arrival)), HasSubstr("access_denied"));
}

TEST_F(ProviderTest, ItsDescriptionMustNameItAndKeepToHttps) {
  describe(R"("issuer":"https://id",)");
  EXPECT_THAT(why_not(node().begin()), HasSubstr("calls itself 'https://id'"));
  for (const std::string url : {"javascript:alert(1)", "http://id/auth", "https://id/a b", ""}) {
    describe(R"("authorization_endpoint":")" + url + "\",");
    EXPECT_THAT(why_not(node().begin()), HasSubstr("not an https address")) << url;
  }
}

TEST_F(ProviderTest, IsNotAskedForEachBeginningAndIsFoundWhenItIsBack) {
  Provider provider = node();
  pages_.clear();
  EXPECT_FALSE(provider.begin());
  describe("");
  EXPECT_FALSE(provider.begin());
  clock_.advance(std::chrono::seconds(2));
  EXPECT_NE(provider.begin().value().attempt, provider.begin().value().attempt);
  EXPECT_EQ(calls_.size(), 2U);
}

}  // namespace
}  // namespace lynxdb::signin
