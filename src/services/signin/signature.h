// Whether a token (a JWS in compact form) was signed with one of a provider's keys.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::signin {

// The payload of `token`, if a key of the JWK set `key_set` has signed it. Takes RS, PS and ES with
// 256, 384 and 512, and EdDSA; never `none`, a shared secret, or a key that the token brings along.
// Any bytes. Errors: kParse, kForbidden.
Result<std::string> signed_payload(std::string_view token, std::string_view key_set);

}  // namespace lynxdb::signin
