// When events come in faster than they are flushed, appends wait for the flush that is running: a
// sender that is refused stays away for a second or more, mostly long after there is room again.
//
// A flush frees its memory only at its end. So the last part of the memory is given out as the
// flush goes on. Senders then have short waits instead of a long one, and there is work for the
// cores while the flush waits for the disk.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "platform/base/mutex.h"

namespace lynxdb::storage {

// Thread-safe.
class FlushPace {
 public:
  // `patience`: a flush that takes longer is in trouble, and nobody waits for it.
  FlushPace(std::size_t threshold_bytes, std::chrono::milliseconds patience)
      : threshold_bytes_(threshold_bytes), patience_(patience) {}

  void begin() EXCLUDES(mutex_);
  // So many of the flush's rows are encoded. After all of them it has only to sync its files.
  void advance(std::size_t rows, std::size_t of_rows) EXCLUDES(mutex_);
  void end() EXCLUDES(mutex_);

  // Whether no append would wait at this use of memory, wherever a flush is.
  bool is_ample(std::size_t used_bytes) const;
  // Returns when the memory in use leaves room for an append, or the flush has ended or is overdue.
  void await_room(const std::function<std::size_t()>& used_bytes) EXCLUDES(mutex_);

 private:
  const std::size_t threshold_bytes_;
  const std::chrono::milliseconds patience_;
  base::Mutex mutex_;
  base::CondVar changed_;
  bool is_flushing_ GUARDED_BY(mutex_) = false;
  std::uint64_t flushes_ GUARDED_BY(mutex_) = 0;
  std::chrono::steady_clock::time_point due_ GUARDED_BY(mutex_);
  std::size_t withheld_bytes_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::storage
