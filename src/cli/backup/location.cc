#include "cli/backup/location.h"

#include <sys/stat.h>

#include <filesystem>
#include <utility>

#include "node/storage_options.h"
#include "platform/config/server_config.h"
#include "platform/io/local_object_store.h"
#include "platform/s3/s3_object_store.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kS3Scheme = "s3://";
constexpr std::string_view kFileScheme = "file://";

struct LocationFlags {
  std::optional<std::string> endpoint;
  std::optional<std::string> region;
};

Error invalid_backup_location() {
  return Error{ErrorCode::kInvalidArgument, "invalid backup location",
               "use s3://BUCKET/PREFIX or a directory"};
}

Result<std::unique_ptr<io::ObjectStore>> open_backup_directory(const std::string& name,
                                                               bool create) {
  std::error_code failed;
  const std::string path = std::filesystem::absolute(name, failed).string();
  if (failed || name.find("://") != std::string::npos) return invalid_backup_location();
  // Opening the store would create the directory.
  if (const auto marker = io::posix().status(path + "/" + std::string(backup::kRepositoryMarker));
      !create && !marker) {
    if (marker.error().code != ErrorCode::kNotFound) return marker.error();
    return Error{ErrorCode::kNotFound, "no backups found",
                 "use the location that was given to `lynxdb backup create`"};
  }
  if (!io::posix().status(path)) {
    TRY(io::posix().create_directories(path));
    ::chmod(path.c_str(), S_IRWXU);  // Some network file systems have no modes.
  }
  return std::unique_ptr<io::ObjectStore>(
      TRY(io::LocalObjectStore::open(io::posix(), path, base::real_clock())));
}

}  // namespace

Result<std::unique_ptr<io::ObjectStore>> open_bucket(const Session& session,
                                                     const std::string& path) {
  const auto config = TRY(config::make_server_config(session.settings, config::this_machine()));
  s3::S3Options options = node::s3_options(config.storage);
  options.bucket = path.substr(0, path.find('/'));
  options.prefix = path.substr(options.bucket.size());
  if (options.bucket.empty()) return invalid_backup_location();
  const auto& own = session.arguments.own<LocationFlags>();
  options.region = own.region.value_or(options.region);
  if (own.endpoint) {
    options.endpoint = *own.endpoint;
    options.force_path_style = true;
  }
  return std::unique_ptr<io::ObjectStore>(TRY(s3::S3ObjectStore::open(options)));
}

Result<BackupLocation> open_backup_location(const Session& session, const std::string& text,
                                            bool create) {
  const std::string path = text.substr(text.starts_with(kFileScheme) ? kFileScheme.size() : 0);
  auto store = text.starts_with(kS3Scheme) ? open_bucket(session, text.substr(kS3Scheme.size()))
                                           : open_backup_directory(path, create);
  if (!store) return std::move(store).error().in(text);
  auto repository = create ? backup::Repository::open_or_create(**store, base::real_clock())
                           : backup::Repository::open(**store, base::real_clock());
  if (!repository) return std::move(repository).error().in(text);
  return BackupLocation{*std::move(store), *repository};
}

void declare_location_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<LocationFlags>();
  flags.value("--endpoint", "URL", own.endpoint,
              "S3 service that holds the backups (default: storage.s3_endpoint, or AWS)");
  flags.value("--region", "NAME", own.region, "region of the backup bucket");
}

}  // namespace lynxdb::cli
