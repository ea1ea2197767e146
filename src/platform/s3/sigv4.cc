#include "platform/s3/sigv4.h"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <absl/time/time.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>

#include "platform/base/hex.h"
#include "platform/base/text.h"
#include "platform/s3/digest.h"

namespace lynxdb::s3 {
namespace {

constexpr std::string_view kAlgorithm = "AWS4-HMAC-SHA256";

// Without spaces at both ends; runs of spaces within become one.
std::string trimmed(std::string_view value) {
  return absl::StrJoin(absl::StrSplit(std::string(value), ' ', absl::SkipEmpty()), " ");
}

using CanonicalHeaders = std::multimap<std::string, std::string>;

CanonicalHeaders canonical_headers(const Headers& headers) {
  CanonicalHeaders canonical;
  for (const auto& [name, value] : headers)
    canonical.emplace(base::lower_case(name), trimmed(value));
  return canonical;
}

std::string signed_names(const CanonicalHeaders& canonical) {
  return std::views::keys(canonical) | std::views::join_with(';') | std::ranges::to<std::string>();
}

std::string scope_text(const SigningScope& scope, std::string_view time) {
  return fmt::format("{}/{}/{}/aws4_request", time.substr(0, 8), scope.region, scope.service);
}

std::string signature(const Credentials& credentials, const SigningScope& scope,
                      std::string_view time, std::string_view to_sign) {
  Sha256 key = hmac_sha256("AWS4" + credentials.secret_access_key, time.substr(0, 8));
  for (const std::string& part : {scope.region, scope.service, std::string("aws4_request")})
    key = hmac_sha256(as_text(key), part);
  return base::to_hex(as_text(hmac_sha256(as_text(key), to_sign)));
}

}  // namespace

std::string amz_time(std::int64_t wall_ns) {
  return absl::FormatTime("%Y%m%dT%H%M%SZ", absl::FromUnixNanos(wall_ns), absl::UTCTimeZone());
}

std::string canonical_request(const SignedParts& parts) {
  const CanonicalHeaders headers = canonical_headers(parts.headers);
  std::string text =
      fmt::format("{}\n{}\n{}\n", parts.method, parts.path, canonical_query(parts.query));
  for (const auto& [name, value] : headers) text += fmt::format("{}:{}\n", name, value);
  text += fmt::format("\n{}\n{}", signed_names(headers), parts.payload_sha256);
  return text;
}

std::string authorization(const SignedParts& parts, const Credentials& credentials,
                          const SigningScope& scope, std::string_view time) {
  const std::string to_sign =
      fmt::format("{}\n{}\n{}\n{}", kAlgorithm, time, scope_text(scope, time),
                  base::to_hex(as_text(sha256(canonical_request(parts)))));
  return fmt::format("{} Credential={}/{}, SignedHeaders={}, Signature={}", kAlgorithm,
                     credentials.access_key_id, scope_text(scope, time),
                     signed_names(canonical_headers(parts.headers)),
                     signature(credentials, scope, time, to_sign));
}

}  // namespace lynxdb::s3
