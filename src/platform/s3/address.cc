#include "platform/s3/address.h"

#include <algorithm>

#include <fmt/format.h>

#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"
#include "platform/io/object_store.h"
#include "platform/s3/aws_domain.h"

namespace lynxdb::s3 {
namespace {

// S3's rules, and old buckets' upper case and underscores.
bool is_bucket(std::string_view name) {
  return name.size() >= 3 && name.size() <= 255 && name.front() != '.' && name.back() != '.' &&
         !name.contains("..") && std::ranges::all_of(name, [](char c) {
           return base::is_unreserved_in_url(c) && c != '~';
         });
}

// It becomes part of a host name and of a header.
bool is_region(std::string_view region) {
  return !region.empty() && region.size() <= 64 && std::ranges::all_of(region, [](char c) {
    return base::is_alphanumeric(c) || c == '-' || c == '_';
  });
}

Error invalid(std::string message, std::string suggestion) {
  return Error{ErrorCode::kInvalidArgument, std::move(message), std::move(suggestion)};
}

Result<std::string> checked_prefix(std::string_view prefix) {
  prefix = base::trim(prefix, "/");
  if (prefix.empty()) return std::string();
  constexpr std::size_t kBytesMax = 100;  // With our keys it stays below S3's 1,024.
  if (prefix.size() > kBytesMax || !io::check_object_key(prefix)) {
    return invalid("bad S3 prefix \"" + std::string(prefix.substr(0, kBytesMax)) + "\"",
                   "storage.s3_prefix has at most 100 bytes; no part of it is empty or begins "
                   "with a dot");
  }
  return std::string(prefix) + "/";
}

// Whether the bucket can be a part of the host name that DNS and certificates accept.
bool fits_host(std::string_view bucket, const Url& endpoint) {
  const bool is_label =
      bucket.size() <= 63 && !bucket.contains('_') && bucket == base::lower_case(bucket);
  const bool has_dot = bucket.contains('.');
  return is_label && !(endpoint.tls && has_dot) && !is_ip_address(endpoint.host) &&
         endpoint.host != "localhost";
}

}  // namespace

Result<Address> Address::of(const S3Options& options, std::string_view region) {
  if (!is_bucket(options.bucket)) {
    return invalid("bad S3 bucket name",
                   "storage.s3_bucket is the bucket's name alone, such as "
                   "my-logs: no s3://, no slash");
  }
  if (!is_region(region)) return invalid("bad S3 region", "a region is a word such as eu-west-1");
  Address address;
  address.region_ = region;
  address.bucket_ = options.bucket;
  address.prefix_ = TRY(checked_prefix(options.prefix));
  auto url = parse_url(options.endpoint.empty()
                           ? fmt::format("https://s3.{}.{}", region, aws_domain(region))
                           : options.endpoint);
  if (!url) return std::move(url).error().in("storage.s3_endpoint");
  address.url_ = std::move(*url);
  if (!options.force_path_style && fits_host(options.bucket, address.url_)) {
    address.url_.host = options.bucket + "." + address.url_.host;
  } else {
    address.url_.path += "/" + options.bucket;
  }
  return address;
}

std::string Address::object_path(std::string_view key) const {
  return url_.path + "/" + percent_encode_path(bucket_key(key));
}

std::string Address::bucket_path() const { return url_.path.empty() ? "/" : url_.path; }

std::string Address::url(std::string_view path, std::string_view query) const {
  std::string text = url_.origin() + std::string(path);
  if (!query.empty()) text += "?" + std::string(query);
  return text;
}

}  // namespace lynxdb::s3
