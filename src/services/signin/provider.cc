#include "services/signin/provider.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_replace.h>
#include <openssl/rand.h>

#include <array>
#include <chrono>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/percent_encoding.h"
#include "platform/client/address.h"
#include "platform/s3/digest.h"
#include "services/signin/json.h"
#include "services/signin/signature.h"

namespace lynxdb::signin {
namespace {

using Form = std::vector<std::pair<std::string, std::string>>;

constexpr std::chrono::seconds kDiscoveryKept{300};
constexpr std::chrono::seconds kFailureKept{2};
constexpr std::size_t kAttemptRandomBytes = 32;
constexpr std::size_t kAttemptLetters = 43;

std::string make_attempt() {
  std::array<unsigned char, kAttemptRandomBytes> random{};
  LYNXDB_CHECK(::RAND_bytes(random.data(), kAttemptRandomBytes) == 1);
  return to_base64url({reinterpret_cast<const char*>(random.data()), random.size()});
}

std::string hashed(std::string_view text) { return to_base64url(s3::as_text(s3::sha256(text))); }

// Whoever sees one of them in an address learns nothing of the attempt or of the others.
std::string derived(std::string_view purpose, std::string_view attempt) {
  return hashed(std::string(purpose) + ":" + std::string(attempt));
}

std::string form_text(const Form& form) { return client::with_parameters("", form).substr(1); }

std::string with_form(const std::string& url, const Form& form) {
  return url + (url.find('?') == std::string::npos ? "?" : "&") + form_text(form);
}

Result<> check_arrival(const Arrival& arrival) {
  if (arrival.attempt.size() != kAttemptLetters ||
      arrival.state != derived("state", arrival.attempt))
    return Error{ErrorCode::kForbidden, "this sign-in was not begun in this tab", "sign in again"};
  if (!arrival.error.empty()) return refusal_of_provider(arrival.error, arrival.error_description);
  if (arrival.code.empty()) return Error{ErrorCode::kForbidden, "the provider has sent no code"};
  return {};
}

// Okta requires the hint. A token with very many groups is left out, because common proxies refuse
// request lines over 8 KB.
std::string sign_out_url(const Endpoints& at, const std::string& client_id, const Tokens& tokens) {
  constexpr std::size_t kHintBytesMax = 7000;
  if (at.end_session.empty()) return "";
  Form form = {{"client_id", client_id}};
  if (tokens.id.size() <= kHintBytesMax) form.emplace_back("id_token_hint", tokens.id);
  return with_form(at.end_session, form);
}

}  // namespace

Result<std::string> Provider::get(const std::string& url, std::string authorization) {
  client::Response response = TRY(transport_.send(
      {.url = url, .authorization = std::move(authorization), .ca_file = options_.ca_file}));
  if (response.status == 200) return std::move(response.body);
  return Error{ErrorCode::kUnavailable,
               "the provider answers " + std::to_string(response.status) + " at " + shown(url)};
}

Result<Endpoints> Provider::endpoints() {
  {
    const base::MutexLock lock(mutex_);
    if (discovered_ && clock_.monotonic() < discovered_until_) return *discovered_;
  }
  std::string base = options_.issuer;
  if (base.ends_with('/')) base.pop_back();
  const Result<std::string> json = get(base + "/.well-known/openid-configuration");
  Result<Endpoints> found = json ? read_discovery(*json, options_.issuer) : json.error();
  const base::MutexLock lock(mutex_);
  discovered_ = found;
  discovered_until_ = clock_.monotonic() + (found ? kDiscoveryKept : kFailureKept);
  return found;
}

Result<Departure> Provider::begin() {
  const Endpoints at = TRY(endpoints());
  std::string scope = "openid";
  for (const std::string& other : options_.scopes)
    if (other != "openid") scope += " " + other;
  const std::string attempt = make_attempt();
  const Form question = {{"response_type", "code"},
                         {"client_id", options_.client_id},
                         {"redirect_uri", options_.redirect_url},
                         {"scope", scope},
                         {"state", derived("state", attempt)},
                         {"nonce", derived("nonce", attempt)},
                         {"code_challenge", hashed(derived("verifier", attempt))},
                         {"code_challenge_method", "S256"}};
  return Departure{with_form(at.authorization, question), attempt};
}

Result<Tokens> Provider::redeem(const Endpoints& at, const Arrival& arrival) {
  const std::string& secret = options_.client_secret;
  Form form = {{"grant_type", "authorization_code"},
               {"code", arrival.code},
               {"redirect_uri", options_.redirect_url},
               {"code_verifier", derived("verifier", arrival.attempt)}};
  Call call{.url = at.token, .ca_file = options_.ca_file};
  const std::string& method = options_.token_auth_method;
  if (secret.empty() || method == "client_secret_post" ||
      (method == "auto" && at.wants_secret_in_form)) {
    form.emplace_back("client_id", options_.client_id);
    if (!secret.empty()) form.emplace_back("client_secret", secret);
  } else {
    call.authorization = "Basic " + absl::Base64Escape(base::percent_encode(options_.client_id) +
                                                       ":" + base::percent_encode(secret));
  }
  call.form = form_text(form);
  client::Response response = TRY(transport_.send(call));
  // Some providers repeat what they refuse.
  if (response.status != 200)
    absl::StrReplaceAll({{secret, "****"}, {arrival.code, "****"}}, &response.body);
  return read_tokens(response.status, response.body);
}

Result<Claims> Provider::claims_of(const Endpoints& at, const Tokens& tokens,
                                   std::string_view attempt) {
  // Sign-ins are rare. Keys that are read for each one are never out of date.
  const std::string key_set = TRY(get(at.keys));
  const std::string payload = TRY(signed_payload(tokens.id, key_set));
  const std::string nonce = derived("nonce", attempt);
  TRY(check_id_claims(payload, {.issuer = options_.issuer,
                                .client_id = options_.client_id,
                                .nonce = nonce,
                                .now_s = clock_.wall_ns() / 1'000'000'000,
                                .trusted_audiences = options_.trusted_audiences}));
  Claims claims = TRY(read_claims(payload, options_.user_claim, options_.groups_claim));
  // Okta reports this only in userinfo.
  const bool needs_verification =
      options_.user_claim == "email" && !claims.is_email_verified.has_value();
  const bool is_complete = !needs_verification && !claims.name.empty() &&
                           (claims.groups || options_.groups_claim.empty());
  if (is_complete || at.userinfo.empty() || tokens.access.empty()) return claims;
  const std::string json = TRY(get(at.userinfo, "Bearer " + tokens.access));
  Claims userinfo = TRY(read_claims(json, options_.user_claim, options_.groups_claim));
  TRY(add_userinfo(std::move(userinfo), claims));
  return claims;
}

Result<Identity> Provider::finish(const Arrival& arrival) {
  TRY(check_arrival(arrival));
  const Endpoints at = TRY(endpoints());
  if ((at.names_itself || !arrival.issuer.empty()) && arrival.issuer != options_.issuer)
    return Error{ErrorCode::kForbidden, "the code comes from another provider"};
  const Tokens tokens = TRY(redeem(at, arrival));
  Claims claims = TRY(claims_of(at, tokens, arrival.attempt));
  if (claims.name.empty())
    return Error{ErrorCode::kForbidden,
                 "the provider does not send the claim '" + options_.user_claim + "'",
                 "add its scope to auth.oidc.scopes, or change auth.oidc.user_claim"};
  if (options_.user_claim == "email" && !claims.is_email_verified.value_or(true))
    return Error{ErrorCode::kForbidden,
                 "the provider has not verified the address " + shown(claims.name),
                 "mark it as verified at the provider, or set auth.oidc.user_claim to a claim that "
                 "users cannot change, such as sub"};
  const bool omits_groups = claims.omits_groups && !claims.groups;
  return Identity{.name = std::move(claims.name),
                  .groups = std::move(claims.groups).value_or(std::vector<std::string>()),
                  .sign_out_url = sign_out_url(at, options_.client_id, tokens),
                  .omits_groups = omits_groups};
}

}  // namespace lynxdb::signin
