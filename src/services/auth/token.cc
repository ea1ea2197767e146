#include "services/auth/token.h"

#include <absl/strings/escaping.h>
#include <openssl/rand.h>
#include <strings.h>

#include <algorithm>
#include <array>

#include "platform/base/check.h"
#include "platform/s3/digest.h"

namespace lynxdb::auth {
namespace {

constexpr std::string_view kMark = "lxk_";
constexpr std::size_t kRandomBytes = 24;
constexpr std::size_t kPrefixBytes = kMark.size() + 6;

// What stands behind the prefix of the first token; empty when there is none.
std::string_view find_secret(std::string_view text) {
  constexpr std::size_t kTokenBytesMin = 20;
  for (std::size_t at = text.find(kMark); at != std::string_view::npos;
       at = text.find(kMark, at + 1)) {
    const std::size_t end =
        std::min(text.find_first_not_of("0123456789abcdef", at + kMark.size()), text.size());
    if (end - at >= kTokenBytesMin) return text.substr(at + kPrefixBytes, end - at - kPrefixBytes);
  }
  return {};
}

// Of base64(name:token). Some clients have a place for a name only, and `echo | base64` adds a line
// end.
std::string token_of_pair(std::string_view encoded) {
  std::string pair;
  if (!absl::Base64Unescape({encoded.data(), encoded.size()}, &pair)) return std::string(encoded);
  while (pair.ends_with('\n') || pair.ends_with('\r') || pair.ends_with(':')) pair.pop_back();
  return pair.substr(pair.rfind(':') + 1);
}

}  // namespace

std::string make_token() {
  std::array<unsigned char, kRandomBytes> random{};
  LYNXDB_CHECK(::RAND_bytes(random.data(), kRandomBytes) == 1);
  return std::string(kMark) +
         absl::BytesToHexString({reinterpret_cast<const char*>(random.data()), random.size()});
}

bool is_token(std::string_view text) {
  return text.size() == kMark.size() + 2 * kRandomBytes && text.starts_with(kMark) &&
         text.find_first_not_of("0123456789abcdef", kMark.size()) == std::string_view::npos;
}

std::string_view token_prefix(std::string_view token) { return token.substr(0, kPrefixBytes); }

std::string token_hash(std::string_view token) {
  return std::string(s3::as_text(s3::sha256(token)));
}

Credentials read_authorization(std::string_view header) {
  const std::size_t space = header.find(' ');
  const std::size_t begin = header.find_first_not_of(' ', space);
  if (begin == std::string_view::npos) return {};
  const auto is = [&](std::string_view scheme) {
    return space == scheme.size() && ::strncasecmp(header.data(), scheme.data(), space) == 0;
  };
  const std::string_view value = header.substr(begin);
  if (is("Bearer") || is("Splunk") || (is("ApiKey") && value.starts_with(kMark)))
    return {.token = std::string(value)};
  if (is("ApiKey") || is("Basic")) return {.token = token_of_pair(value), .is_basic = is("Basic")};
  return {};
}

bool holds_token(std::string_view text) { return !find_secret(text).empty(); }

std::string redacted(std::string text) {
  for (std::string_view secret = find_secret(text); !secret.empty();) {
    const auto at = static_cast<std::size_t>(secret.data() - text.data());
    std::fill_n(text.data() + at, secret.size(), '*');
    secret = find_secret(std::string_view(text).substr(at + secret.size()));
  }
  return text;
}

}  // namespace lynxdb::auth
