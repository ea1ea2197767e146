// The configuration in the words of the storage engine.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "platform/s3/options.h"
#include "storage/store/options.h"

namespace lynxdb::node {

inline std::chrono::milliseconds in_ms(config::Duration duration) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(duration);
}

storage::StoreOptions storage_options(const config::ServerConfig& config);

// Of a bucket that is configured.
s3::S3Options s3_options(const config::StorageConfig& config);
// Where segments go when that is not the data directory: S3, or a shared directory. Null otherwise.
Result<std::unique_ptr<io::ObjectStore>> open_objects(const config::ServerConfig& config);
// Of these, for people; "" otherwise.
std::string objects_name(const config::StorageConfig& config);
// The directory of the objects when they are files of this machine, else "".
std::string objects_directory(const config::StorageConfig& config,
                              const std::string& data_directory);

}  // namespace lynxdb::node
