#include "platform/s3/uri.h"

#include <algorithm>

#include "platform/base/ascii.h"
#include "platform/base/hex.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::s3 {
namespace {

using base::is_digit;

bool is_port(std::string_view port) {
  return !port.empty() && port.size() <= 5 && std::all_of(port.begin(), port.end(), is_digit);
}

bool is_host(std::string_view host) {
  if (host.empty() || host.size() > 253) return false;
  if (host.front() != '[') {
    return std::all_of(host.begin(), host.end(), [](char c) {
      return base::is_alphanumeric(c) || c == '-' || c == '.' || c == '_';
    });
  }
  return host.size() > 2 && host.back() == ']' &&
         std::all_of(host.begin() + 1, host.end() - 1,
                     [](char c) { return base::is_hex_digit(c) || c == ':' || c == '.'; });
}

bool is_path(std::string_view path) {
  return std::all_of(path.begin(), path.end(),
                     [](char c) { return base::is_unreserved_in_url(c) || c == '/' || c == '%'; });
}

Error bad_url() {
  return Error{ErrorCode::kInvalidArgument, "not a URL of the form http[s]://host[:port][/path]",
               "give the address of the S3 service, such as https://minio.example.com:9000"};
}

}  // namespace

std::string percent_encode_path(std::string_view path) { return base::percent_encode(path, "/"); }

Result<std::string> percent_decode(std::string_view text) {
  if (!base::has_valid_percent_escapes(text))
    return Error{ErrorCode::kParse, "bad percent encoding"};
  return base::percent_decode(text);
}

std::string canonical_query(const Query& query) {
  Query encoded;
  encoded.reserve(query.size());
  for (const auto& [name, value] : query) {
    encoded.emplace_back(base::percent_encode(name), base::percent_encode(value));
  }
  std::sort(encoded.begin(), encoded.end());  // By name: "a" is before "a-b", whatever follows.
  std::string text;
  for (const auto& [name, value] : encoded) {
    if (!text.empty()) text.push_back('&');
    text += name;
    text += '=';
    text += value;
  }
  return text;
}

Result<Url> parse_url(std::string_view text) {
  Url url;
  if (text.starts_with("https://")) {
    text.remove_prefix(8);
  } else if (text.starts_with("http://")) {
    url.tls = false;
    text.remove_prefix(7);
  } else {
    return bad_url();
  }
  const std::size_t slash = std::min(text.find('/'), text.size());
  std::string_view authority = text.substr(0, slash);
  std::string_view path = text.substr(slash);
  while (path.ends_with('/')) path.remove_suffix(1);

  const std::size_t bracket = authority.rfind(']');
  const std::size_t colon = authority.rfind(':');
  if (colon != std::string_view::npos && (bracket == std::string_view::npos || colon > bracket)) {
    url.port = authority.substr(colon + 1);
    authority = authority.substr(0, colon);
    if (!is_port(url.port)) return bad_url();
  }
  if (!is_host(authority) || !is_path(path)) return bad_url();
  url.host = authority;
  url.path = path;
  // A Host header names no port that the scheme implies, and the signature must cover what is sent.
  if (url.port == (url.tls ? "443" : "80")) url.port.clear();
  return url;
}

bool is_ip_address(std::string_view host) {
  if (host.starts_with('[')) return true;
  return !host.empty() &&
         std::all_of(host.begin(), host.end(), [](char c) { return is_digit(c) || c == '.'; });
}

bool is_loopback(std::string_view host) {
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && is_ip_address(host));
}

}  // namespace lynxdb::s3
