#include "platform/io/directory_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

#include "platform/base/runtime.h"

namespace lynxdb::io {
namespace {

Error errno_error(const std::string& what) {
  const int code = errno;
  return Error{ErrorCode::kIo, what + ": " + std::generic_category().message(code)};
}

// The holder's process id, as it wrote it; "?" when it did not get to it.
std::string holder(int descriptor) {
  std::array<char, 32> text{};
  const ssize_t size = ::pread(descriptor, text.data(), text.size(), 0);
  std::string_view line(text.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  line = line.substr(0, line.find('\n'));
  return line.empty() ? "?" : std::string(line);
}

Error in_use(const std::string& directory, int descriptor) {
  return Error{ErrorCode::kConflict, directory + " is in use by process " + holder(descriptor),
               "stop that process, or give this one another data directory"};
}

}  // namespace

Result<DirectoryLock> DirectoryLock::acquire(const std::string& directory,
                                             std::chrono::seconds patience) {
  const std::string path = directory + "/lynxdb.pid";
  constexpr mode_t kOwnerAndGroup = 0640;
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, kOwnerAndGroup);
  if (descriptor < 0) return errno_error("open " + path);
  DirectoryLock lock(descriptor);
  const auto deadline = base::steady_now() + patience;
  while (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return errno_error("lock " + path);
    // Only readers admit another reader.
    if (::flock(descriptor, LOCK_SH | LOCK_NB) != 0) return in_use(directory, descriptor);
    ::flock(descriptor, LOCK_UN);
    if (base::steady_now() >= deadline)
      return Error{ErrorCode::kConflict, directory + " is being inspected",
                   "try again when `lynxdb doctor` has finished, or stop it"};
    base::sleep_for(std::chrono::milliseconds(20));
  }
  const std::string text = std::to_string(::getpid()) + "\n";
  const bool written =
      ::ftruncate(descriptor, 0) == 0 &&
      ::pwrite(descriptor, text.data(), text.size(), 0) == static_cast<ssize_t>(text.size());
  if (!written) return errno_error("write " + path);
  return lock;
}

Result<DirectoryLock> DirectoryLock::acquire_shared(const std::string& directory) {
  const std::string path = directory + "/lynxdb.pid";
  DirectoryLock lock(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (lock.descriptor_ >= 0 && ::flock(lock.descriptor_, LOCK_SH | LOCK_NB) == 0) return lock;
  // A file that root created here would keep the server's user out.
  if (errno == ENOENT) return lock;
  if (errno == EWOULDBLOCK) return in_use(directory, lock.descriptor_);
  return errno_error("lock " + path);
}

Result<bool> DirectoryLock::is_held(const std::string& directory) {
  const Result<DirectoryLock> lock = acquire_shared(directory);
  if (!lock && lock.error().code != ErrorCode::kConflict) return lock.error();
  return !lock.has_value();
}

DirectoryLock::DirectoryLock(DirectoryLock&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)) {}

DirectoryLock& DirectoryLock::operator=(DirectoryLock&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  return *this;
}

DirectoryLock::~DirectoryLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace lynxdb::io
