// One process at a time in a directory.
#pragma once

#include <chrono>
#include <string>

#include "platform/base/result.h"

namespace lynxdb::io {

// Held until it is destroyed or the process ends, however it ends. Movable.
class DirectoryLock {
 public:
  // Locks the file lynxdb.pid in `directory` (which must exist) and writes the process id into it,
  // for people. kConflict when another process (or this one) holds it: the message says which. kIo.
  // Waits for readers, and gives kConflict if they are still there after `patience`.
  static Result<DirectoryLock> acquire(const std::string& directory,
                                       std::chrono::seconds patience = std::chrono::minutes(1));
  // For a reader, for which acquire() waits. Writes nothing. Same errors.
  static Result<DirectoryLock> acquire_shared(const std::string& directory);
  // Whether a process holds it. Writes nothing. Errors: kIo.
  static Result<bool> is_held(const std::string& directory);

  DirectoryLock(DirectoryLock&& other) noexcept;
  DirectoryLock& operator=(DirectoryLock&& other) noexcept;
  ~DirectoryLock();

 private:
  explicit DirectoryLock(int descriptor) : descriptor_(descriptor) {}

  int descriptor_ = -1;
};

}  // namespace lynxdb::io
