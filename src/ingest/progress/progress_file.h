// The file in which a client saves how far it has sent (docs/formats/progress.md). It holds one
// Progress, written atomically, and then any appended ones, which are merged into it on reading.
// The caller keeps other writers out. Errors name the file.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ingest/progress/old_formats.h"
#include "platform/base/result.h"
#include "platform/io/directory_lock.h"
#include "platform/io/file.h"
#include "progress.pb.h"

namespace lynxdb::progress {

// Nullopt if there is no file. One in an earlier format goes to `read_old`. Errors: kIo, kTooNew,
// kOutOfBudget above 1 GB, and kCorruption with `remedy` as its suggestion.
Result<std::optional<Progress>> load(io::FileSystem& files, const std::string& path,
                                     OldReader read_old, std::string_view remedy);

// Both are durable when they return. After a crash, the change is whole or absent. append() is only
// for a file that this process has replaced, and has not failed to append to since. Errors: kIo.
Result<> replace(io::FileSystem& files, const std::string& path, const Progress& progress);
Result<> append(io::FileSystem& files, const std::string& path, const Progress& more);

// $XDG_STATE_HOME/lynxdb/KIND or ~/.local/state/lynxdb/KIND. Errors: kInvalidArgument if neither
// variable is set.
Result<std::string> default_directory(std::string_view kind);

// Creates the directory and locks it. From now on the process creates only private files, because
// progress holds log lines. Errors: kIo, and kConflict with `remedy` as its suggestion.
Result<io::DirectoryLock> lock_directory(const std::string& path, std::string_view remedy);

}  // namespace lynxdb::progress
