#include "platform/s3/iso_time.h"

#include <absl/time/time.h>
#include <curl/curl.h>

#include <string>

namespace lynxdb::s3 {
namespace {

constexpr std::int64_t kSecondNs = 1'000'000'000;
constexpr std::int64_t kYear2200S = 7'258'118'400;

}  // namespace

std::optional<std::int64_t> parse_iso_time(std::string_view text) {
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, std::string(text), &time, nullptr) ||
      time < absl::UnixEpoch() || time > absl::FromUnixSeconds(kYear2200S))
    return std::nullopt;
  return absl::ToUnixNanos(time);
}

std::optional<std::int64_t> parse_http_time(std::string_view text) {
  constexpr std::size_t kLongest = 64;
  if (text.empty() || text.size() > kLongest) return std::nullopt;
  const std::int64_t seconds = curl_getdate(std::string(text).c_str(), nullptr);
  if (seconds < 0 || seconds > kYear2200S) return std::nullopt;
  return seconds * kSecondNs;
}

}  // namespace lynxdb::s3
