#include "platform/s3/uri.h"

#include <absl/strings/str_join.h>

#include <algorithm>

#include "platform/base/ascii.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::s3 {
namespace {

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
  return absl::StrJoin(encoded, "&", absl::PairFormatter("="));
}

Result<Url> parse_url(std::string_view text) {
  Url url = curl::split_url(text).value_or(Url());
  if (url.host.empty() || url.has_more || !is_path(url.path)) return bad_url();
  // A Host header names no port that the scheme implies, and the signature must cover what is sent.
  if (url.port == (url.tls ? "443" : "80")) url.port.clear();
  return url;
}

bool is_ip_address(std::string_view host) {
  if (host.starts_with('[')) return true;
  return !host.empty() && std::all_of(host.begin(), host.end(),
                                      [](char c) { return base::is_digit(c) || c == '.'; });
}

}  // namespace lynxdb::s3
