// URLs of S3 services: taken apart, and made of parts that may hold any bytes.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "platform/curl/url.h"

namespace lynxdb::s3 {

// As base::percent_encode, but slashes stay: for keys in paths.
std::string percent_encode_path(std::string_view path);
// The bytes that %XX stand for. kParse on a % without two hex digits.
Result<std::string> percent_decode(std::string_view text);

// Names and values before encoding.
using Query = std::vector<std::pair<std::string, std::string>>;
// Sorted and encoded, without the question mark: what is sent and what is signed.
std::string canonical_query(const Query& query);

using curl::Url;

// http:// or https://, host, perhaps port and path. kInvalidArgument for anything else, above all
// user names, passwords and queries, which would end up in messages. The port is empty if
// it is the scheme's.
Result<Url> parse_url(std::string_view text);

// "127.0.0.1", "[::1]": names below which there can be no bucket's name.
bool is_ip_address(std::string_view host);

}  // namespace lynxdb::s3
