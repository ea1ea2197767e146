// When a data directory was last in use, for versions that recorded no trusted time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "platform/io/file.h"

namespace lynxdb::storage {

// When the log was last written, or a cluster node last started or stopped. Call it before opening
// the store. Nothing for a new directory, and for one that cannot be read, which opening the store
// reports.
std::optional<std::int64_t> last_run_ns(io::FileSystem& files, const std::string& data_directory);

}  // namespace lynxdb::storage
