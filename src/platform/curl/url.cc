#include "platform/curl/url.h"

#include <algorithm>
#include <memory>

#include "platform/curl/handles.h"

namespace lynxdb::curl {

std::optional<Url> split_url(std::string_view text) {
  const bool tls = text.starts_with("https://");
  if (!tls && !text.starts_with("http://")) return std::nullopt;
  // libcurl would overlook an empty host or port, which is what an unset variable leaves.
  const std::string_view rest = text.substr(text.find(':') + 3);
  if (rest.starts_with('/') || rest.substr(0, rest.find('/')).ends_with(':') ||
      !std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; }))
    return std::nullopt;
  initialise();
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), curl_url_cleanup);
  LYNXDB_CHECK(url != nullptr);
  if (curl_url_set(url.get(), CURLUPART_URL, std::string(text).c_str(), CURLU_PATH_AS_IS) !=
      CURLUE_OK)
    return std::nullopt;
  const auto part = [&](CURLUPart which) {
    char* value = nullptr;
    std::string copy = curl_url_get(url.get(), which, &value, 0) == CURLUE_OK ? value : "";
    curl_free(value);
    return copy;
  };
  Url parts{tls, part(CURLUPART_HOST), part(CURLUPART_PORT), part(CURLUPART_PATH),
            text.find_first_of("@?#") != std::string_view::npos};
  if (const std::string zone = part(CURLUPART_ZONEID); !zone.empty())
    parts.host.insert(parts.host.size() - 1, "%25" + zone);
  while (parts.path.ends_with('/')) parts.path.pop_back();
  return parts;
}

bool is_loopback_host(std::string_view host) {
  const bool is_numeric = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return host == "localhost" || host == "[::1]" || (is_numeric && host.starts_with("127."));
}

}  // namespace lynxdb::curl
