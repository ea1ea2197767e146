// API keys in the bodies of requests and answers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"

namespace lynxdb::auth {

// What is asked for, for auth::Keyring::create(). Any bytes. Errors: kParse (no JSON object),
// kInvalidArgument.
Result<metadata::ApiKey> read_key_request(std::string_view body, std::int64_t now_ns);

// `token`: only of a key that was just made.
std::string key_json(const metadata::ApiKey& key, std::int64_t now_ns, std::string_view token = "");

}  // namespace lynxdb::auth
