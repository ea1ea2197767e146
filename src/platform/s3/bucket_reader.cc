#include "platform/s3/bucket_reader.h"

#include <algorithm>
#include <list>
#include <utility>

#include <fmt/format.h>

#include "platform/s3/client.h"
#include "platform/s3/curl_client.h"
#include "platform/s3/profile_file.h"
#include "platform/s3/service_errors.h"

namespace lynxdb::s3 {
namespace {

constexpr std::size_t kUnpackedBytesMax = std::size_t{128} << 20U;

Result<std::string> common_endpoint(const Environment& environment) {
  const FoundProfile profile = TRY(read_profile(io::posix(), environment));
  return environment("AWS_ENDPOINT_URL").value_or(profile.value("endpoint_url"));
}

// `endpoint` serves every service, STS included, unless it is empty.
std::vector<CredentialSource> reader_sources(const Environment& environment,
                                             const std::string& endpoint, const std::string& region,
                                             CurlClient& http) {
  const auto with_sts = [environment, endpoint](const std::string& name) {
    std::optional<std::string> value = environment(name);
    if (!value && name == "AWS_ENDPOINT_URL_STS" && !endpoint.empty()) value = endpoint;
    return value;
  };
  const SourceContext context{with_sts, &io::posix(), &http, region};
  const auto role = environment("LYNXDB_S3_ROLE_ARN");
  if (!role) return default_sources(context);
  return {role_source(context, {*role, environment("LYNXDB_S3_EXTERNAL_ID").value_or("")})};
}

// S3Client's remedies name the server's settings, which do not apply here.
Error reader_error(const S3Client& client, const S3Response& response, bool is_listing) {
  Error error = client.error_of(response);
  const std::string& code = response.error.code;
  if (code == "InvalidObjectState") {
    error.message = "the object is archived";
    error.suggestion = "restore it first, for example with `aws s3api restore-object`";
  } else if (code == "NoSuchKey" && !is_listing) {
    error.message = "the object was deleted after it was listed";
  } else if (code == "AccessDenied" || code.starts_with("KMS")) {
    error.suggestion =
        is_listing
            ? "the credentials need s3:ListBucket on the bucket; to assume a role in another "
              "account, set LYNXDB_S3_ROLE_ARN"
            : "the credentials need s3:GetObject, and kms:Decrypt if the object has a KMS key";
  } else if (code.empty() && response.http.status / 100 == 4 && is_listing) {
    error.suggestion = "this does not look like an S3 service; check AWS_ENDPOINT_URL";
  } else if (is_about_settings(response.http, response.error)) {
    error.suggestion = "check the bucket's name, the credentials, AWS_REGION and AWS_ENDPOINT_URL";
  }
  return error;
}

class SignedBucketReader final : public BucketReader {
 public:
  SignedBucketReader(S3Options options, Address address, std::string prefix,
                     const Environment& environment, const std::string& common_endpoint)
      : options_(std::move(options)),
        prefix_(std::move(prefix)),
        http_({.ca_file = environment("AWS_CA_BUNDLE").value_or("")}),
        credentials_(reader_sources(environment, common_endpoint, address.region(), http_),
                     base::real_clock()) {
    clients_.emplace_back(options_, std::move(address), http_, credentials_, base::real_clock());
  }

  const std::string& prefix() const override { return prefix_; }
  std::string url_of(std::string_view key) const override {
    return fmt::format("s3://{}/{}", options_.bucket, key);
  }

  Result<BucketPage> list(const std::string& token) override {
    Result<BucketPage> page = list_page(token);
    if (!page) return std::move(page).error().in("cannot list " + url_of(prefix_));
    return page;
  }

  Result<std::string> read(const BucketObject& object, std::uint64_t offset,
                           std::uint64_t size) override {
    if (offset >= object.size_bytes || size == 0) return std::string();
    Result<std::string> bytes =
        read_part(object, offset, std::min(size, object.size_bytes - offset));
    if (!bytes) return std::move(bytes).error().in("cannot read " + url_of(object.key));
    return bytes;
  }

  void cancel() override {
    const base::MutexLock lock(mutex_);
    for (S3Client& each : clients_) each.cancel();
  }

 private:
  Result<BucketPage> list_page(const std::string& token) {
    S3Request request{.query = {{"list-type", "2"}, {"encoding-type", "url"}, {"prefix", prefix_}},
                      .response_bytes_max = 8U << 20U};
    if (!token.empty()) request.query.emplace_back("continuation-token", token);
    const S3Response response = TRY(send(request));
    if (response.http.status != 200) return reader_error(client(), response, true);
    ObjectList found = TRY(parse_object_list(response.http.body));
    if (found.more && (found.next_token.empty() || found.next_token == token))
      return Error{ErrorCode::kParse, "the listing makes no progress",
                   "the service must support ListObjectsV2"};
    BucketPage page{{}, found.more ? found.next_token : ""};
    for (std::size_t i = 0; i < found.objects.size(); ++i) {
      io::ObjectInfo& object = found.objects[i];
      if (object.size_bytes == 0 && object.key.ends_with('/')) continue;
      if (std::ranges::any_of(found.etags[i],
                              [](char c) { return static_cast<unsigned char>(c) < ' '; }))
        return Error{ErrorCode::kParse, "an ETag has control characters"};
      page.objects.push_back({std::move(object.key), object.size_bytes, std::move(found.etags[i]),
                              object.modified_ns});
    }
    return page;
  }

