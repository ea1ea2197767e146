#include "services/signin/claims.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "services/signin/json.h"

namespace lynxdb::signin {
namespace {

constexpr double kClockSlackS = 120;
// The token was asked for a moment ago, but some providers date it from the login.
constexpr double kTokenAgeMaxS = 3600;

Error wrong_token(const std::string& what, std::string suggestion = "") {
  return {ErrorCode::kForbidden, "the ID token " + what, std::move(suggestion)};
}

Result<> check_audience(const base::Json& claims, const Expected& expected) {
  const std::string_view client_id = expected.client_id;
  const std::vector<std::string> audience = texts_of(claims["aud"]);
  const std::string party = claims["azp"].text();
  if (std::ranges::find(audience, client_id) == audience.end() ||
      (!party.empty() && party != client_id))
    return wrong_token("is for another client");
  if (!party.empty()) return {};
  // Without azp, nothing says which of several audiences the token was issued to.
  for (const std::string& other : audience)
    if (other != client_id && std::ranges::count(expected.trusted_audiences, other) == 0)
      return wrong_token("has the additional audience '" + shown(other) + "' and no azp claim",
                         "if that audience is yours, add it to auth.oidc.trusted_audiences");
  return {};
}

Result<> check_times(const base::Json& claims, double now_s) {
  constexpr const char* kRemedy = "compare the clocks of the server and the provider";
  const double ends_s = claims["exp"].number(NAN);
  const double issued_s = claims["iat"].number(NAN);
  if (std::isnan(ends_s) || std::isnan(issued_s)) return wrong_token("lacks the times exp and iat");
  const double begins_s = claims["nbf"].is_number() ? claims["nbf"].number(INFINITY) : issued_s;
  if (ends_s + kClockSlackS <= now_s) return wrong_token("has expired", kRemedy);
  if (std::max(issued_s, begins_s) - kClockSlackS > now_s)
    return wrong_token("is not valid yet", kRemedy);
  if (issued_s + kTokenAgeMaxS < now_s) return wrong_token("is too old", kRemedy);
  return {};
}

base::Json claim_named(base::Json object, std::string_view path) {
  for (;;) {
    const std::size_t dot = path.find('.');
    if (!object[path].is_missing() || dot == std::string_view::npos) return object[path];
    object = object[path.substr(0, dot)];
    path.remove_prefix(dot + 1);
  }
}

std::vector<std::string> group_names(const base::Json& claim) {
  std::vector<std::string> names = texts_of(claim);
  for (const base::Json& group : claim.members())
    if (group.is_bool() ? group.is_true() : group.has_value()) names.emplace_back(group.name());
  return names;
}

}  // namespace

Result<> check_id_claims(std::string_view payload, const Expected& expected) {
  const base::Json claims = TRY(read_object(payload, "the ID token"));
  if (claims["iss"].text() != expected.issuer)
    return wrong_token("is from another issuer, '" + shown(claims["iss"].text()) + "'");
  TRY(check_audience(claims, expected));
  TRY(check_times(claims, static_cast<double>(expected.now_s)));
  if (claims["nonce"].text() != expected.nonce) return wrong_token("is from another sign-in");
  if (claims["sub"].text().empty()) return wrong_token("names nobody");
  return {};
}

Result<Claims> read_claims(std::string_view json, std::string_view user_claim,
                           std::string_view groups_claim) {
  const base::Json root = TRY(read_object(json, "what the provider says of the person"));
  Claims claims;
  claims.subject = root["sub"].text();
  claims.name = claim_named(root, user_claim).text();
  if (const base::Json groups = claim_named(root, groups_claim); !groups.is_missing())
    claims.groups = group_names(groups);
  claims.omits_groups = !root["_claim_names"][groups_claim].is_missing();
  if (const base::Json verified = root["email_verified"]; verified.is_bool())
    claims.is_email_verified = verified.is_true();
  else if (!verified.text().empty())
    claims.is_email_verified = verified.text() != "false";
  return claims;
}

Result<> add_userinfo(Claims userinfo, Claims& claims) {
  if (userinfo.subject != claims.subject)
    return Error{ErrorCode::kForbidden, "the provider's userinfo is about somebody else"};
  if (claims.name.empty()) claims.name = std::move(userinfo.name);
  if (!claims.groups) claims.groups = std::move(userinfo.groups);
  claims.omits_groups |= userinfo.omits_groups;
  if (claims.is_email_verified.value_or(true) && userinfo.is_email_verified.has_value())
    claims.is_email_verified = userinfo.is_email_verified;
  return {};
}

}  // namespace lynxdb::signin
