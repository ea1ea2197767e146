// The provider's description of itself, and its answer to a code. Both readers take any bytes.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::signin {

// Each is http or https in printable ASCII, and https if the issuer is.
struct Endpoints {
  std::string authorization;
  std::string token;
  std::string keys;
  std::string userinfo;     // May be "".
  std::string end_session;  // May be "".
  bool wants_secret_in_form = false;
  bool names_itself = false;  // With `iss`, when it sends the browser back.
};

// Errors: kParse.
Result<Endpoints> read_discovery(std::string_view json, std::string_view issuer);

struct Tokens {
  std::string id;
  std::string access;  // Fit for a header; may be "".
};

// Errors: kForbidden (the provider has refused), kParse.
Result<Tokens> read_tokens(int status, std::string_view json);

// For `error` and `error_description`, wherever the provider has sent them.
Error refusal_of_provider(std::string_view error, std::string_view description);

}  // namespace lynxdb::signin
