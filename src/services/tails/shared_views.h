// The newest events for all live tails of a node: leaders are asked once, however many follow.
#pragma once

#include <chrono>
#include <memory>

#include "platform/base/mutex.h"
#include "services/queries/event_reader.h"

namespace lynxdb::tails {

// Thread-safe. `reader` must outlive it.
class SharedViews {
 public:
  // All tails look at the same moments, this far apart.
  static constexpr std::chrono::milliseconds kTick{50};
  static std::chrono::milliseconds until_tick();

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
  base::Mutex mutex_;
  std::weak_ptr<Flight> flight_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::tails
