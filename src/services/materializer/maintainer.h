// Keeps the stored rows of all views up to date, in small steps. Each step ends in one
// compare-and-set of the view's record, so two nodes that both maintain views only waste work.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/periodic_thread.h"
#include "platform/retention/now.h"
#include "platform/retention/rules.h"
#include "query/views/parts.h"
#include "services/deletes/erased_values.h"

namespace lynxdb::materializer {

// step() is for one thread at a time.
class Maintainer {
 public:
  // What it refers to must outlive the maintainer.
  struct Parts {
    metadata::MetadataStore& metadata;
    io::ObjectStore& objects;
    scan::SegmentOpener& segments;
    const base::Clock& clock;
    std::function<retention::Now()> now;
    views::ScanEvents events;
    base::Log log;
    std::function<bool()> is_in_charge{};  // Empty on a single server.
    std::function<retention::PolicyPtr()> policy = [] { return nullptr; };  // Null: keeps all.
    std::size_t memory_bytes = std::size_t{1} << 30U;
    base::MemoryBudget* memory_pool = nullptr;
    views::PartSizes sizes{};
    // Flushed events are stored no more often. Queries read the rest from the events.
    std::chrono::milliseconds store_interval{10'000};
  };

  explicit Maintainer(Parts parts) : parts_(std::move(parts)) {}
  ~Maintainer() { stop(); }

  void start();
  // Does not wait, since the object store may hold up a step until it is cancelled.
  void stop() { is_stopping_ = true; }
  // One step for each view. True if another should follow at once.
  bool step();

 private:
  // Forgotten at a failover, which is harmless.
  struct Pace {
    std::uint64_t revision = 0;  // As this node last saw or wrote it.
    std::int64_t sweep_span_ns = 3'600'000'000'000;
    std::uint64_t events_max = 50'000'000;
    bool has_restarted_next = false;
    bool is_stuck = false;  // The last failure was a costly search, which no retry gets past.
    metadata::Version idle_in = 0;  // There was nothing to do.
    base::Clock::Monotonic idle_until{};
    std::optional<base::Clock::Monotonic> stored{};
    std::optional<base::Clock::Monotonic> failing_since{};
    std::optional<base::Clock::Monotonic> failed{};
    std::map<std::string, deletes::ErasedValues> erased{};  // See VersionUpdate.
  };

  Result<bool> advance(const metadata::State& state, const metadata::View& stored, Pace& pace);
  // Starts or ends the grace period of a retired view. True if that changed its record.
  Result<bool> follow_grace(const metadata::State& state, metadata::View view) const;
  // True if more flushed events are waiting.
  Result<bool> update(const metadata::State& state, const metadata::View& view,
                      metadata::ViewVersion& version, Pace& pace);
  void note_failure(metadata::View view, const Error& error, Pace& pace);

  const Parts parts_;
  std::map<std::string, Pace> paces_;
  std::atomic<bool> is_stopping_{false};
  base::PeriodicThread thread_;  // Last, so that it ends first.
};

}  // namespace lynxdb::materializer
