#include "server/auth/cross_site.h"

#include <algorithm>
#include <string_view>

#include "platform/base/text.h"

namespace lynxdb::server {
namespace {

// Browsers send Sec-Fetch-Site only over HTTPS and to localhost. Elsewhere Origin tells, which they
// send with all that is no GET, and with all whose answer another page could read.
bool is_cross_origin(const Headers& headers) {
  if (const auto site = headers.find("Sec-Fetch-Site"))
    return site != "same-origin" && site != "none";
  const std::optional<std::string_view> origin = headers.find("Origin");
  if (!origin) return false;
  const std::size_t scheme_end = origin->find("://");
  return scheme_end == std::string_view::npos ||
         !base::equal_ignoring_case(origin->substr(scheme_end + 3), headers.get("Host"));
}

}  // namespace

bool is_from_browser(const Headers& headers) {
  return headers.find("Sec-Fetch-Site") || headers.find("Origin") ||
         headers.get("User-Agent").starts_with("Mozilla/");
}

Result<> check_site(const Headers& headers, bool ambient,
                    std::span<const std::string> cors_origins) {
  if (!is_cross_origin(headers)) return {};
  const bool is_named = std::ranges::any_of(cors_origins, [&](const std::string& origin) {
    return origin != "*" && base::equal_ignoring_case(origin, headers.get("Origin"));
  });
  if (is_named && !ambient) return {};
  return Error{ErrorCode::kForbidden, "the request comes from a page of another origin",
               "name the origin in http.cors_origins, and send the key as `Authorization: Bearer`"};
}

}  // namespace lynxdb::server
