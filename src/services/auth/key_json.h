// API keys in the bodies of requests and answers.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"
#include "services/auth/rotation.h"

namespace lynxdb::auth {

// What is asked for, for auth::Keyring::create(). Any bytes. Errors: kParse (no JSON object),
// kInvalidArgument.
Result<metadata::ApiKey> read_key_request(std::string_view body, std::int64_t now_ns);

// The same for a personal token of `owner`, as it is to be stored.
Result<metadata::ApiKey> read_token_request(std::string_view body, const metadata::ApiKey& owner,
                                            std::int64_t now_ns);
// The same for a rotation: when the old secret is to end.
Result<std::int64_t> read_rotation_request(std::string_view body, std::int64_t now_ns);

// `token`: only if it was just made. `secrets`: the key's, if it was rotated.
std::string key_json(const metadata::ApiKey& key, std::int64_t now_ns, std::string_view token = "",
                     std::span<const KeySecret> secrets = {});

}  // namespace lynxdb::auth
