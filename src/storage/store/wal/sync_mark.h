// The first write after a sync records how far its file was synced. That
// tells the holes that a power cut leaves in unsynced bytes from damage to synced ones.
//
//   sync_mark := synced_bytes:u64
#pragma once

#include <cstdint>
#include <string>

#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::storage {

std::string encode_sync_mark(std::uint64_t synced_bytes);

// False for a file that was begun by 0.10.0 or older, or cannot be read.
bool begins_with_sync_mark(io::FileSystem& files, const std::string& path);

// Whether all damage in a log file consists of holes, and no mark says that the first was synced.
// A file without an intact mark proves nothing, unless its first write is missing. Errors: kIo,
// kNotFound, and kCorruption for the file's header.
Result<bool> has_only_unsynced_holes(io::FileSystem& files, const std::string& path);

}  // namespace lynxdb::storage
