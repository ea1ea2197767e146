#include "storage/store/flush_pace.h"

#include <algorithm>

#include "platform/base/runtime.h"

namespace lynxdb::storage {
namespace {

// Twice this part of the memory is withheld: one for the encoding, one for the syncs.
constexpr std::size_t kWithheldPart = 8;

}  // namespace

void FlushPace::begin() {
  const base::MutexLock lock(mutex_);
  is_flushing_ = true;
  ++flushes_;
  due_ = base::steady_now() + patience_;
  withheld_bytes_ = 2 * (threshold_bytes_ / kWithheldPart);
}

void FlushPace::advance(std::size_t rows, std::size_t of_rows) {
  const std::size_t part = threshold_bytes_ / kWithheldPart;
  const std::size_t left = rows >= of_rows ? 0 : 2 * part - part / of_rows * rows;
  const base::MutexLock lock(mutex_);
  withheld_bytes_ = std::min(withheld_bytes_, left);
  changed_.notify_all();
}

void FlushPace::end() {
  const base::MutexLock lock(mutex_);
  is_flushing_ = false;
  changed_.notify_all();
}

bool FlushPace::is_ample(std::size_t used_bytes) const {
  return used_bytes + 2 * (threshold_bytes_ / kWithheldPart) < threshold_bytes_;
}

void FlushPace::await_room(const std::function<std::size_t()>& used_bytes) {
  const base::MutexLock lock(mutex_);
  const std::uint64_t flush = flushes_;
  while (is_flushing_ && flushes_ == flush && used_bytes() + withheld_bytes_ >= threshold_bytes_ &&
         changed_.wait_until(mutex_, due_)) {
  }
}

}  // namespace lynxdb::storage
