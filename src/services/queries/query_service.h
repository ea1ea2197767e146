// Runs queries for clients: admission, limits, deadlines and cancellation.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/limit_hits.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/metrics/histogram.h"
#include "services/auth/access.h"
#include "services/queries/activities.h"
#include "services/queries/event_reader.h"
#include "services/queries/query_context.h"
#include "services/queries/query_pool.h"

namespace lynxdb::queries {

class KeySlots;
class QueryDefinitions;

struct QueryCounters {
  std::atomic<std::uint64_t> started{0};
  std::atomic<std::uint64_t> failed{0};
  std::atomic<std::uint64_t> cancelled{0};
  std::atomic<std::uint64_t> timed_out{0};
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> rows_scanned{0};
  std::atomic<std::uint64_t> spilled_bytes{0};
  metrics::LatencyHistogram latency;
};

// Thread-safe.
class QueryService {
 public:
  // What it refers to must outlive the service. All after `log` are optional.
  struct Parts {
    EventReader& reader;
    Activities& activities;
    const base::Clock& clock;
    base::Log log;  // For slow queries and damage in the store.
    QueryDefinitions* definitions = nullptr;
    KeySlots* key_slots = nullptr;
    // The lookup tables that a caller sees. The indexes of the view, if any, can stand in for them.
    std::function<std::shared_ptr<lookups::Tables>(auth::Visibility, QueryView*)> open_tables{};
    // Adds the indexes that are not stored.
    std::function<std::shared_ptr<QueryView>(std::shared_ptr<QueryView>)> wrap_view{};
    base::LimitHits* limit_hits = nullptr;
    std::shared_ptr<query::QueryPools> pools{};  // If the node also runs fragments for others.
  };

  struct Submission {
    ActivityPtr activity;
    std::shared_ptr<const auth::Caller> caller{};  // Null: keys are off.
    std::chrono::nanoseconds timeout{0};           // 0: only QueryLimits::runtime_max.
    // Called in place of `work`, and also when the activity is cancelled.
    std::function<void(const Refusal&)> refuse;
    std::function<void(QueryContext&)> work;
  };

  // `pool_bytes`: memory of all queries together, unless `parts` has the pools.
  QueryService(Parts parts, const QueryLimits& limits, std::size_t pool_bytes);

  void set_limits(QueryLimits limits) EXCLUDES(mutex_);
  QueryLimits limits() const EXCLUDES(mutex_);

  // Two steps, so that the caller can keep the job's cancellation before it runs. Null if it has
  // been refused already.
  QueryJobPtr admit(Submission submission);
  void enqueue(const QueryJobPtr& job) { pool_.submit(job); }

  // The reader's view, with the indexes that are not stored.
  Result<std::shared_ptr<QueryView>> open_view(const ViewOptions& options) const;
  EventReader& reader() const { return parts_.reader; }
  spl2::ParseOptions parse_options(const std::string& zone) const;
  // The same with the macros and saved searches of the caller. Null: an unrestricted one.
  spl2::ParseOptions parse_options(const std::string& zone, const auth::Caller* caller) const;
  // See QueryDefinitions::vet().
  auth::Trust vet(const auth::Caller* caller, std::string_view text,
                  const spl2::ParseOptions& options, spl2::Query& query) const;
  // For live tails and alerts. They take no place on the pool and no turns, and have memory of
  // their own: a quarter of what queries have.
  query::QueryOptions tail_options(QueryView& view);
  // Without the indexes that can stand in for tables.
  std::shared_ptr<lookups::Tables> stored_tables(const QueryView& view) const;

  // Call it with the error of each query that fails.
  void count_failure(const Error& error);

  QueryCounters& counters() { return counters_; }
  std::size_t running() { return pool_.running(); }
  std::size_t waiting() { return pool_.waiting(); }
  query::QueryPools& pools() const { return *pools_; }

  // Cancels what runs, refuses what waits. Idempotent.
  void stop() { pool_.stop(); }

 private:
  friend class QueryContext;
  query::QueryOptions query_options(QueryView& view);
  bool is_pool_full() const;

  const Parts parts_;
  QueryCounters counters_;
  const std::shared_ptr<query::QueryPools> pools_;
  mutable base::Mutex mutex_;
  QueryLimits limits_ GUARDED_BY(mutex_);
  QueryPool pool_;  // Last: its jobs use all of the above.
};

}  // namespace lynxdb::queries
