#include "query/files/read_method.h"

#include <algorithm>

namespace lynxdb::query {
namespace {

// Ranges read by each method before the choice is made.
constexpr std::size_t kRangesTried = 4;

}  // namespace

ReadMethod ReadMethodTrial::choose() {
  const base::MutexLock lock(mutex_);
  const Tried& copied = tried_[static_cast<std::size_t>(ReadMethod::kCopied)];
  const Tried& mapped = tried_[static_cast<std::size_t>(ReadMethod::kMapped)];
  if (copied.ranges >= kRangesTried && mapped.ranges >= kRangesTried) {
    return mapped.least_ns_per_byte < copied.least_ns_per_byte ? ReadMethod::kMapped
                                                               : ReadMethod::kCopied;
  }
  return chosen_++ % 2 == 0 ? ReadMethod::kCopied : ReadMethod::kMapped;
}

void ReadMethodTrial::took(ReadMethod method, std::uint64_t bytes,
                           std::chrono::nanoseconds elapsed) {
  if (bytes == 0) return;
  const double ns_per_byte = static_cast<double>(elapsed.count()) / static_cast<double>(bytes);
  const base::MutexLock lock(mutex_);
  Tried& tried = tried_[static_cast<std::size_t>(method)];
  if (tried.ranges >= kRangesTried) return;
  tried.least_ns_per_byte =
      tried.ranges == 0 ? ns_per_byte : std::min(tried.least_ns_per_byte, ns_per_byte);
  ++tried.ranges;
}

}  // namespace lynxdb::query
