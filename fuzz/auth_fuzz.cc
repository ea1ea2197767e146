// Any bytes as a header Authorization, as a request for a key, and as a text that must hold no key.
#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/check.h"
#include "services/auth/key_json.h"
#include "services/auth/person.h"
#include "services/auth/token.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  LYNXDB_CHECK(auth::read_authorization(text).token.size() <= size);
  const std::string masked = auth::redacted(std::string(text));
  LYNXDB_CHECK(masked.size() == size && !auth::holds_token(masked));
  constexpr std::int64_t kNowNs = 1'768'473'000'000'000'000;
  (void)auth::read_rotation_request(text, kNowNs);
  // No request adds a group to those of the owner.
  const auto token = auth::read_token_request(text, {.name = "ana"}, kNowNs);
  LYNXDB_CHECK(!token || (token->name == "ana" && !auth::has_left_group(*token, {})));
  const auto key = auth::read_key_request(text, kNowNs);
  if (!key) return 0;
  std::string bytes;
  metadata::put_api_key(*key, bytes);
  base::ByteReader in(bytes);
  LYNXDB_CHECK(metadata::read_api_key(in) == *key && !in.failed());
  return 0;
}
