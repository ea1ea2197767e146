// Removes what a crash left of an upload, which may hold erased events or a delete's filter.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::deletes {

// Watches the uploads that were unfinished at its first step. Nothing shows whether their writer
// still lives, so one that stops growing is aborted; a writer that was only slow is told
// to try again.
class UploadSweep {
 public:
  static constexpr std::chrono::seconds kAbandonedAfter{5};

  // True once all of them are finished or aborted. The step after that begins a new sweep.
  // Errors: those of the object store.
  Result<bool> step(io::ObjectStore& objects, const base::Clock& clock);

 private:
  struct Progress {
    std::uint64_t size_bytes = 0;
    base::Clock::Monotonic since;
  };

  std::optional<std::map<std::string, Progress>> watched_;
};

}  // namespace lynxdb::deletes
