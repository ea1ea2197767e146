// Reading, replacing, copying and removing files in one call.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::io {

// Up to `size` bytes from `offset`; fewer only at the end of the file.
Result<std::string> read_bytes(File& file, std::uint64_t offset, std::size_t size);

// All of the file. kNotFound; kOutOfBudget when it has more than `bytes_max`; kIo.
Result<std::string> read_file(FileSystem& files, const std::string& path, std::uint64_t bytes_max);

// Makes or replaces the file: after a crash it holds its old bytes or the new ones, and the new
// ones once this has returned. Uses `path`.tmp, which one writer at a time may do. Errors: kIo.
Result<> replace_file(FileSystem& files, const std::string& path, std::string_view bytes);

// Creates `to` and syncs it. kNotFound; kConflict when `to` exists; kIo.
Result<> copy_file(FileSystem& files, const std::string& from, const std::string& to);

Result<> remove_if_present(FileSystem& files, const std::string& path);

}  // namespace lynxdb::io
