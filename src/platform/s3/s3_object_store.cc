#include "platform/s3/s3_object_store.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "platform/base/hex.h"
#include "platform/base/numbers.h"
#include "platform/base/stop_scope.h"
#include "platform/s3/bulk_delete.h"
#include "platform/s3/checksum.h"
#include "platform/s3/curl_client.h"
#include "platform/s3/iso_time.h"
#include "platform/s3/listing.h"
#include "platform/s3/multipart_upload.h"
#include "platform/s3/profile_file.h"

namespace lynxdb::s3 {
namespace {

// Room for an error's XML where little else is asked for.
constexpr std::size_t kErrorBytesMax = 64U << 10U;
// 1,000 keys of 1,024 bytes, each as %XX, and what is said about them.
constexpr std::size_t kListBytesMax = 8U << 20U;

CurlClient::Options http_options(const S3ObjectStore::Machine& machine,
                                 std::size_t connections_max) {
  return {.connections_max = std::max<std::size_t>(connections_max, 1),
          .ca_file = machine.environment("AWS_CA_BUNDLE").value_or("")};
}

Result<std::string> read_range(io::File& file, io::ByteRange range) {
  std::string bytes(static_cast<std::size_t>(range.size), '\0');
  if (TRY(file.read_at(range.offset, std::as_writable_bytes(std::span(bytes)))) != range.size) {
    return Error{ErrorCode::kCorruption, "the file became shorter while it was read"};
  }
  return bytes;
}

// Of an answer to HEAD.
Result<io::ObjectInfo> object_info(const std::string& key, const HttpResponse& response) {
  const auto size = base::to_number<std::uint64_t>(response.header("content-length"));
  const auto modified = parse_http_time(response.header("last-modified"));
  if (!size || !modified) return Error{ErrorCode::kParse, "the response has no length or time"};
  return io::ObjectInfo{key, *size, *modified};
}

Error shorter_than_asked(io::ByteRange range) {
  return Error{
      ErrorCode::kCorruption,
      fmt::format("it is shorter than what is wanted, {} bytes from {}", range.size, range.offset)};
}

}  // namespace

Result<std::unique_ptr<S3ObjectStore>> S3ObjectStore::open(const S3Options& options,
                                                           Machine machine) {
  std::string region = options.region;
  if (region.empty()) region = TRY(default_region(*machine.file_system, machine.environment));
  Address address = TRY(Address::of(options, region));
  return std::unique_ptr<S3ObjectStore>(
      new S3ObjectStore(options, std::move(machine), std::move(region), std::move(address)));
}

S3ObjectStore::S3ObjectStore(const S3Options& options, Machine machine, std::string region,
                             Address address)
    : options_(options),
      machine_(std::move(machine)),
      credential_http_(http_options(machine_, 1)),
      http_(http_options(machine_, options.connections_max)),
      credentials_(default_sources({.environment = machine_.environment,
                                    .file_system = machine_.file_system,
                                    .http = &credential_http_,
                                    .region = std::move(region),
                                    .clock = machine_.clock}),
                   *machine_.clock),
      client_(options, std::move(address), http_, credentials_, *machine_.clock) {}

template <typename T>
Result<T> S3ObjectStore::finish(std::string_view operation, std::string_view key,
                                Result<T> result) {
  if (result) return result;
  // A query that has its rows breaks off what it was reading ahead: nothing is wrong with the
  // store.
  if (result.error().code != ErrorCode::kNotFound && !base::must_stop()) {
    errors_.fetch_add(1, std::memory_order_relaxed);
  }
  return std::move(result).error().in(fmt::format("S3 {} {}", operation, key));
}

Result<> S3ObjectStore::put(std::string_view key, std::string_view bytes) {
  TRY(io::check_object_key(key));
  return finish("put", key, put_bytes(std::string(key), bytes));
}

Result<bool> S3ObjectStore::put_new(std::string_view key, std::string_view bytes) {
  TRY(io::check_object_key(key));
  // Cloud Storage has conditions only in headers of its own.
  if (refuses_conditions_ || client_.address().is_gcs()) return ObjectStore::put_new(key, bytes);
  Result<> stored = put_bytes(std::string(key), bytes, /*if_absent=*/true);
  if (stored) return true;
  if (stored.error().code == ErrorCode::kConflict) return false;
  if (stored.error().code != ErrorCode::kInvalidArgument)
    return finish("put", key, std::move(stored)).error();
  // Services refuse the header in different ways. It was the cause if a plain write succeeds.
  const bool is_new = TRY(ObjectStore::put_new(key, bytes));
  refuses_conditions_ = is_new;
  return is_new;
}

Result<> S3ObjectStore::put_bytes(const std::string& key, std::string_view bytes, bool if_absent) {
  const Md5 digest = md5(bytes);
  S3Request request;
  request.method = "PUT";
  request.key = key;
  request.headers = {{"Content-MD5", to_base64(as_text(digest))},
                     {"Content-Type", "application/octet-stream"}};
  if (if_absent) request.headers.push_back({"If-None-Match", "*"});
  request.body = bytes;
  const S3Response response = TRY(client_.send(request));
  if (if_absent && response.http.status == 412) return Error{ErrorCode::kConflict, "it exists"};
  if (if_absent && response.http.status == 409)
    return Error{ErrorCode::kUnavailable, "another request is changing it"};
  if (response.http.status != 200) return client_.error_of(response);
  const std::string etag = base::to_hex(as_text(digest));
  if (unquoted_etag(response.http.header("etag")) == etag) return {};
  const auto read = [bytes](io::ByteRange range) {
    return Result<std::string>(std::string(bytes.substr(range.offset, range.size)));
  };
  return check_stored(key, {bytes.size(), etag, read}, true);
}

Result<> S3ObjectStore::check_stored(const std::string& key, const Given& given, bool is_ours) {
  const S3Response head = TRY(ask_head(key));
  const io::ObjectInfo stored = TRY(object_info(key, head.http));
  if (stored.size_bytes != given.size_bytes) {
    return Error{ErrorCode::kCorruption, fmt::format("the service stored {} bytes of {}",
                                                     stored.size_bytes, given.size_bytes)};
  }
  if (unquoted_etag(head.http.header("etag")) == given.etag) return {};
  // What arrived had the MD5 that we gave, else the service had refused it.
  if (is_ours && is_encrypted_with_keys(head.http)) return {};
  return compare_bytes(key, given);
}

Result<> S3ObjectStore::compare_bytes(const std::string& key, const Given& given) {
  constexpr std::uint64_t kPieceBytes = 8U << 20U;  // Two of them are held.
  for (std::uint64_t offset = 0; offset < given.size_bytes; offset += kPieceBytes) {
    const io::ByteRange range{offset, std::min(kPieceBytes, given.size_bytes - offset)};
    const auto stored = TRY(get_range(key, range));
    if (stored != TRY(given.read(range)))
      return Error{ErrorCode::kCorruption, "the service stored other bytes than it was given"};
  }
  return {};
}

Result<> S3ObjectStore::put_file(std::string_view key, io::File& file) {
  TRY(io::check_object_key(key));
  return finish("put", key, put_any_file(std::string(key), file));
}

Result<> S3ObjectStore::put_any_file(const std::string& key, io::File& file) {
  const std::uint64_t size = TRY(file.size());
  const std::uint64_t part_bytes = part_size_for(size, options_.part_bytes);
  const auto read = [&file](io::ByteRange range) { return read_range(file, range); };
  if (size <= part_bytes) return put_bytes(key, TRY(read({0, size})));
  const Uploaded uploaded =
      TRY(upload_in_parts(client_, key, read, size, part_bytes, options_.attempts_max));
  if (uploaded.kind == Uploaded::Kind::kSame) return {};
  const bool is_ours = uploaded.kind == Uploaded::Kind::kUnknown;
  Result<> checked = check_stored(key, {size, uploaded.etag, read}, is_ours);
  if (checked || is_ours) return checked;
  return Error{ErrorCode::kUnavailable, "the service lost the upload before it was complete"};
}

Result<std::string> S3ObjectStore::get(std::string_view key, io::ByteRange range) {
  TRY(io::check_object_key(key));
  return finish("get", key, get_range(std::string(key), range));
}

Result<std::string> S3ObjectStore::get_range(const std::string& key, io::ByteRange range) {
  if (range.size == 0) {  // HTTP cannot ask for nothing.
    const io::ObjectInfo stored = TRY(head_object(key));
    return stored.size_bytes < range.offset ? Result<std::string>(shorter_than_asked(range))
                                            : Result<std::string>(std::string());
  }
  const std::uint64_t last = range.offset + range.size - 1;
  if (last < range.offset) return shorter_than_asked(range);
  S3Request request;
  request.key = key;
  request.headers = {{"Range", fmt::format("bytes={}-{}", range.offset, last)}};
  request.response_bytes_max =
      static_cast<std::size_t>(std::max<std::uint64_t>(range.size, kErrorBytesMax));
  request.is_probe = range.size == 1;
  request.is_hedged = !request.is_probe;
  S3Response response = TRY(client_.send(request));
  if (response.http.status == 416) return shorter_than_asked(range);
  if (response.http.status >= 300) return client_.error_of(response);
  std::string bytes = std::move(response.http.body);
  // A service may answer the whole object to those who ask for all of it.
  const bool is_range = response.http.status == 206 || range.offset == 0;
  if (!is_range || bytes.size() != range.size) return shorter_than_asked(range);
  return bytes;
}

Result<io::ObjectInfo> S3ObjectStore::head(std::string_view key) {
  TRY(io::check_object_key(key));
  return finish("head", key, head_object(std::string(key)));
}

Result<S3Response> S3ObjectStore::ask_head(const std::string& key) {
  S3Response response = TRY(client_.send({.method = "HEAD", .key = key}));
  if (response.http.status != 200) return client_.error_of(response);
  return response;
}

Result<io::ObjectInfo> S3ObjectStore::head_object(const std::string& key) {
  return object_info(key, TRY(ask_head(key)).http);
}

Result<io::ObjectPage> S3ObjectStore::list(std::string_view prefix, std::string_view after,
                                           std::size_t limit) {
  if (limit == 0 || limit > kListMax) {
    return Error{ErrorCode::kInvalidArgument, "list: the limit is 1 to 1000"};
  }
  const auto request = [&](const std::string& token, std::size_t keys_max) {
    return request_list(prefix, after, token, keys_max);
  };
  return finish("list", prefix, fill_page(request, after, limit, options_.empty_pages_max));
}

Result<ObjectList> S3ObjectStore::request_list(std::string_view prefix, std::string_view after,
                                               const std::string& token, std::size_t limit) {
  const std::string& ours = client_.address().prefix();
  S3Request request;
  request.query = {{"list-type", "2"},
                   {"encoding-type", "url"},
                   {"max-keys", std::to_string(limit)},
                   {"prefix", ours + std::string(prefix)}};
  if (!token.empty()) {
    request.query.emplace_back("continuation-token", token);
  } else if (!after.empty()) {
    request.query.emplace_back("start-after", ours + std::string(after));
  }
  request.response_bytes_max = kListBytesMax;
  const S3Response response = TRY(client_.send(request));
  if (response.http.status != 200) {
    Error error = client_.error_of(response);
    // There is no object to be found: whatever is missing, a person must look.
    if (error.code == ErrorCode::kNotFound) error.code = ErrorCode::kInvalidArgument;
    return error;
  }
  ObjectList page = TRY(parse_object_list(response.http.body));
  for (io::ObjectInfo& object : page.objects) {
    if (!object.key.starts_with(ours)) return Error{ErrorCode::kParse, "a key outside the prefix"};
    object.key.erase(0, ours.size());
  }
  return page;
}

Result<> S3ObjectStore::remove(std::span<const std::string> keys) {
  for (const std::string& key : keys) TRY(io::check_object_key(key));
  if (keys.empty()) return {};
  const std::string which = keys.size() == 1 ? keys.front() : std::to_string(keys.size()) + " keys";
  return finish("delete", which, delete_objects(client_, keys, options_.attempts_max));
}

Result<BucketCosts> S3ObjectStore::bucket_costs() {
  const S3Response versioning = TRY(client_.send({.query = {{"versioning", ""}}}));
  if (versioning.http.status != 200) return client_.error_of(versioning);
  const bool has_versions = TRY(parse_versioning(versioning.http.body));
  const S3Response lifecycle = TRY(client_.send({.query = {{"lifecycle", ""}}}));
  LifecycleRules rules;  // 404: there are none.
  if (lifecycle.http.status == 200) {
    rules = TRY(parse_lifecycle(lifecycle.http.body, client_.address().prefix()));
  } else if (lifecycle.http.status != 404) {
    return client_.error_of(lifecycle);
  }
  // Other services clean up after uploads by themselves, or say so in words of their own.
  const bool bills_parts = options_.endpoint.empty() || client_.address().is_gcs();
  return BucketCosts{.keeps_old_versions = has_versions && !rules.expires_old_versions,
                     .keeps_lost_uploads = bills_parts && !rules.ends_lost_uploads,
                     .has_versions = has_versions,
                     .may_soft_delete = client_.address().is_gcs(),
                     .harmful_rules = std::move(rules.harmful)};
}

void S3ObjectStore::cancel() {
  credential_http_.cancel();
  client_.cancel();
}

io::ObjectStoreStats S3ObjectStore::stats() const {
  const S3Client::Counters& counters = client_.counters();
  return {.requests = counters.requests,
          .retries = counters.retries,
          .errors = errors_,
          .bytes_sent = counters.bytes_sent,
          .bytes_received = counters.bytes_received,
          .throttled = counters.throttled,
          .hedges = counters.hedges,
          .read_window = client_.read_window()};
}

}  // namespace lynxdb::s3
