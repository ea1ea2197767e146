#include "services/signin/answers.h"

#include <algorithm>

#include "services/signin/json.h"

namespace lynxdb::signin {
namespace {

bool is_one_word(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

Result<std::string> endpoint(const base::Json& discovery, std::string_view name, bool is_needed) {
  std::string url = discovery[name].text();
  if (url.empty() && !is_needed) return std::string();
  const bool may_be_plain = discovery["issuer"].text().starts_with("http://");
  if (is_one_word(url) && url.find('#') == std::string_view::npos &&
      (url.starts_with("https://") || (may_be_plain && url.starts_with("http://"))))
    return url;
  return Error{ErrorCode::kParse, "the provider's " + std::string(name) + " '" + shown(url) +
                                      "' is not an https address"};
}

bool lists(const base::Json& discovery, std::string_view name, std::string_view value) {
  return std::ranges::count(texts_of(discovery[name]), value) > 0;
}

}  // namespace

Result<Endpoints> read_discovery(std::string_view json, std::string_view issuer) {
  const base::Json root = TRY(read_object(json, "the provider's configuration"));
  if (root["issuer"].text() != issuer)
    return Error{ErrorCode::kParse,
                 "the provider calls itself '" + shown(root["issuer"].text()) + "'",
                 "auth.oidc.issuer must be exactly that, with or without the last slash"};
  Endpoints found;
  found.authorization = TRY(endpoint(root, "authorization_endpoint", true));
  found.token = TRY(endpoint(root, "token_endpoint", true));
  found.keys = TRY(endpoint(root, "jwks_uri", true));
  found.userinfo = TRY(endpoint(root, "userinfo_endpoint", false));
  if (auto url = endpoint(root, "end_session_endpoint", false)) found.end_session = *url;
  constexpr std::string_view kMethods = "token_endpoint_auth_methods_supported";
  found.wants_secret_in_form =
      lists(root, kMethods, "client_secret_post") && !lists(root, kMethods, "client_secret_basic");
  found.names_itself = root["authorization_response_iss_parameter_supported"].is_true();
  return found;
}

Result<Tokens> read_tokens(int status, std::string_view json) {
  const std::string what = "the provider's answer to the code (" + std::to_string(status) + ")";
  const base::Json root = TRY(read_object(json, what));
  if (!root["error"].text().empty())
    return refusal_of_provider(root["error"].text(), root["error_description"].text());
  Tokens tokens{root["id_token"].text(), root["access_token"].text()};
  if (status != 200 || tokens.id.empty())
    return Error{ErrorCode::kParse, what + " has no ID token"};
  if (!is_one_word(tokens.access))
    return Error{ErrorCode::kParse, what + " has a malformed access token"};
  return tokens;
}

Error refusal_of_provider(std::string_view error, std::string_view description) {
  return {ErrorCode::kForbidden,
          "the provider has refused the sign-in: " + shown(error) +
              (description.empty() ? "" : " (" + shown(description) + ")"),
          error == "invalid_client" || error == "unauthorized_client"
              ? "check auth.oidc.client_id and auth.oidc.client_secret, and set "
                "auth.oidc.token_auth_method to the method that the client is registered with"
          : error == "invalid_scope" ? "check auth.oidc.scopes"
          : error == "invalid_grant" ? "sign in again"
                                     : ""};
}

}  // namespace lynxdb::signin