  Result<std::string> read_part(const BucketObject& object, std::uint64_t offset,
                                std::uint64_t size) {
    S3Request request{.key = object.key,
                      .headers = {{"Range", fmt::format("bytes={}-{}", offset, offset + size - 1)}},
                      .accepts_gzip = true};
    request.response_bytes_max =
        std::max<std::size_t>(size, offset == 0 ? kUnpackedBytesMax : request.response_bytes_max);
    if (!object.etag.empty()) request.headers.emplace_back("If-Match", '"' + object.etag + '"');
    Result<S3Response> sent = send(request);
    if (!sent && sent.error().code == ErrorCode::kCorruption && offset == 0)
      return Error{ErrorCode::kIo, "the service sends the object only whole, and it exceeds 128 MB",
                   "download it and read the file, or store it without a Content-Encoding"};
    S3Response response = TRY(std::move(sent));
    const int status = response.http.status;
    // Not every service honours If-Match. One that unpacks the object marks its ETag as weak.
    std::string_view etag = response.http.header("etag");
    etag = unquoted_etag(etag.substr(etag.starts_with("W/") ? 2 : 0));
    if (status == 412 || status == 416 ||
        (status < 300 && !etag.empty() && !object.etag.empty() && etag != object.etag))
      return Error{ErrorCode::kConflict, "the object was overwritten after it was listed"};
    if (status >= 300) return reader_error(client(), response, false);
    if (status == 206 ? response.http.body.size() != size : offset != 0)
      return Error{ErrorCode::kIo, "the service did not return the requested range"};
    return std::move(response.http.body);
  }

  // Moves to the bucket's region, once.
  Result<S3Response> send(const S3Request& request) {
    S3Client& asked = client();
    S3Response response = TRY(asked.send(request));
    const std::string_view region = response.error.region.empty()
                                        ? response.http.header("x-amz-bucket-region")
                                        : response.error.region;
    if (response.http.status < 300 || region.empty() || region == asked.address().region())
      return response;
    Address address = TRY(Address::of(options_, region));
    {
      const base::MutexLock lock(mutex_);
      if (clients_.size() == 1)
        clients_.emplace_back(options_, std::move(address), http_, credentials_,
                              base::real_clock());
    }
    return client().send(request);
  }

  S3Client& client() {
    const base::MutexLock lock(mutex_);
    return clients_.back();
  }

  const S3Options options_;
  const std::string prefix_;
  CurlClient http_;
  CredentialChain credentials_;
  base::Mutex mutex_;
  std::list<S3Client> clients_ GUARDED_BY(mutex_);  // Another thread may still use the first.
};

}  // namespace

Result<S3Options> options_of_url(std::string_view url, const Environment& environment) {
  const std::string_view path = is_bucket_url(url) ? url.substr(url.find('/') + 2) : "";
  S3Options options{.bucket = std::string(path.substr(0, path.find('/')))};
  if (!Address::of(options, "us-east-1"))
    return Error{ErrorCode::kInvalidArgument, "the s3:// URL has an invalid bucket name",
                 "write s3://BUCKET/PREFIX"};
  options.endpoint = environment("AWS_ENDPOINT_URL_S3").value_or(TRY(common_endpoint(environment)));
  options.region = TRY(default_region(io::posix(), environment));
  if (const auto ours = environment("LYNXDB_STORAGE_S3_ENDPOINT");
      ours && options.endpoint.empty()) {
    options.endpoint = *ours;
    options.region = environment("LYNXDB_STORAGE_S3_REGION").value_or(options.region);
  }
  if (!options.endpoint.empty()) {
    if (auto parsed = parse_url(options.endpoint); !parsed)
      return std::move(parsed).error().in("the S3 endpoint");
    options.force_path_style = environment("LYNXDB_STORAGE_S3_FORCE_PATH_STYLE") != "false";
  }
  options.prefix = path.substr(std::min(path.size(), options.bucket.size() + 1));
  return options;
}

Result<std::unique_ptr<BucketReader>> BucketReader::open(std::string_view url,
                                                         const Environment& environment) {
  S3Options options = TRY(options_of_url(url, environment));
  std::string prefix = std::exchange(options.prefix, "");
  Address address = TRY(Address::of(options, options.region));
  const std::string common = TRY(common_endpoint(environment));
  return std::unique_ptr<BucketReader>(std::make_unique<SignedBucketReader>(
      std::move(options), std::move(address), std::move(prefix), environment, common));
}

}  // namespace lynxdb::s3
