// The LOCATION argument of `backup`, `restore` and `verify --repair`.
#pragma once

#include <memory>
#include <string>

#include "cli/session.h"
#include "storage/backup/repository.h"

namespace lynxdb::cli {

struct BackupLocation {
  std::unique_ptr<io::ObjectStore> store;
  backup::Repository repository;
};

// `text` is s3://BUCKET/PREFIX, file:///DIRECTORY or a directory.
Result<BackupLocation> open_backup_location(const Session& session, const std::string& text,
                                            bool create = false);

// `path` is BUCKET/PREFIX.
Result<std::unique_ptr<io::ObjectStore>> open_bucket(const Session& session,
                                                     const std::string& path);

// --endpoint and --region.
void declare_location_flags(FlagSet& flags, Arguments& arguments);

}  // namespace lynxdb::cli
