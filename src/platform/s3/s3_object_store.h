// An ObjectStore in a bucket of an S3 service: AWS, MinIO, Ceph, R2 and others.
//
// What is sent is signed with its SHA-256 and carries its MD5: a service refuses what arrives
// changed. What it then says it stored (its ETag) is compared once more; where an ETag is not that
// MD5, what is stored is looked at (check_stored).
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "platform/base/clock.h"
#include "platform/io/object_store.h"
#include "platform/s3/client.h"
#include "platform/s3/environment.h"
#include "platform/s3/http.h"
#include "platform/s3/options.h"
#include "platform/s3/xml.h"

namespace lynxdb::s3 {

// What costs money in a bucket that nobody sees.
struct BucketCosts {
  bool keeps_old_versions = false;  // Of objects that were deleted or replaced, for ever.
  bool keeps_lost_uploads = false;  // Parts of uploads that were given up, for ever.
  bool has_versions = false;        // Versioning is on, or was: old versions last at least a while.
  bool may_soft_delete = false;     // Cloud Storage's default, which its S3 API does not show.
  std::vector<std::string> harmful_rules{};  // See LifecycleRules.
};

class S3ObjectStore final : public io::ObjectStore {
 public:
  // What the store looks at beside its options.
  struct Machine {
    Environment environment = process_environment();
    io::FileSystem* file_system = &io::posix();
    const base::Clock* clock = &base::real_clock();
  };

  // Checks the options; asks nobody yet. Errors: kInvalidArgument, kIo (a profile that cannot be
  // read).
  static Result<std::unique_ptr<S3ObjectStore>> open(const S3Options& options, Machine machine);
  static Result<std::unique_ptr<S3ObjectStore>> open(const S3Options& options) {
    return open(options, Machine());
  }

  Result<> put(std::string_view key, std::string_view bytes) override;
  Result<bool> put_new(std::string_view key, std::string_view bytes) override;
  Result<> put_file(std::string_view key, io::File& file) override;
  Result<std::string> get(std::string_view key, io::ByteRange range) override;
  Result<io::ObjectInfo> head(std::string_view key) override;
  Result<io::ObjectPage> list(std::string_view prefix, std::string_view after,
                              std::size_t limit) override;
  Result<> remove(std::span<const std::string> keys) override;
  // Errors: as of operations; kInvalidArgument also where the credentials may not see it.
  Result<BucketCosts> bucket_costs();
  void cancel() override;
  io::ObjectStoreStats stats() const override;

 private:
  // What was to be stored.
  struct Given {
    std::uint64_t size_bytes = 0;
    std::string etag{};  // As a service gives it that does not encrypt.
    std::function<Result<std::string>(io::ByteRange)> read{};
  };

  S3ObjectStore(const S3Options& options, Machine machine, std::string region, Address address);

  // Counts a failure, and says where it was.
  template <typename T>
  Result<T> finish(std::string_view operation, std::string_view key, Result<T> result);
  // With `if_absent`: kConflict if the key exists.
  Result<> put_bytes(const std::string& key, std::string_view bytes, bool if_absent = false);
  Result<> put_any_file(const std::string& key, io::File& file);
  Result<std::string> get_range(const std::string& key, io::ByteRange range);
  Result<io::ObjectInfo> head_object(const std::string& key);
  // One request, which starts at `token` if there is one, else after the key `after`.
  Result<ObjectList> request_list(std::string_view prefix, std::string_view after,
                                  const std::string& token, std::size_t limit);
  Result<S3Response> ask_head(const std::string& key);
  // Where the service did not say that it stored what it was given: asks for length and ETag. Where
  // that is another one, too, compares every byte, unless the service says that it encrypts with
  // keys, which changes ETags. `is_ours`: it took this object, and no older one can be in its
  // place. Errors: kCorruption.
  Result<> check_stored(const std::string& key, const Given& given, bool is_ours);
  Result<> compare_bytes(const std::string& key, const Given& given);

  const S3Options options_;
  const Machine machine_;
  CurlClient credential_http_;  // Of its own: S3's may all be waiting.
  CurlClient http_;
  CredentialChain credentials_;
  S3Client client_;
  std::atomic<std::uint64_t> errors_{0};
  std::atomic<bool> refuses_conditions_{false};
};

}  // namespace lynxdb::s3
