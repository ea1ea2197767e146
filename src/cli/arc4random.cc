// The static libstdc++, libarchive and c-ares ask for these functions, which glibc has from 2.36
// on. With ours the program starts where glibc is 2.34. Both are needed, or the linker takes the
// other from libbsd, whose object file defines them together.
#include <sys/random.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

extern "C" void arc4random_buf(void* buffer, std::size_t size) noexcept {
  for (std::size_t filled = 0; filled < size;) {
    const ssize_t got = ::getrandom(static_cast<char*>(buffer) + filled, size - filled, 0);
    if (got < 0 && errno != EINTR) std::abort();
    if (got > 0) filled += static_cast<std::size_t>(got);
  }
}

extern "C" std::uint32_t arc4random() noexcept {
  std::uint32_t value = 0;
  arc4random_buf(&value, sizeof value);
  return value;
}
