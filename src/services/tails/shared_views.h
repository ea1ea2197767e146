// The newest events for all live tails of a node: leaders are asked once, however many follow.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "platform/base/mutex.h"
#include "services/queries/event_reader.h"

namespace lynxdb::tails {

// Thread-safe. `reader` must outlive it.
class SharedViews {
 public:
  // Tails look at the same moments, this far apart.
  static constexpr std::chrono::milliseconds kTick{50};
  // Until the next tick. While many tails find nothing, those skip ticks, so that together they
  // cost no more than a few tails. None waits for more than half a second.
  std::chrono::milliseconds until_tick(bool finds_nothing) const;
  // `change`: 1 when a tail begins to find nothing, and -1 when that or the tail ends.
  void count_finding_nothing(int change) { finding_nothing_ += change; }

  explicit SharedViews(queries::EventReader& reader) : reader_(reader) {}

  // Has the events from `from` on. Those who ask at the same tick get the same one, which lives as
  // long as they keep it. Errors: those of EventReader::view(), within seconds.
  Result<std::shared_ptr<queries::QueryView>> view(const query::LogPosition& from) EXCLUDES(mutex_);
  // One of its own, with all events.
  Result<std::shared_ptr<queries::QueryView>> whole_view() { return make({}); }

 private:
  struct Flight;
  Result<std::shared_ptr<queries::QueryView>> make(const query::LogPosition& from);

  queries::EventReader& reader_;
  std::atomic<int> finding_nothing_{0};
  base::Mutex mutex_;
  std::weak_ptr<Flight> flight_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::tails
