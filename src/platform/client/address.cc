#include "platform/client/address.h"

#include "platform/base/percent_encoding.h"
#include "platform/config/values.h"
#include "platform/curl/url.h"

namespace lynxdb::client {
namespace {

Error wrong(std::string_view server, std::string_view what) {
  return Error{ErrorCode::kInvalidArgument,
               "'" + std::string(server) + "' is not a valid server URL: " + std::string(what),
               "a server is a URL such as http://localhost:3100"};
}

Result<std::string> parse_server(std::string_view text) {
  std::string url(text);
  if (url.find("://") == std::string::npos) url.insert(0, "http://");
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return wrong(text, "only http and https are supported");
  const std::optional<curl::Url> parts = curl::split_url(url);
  if (!parts) return wrong(text, "its host, port or path is missing or malformed");
  if (parts->has_more) return wrong(text, "there is more than scheme, host, port and path");
  while (url.ends_with('/')) url.pop_back();
  return url;
}

}  // namespace

Result<std::vector<std::string>> parse_servers(std::string_view list) {
  std::vector<std::string> servers;
  for (const std::string& word : config::split_list(list))
    servers.push_back(TRY(parse_server(word)));
  if (servers.empty()) return wrong(list, "it is empty");
  return servers;
}

bool is_loopback(std::string_view base_url) {
  const std::optional<curl::Url> parts = curl::split_url(base_url);
  return parts && curl::is_loopback_host(parts->host);
}

std::string with_parameters(std::string_view path,
                            const std::vector<std::pair<std::string, std::string>>& parameters) {
  std::string out(path);
  char separator = '?';
  for (const auto& [name, value] : parameters) {
    out += separator;
    out += name + "=" + base::percent_encode(value);
    separator = '&';
  }
  return out;
}

}  // namespace lynxdb::client
