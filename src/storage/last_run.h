// When a data directory was last in use, for versions that recorded no trusted time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "io/file.h"

namespace lynxdb::storage {

// The modification time of the last flush's deduplication snapshot, or else of the oldest log file.
// Call it before opening the store. Nothing for a new directory, and for one that cannot be read,
// which opening the store reports.
std::optional<std::int64_t> last_run_ns(io::FileSystem& files, const std::string& data_directory);

}  // namespace lynxdb::storage
