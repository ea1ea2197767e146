// One client's query while it runs: its limits, its view of the events, and its figures.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/engine/engine.h"
#include "query/spl2/parser.h"
#include "services/auth/ownership.h"
#include "services/queries/activity.h"
#include "services/queries/answer_memory.h"
#include "services/queries/event_reader.h"
#include "services/queries/query_pool.h"

namespace lynxdb::queries {

class ScanTally;

struct QueryLimits {
  std::chrono::nanoseconds sync_timeout{std::chrono::seconds(30)};
  std::chrono::nanoseconds runtime_max{std::chrono::minutes(5)};  // 0 = no limit.
  std::size_t running_max = 10;
  std::size_t waiting_max = 100;
  std::uint64_t rows_default = 1000;
  std::uint64_t rows_max = 50'000;
  std::size_t memory_bytes_max = std::size_t{1} << 30U;  // Of one query.
  std::string log_zone{};                                // spl2::ParseOptions::log_zone
  std::size_t text_bytes_max = 256U << 10U;
  std::size_t threads = 1;  // Of one query.
  std::string spill_directory = "/tmp";
  std::uint64_t spill_bytes_max = std::uint64_t{10} << 30U;
  std::chrono::milliseconds slow_threshold{1000};  // 0 = none is reported.
  bool partial_results = false;  // Where a request does not say whether it takes them.
  bool es_matches_words = false;
  std::size_t result_cache_bytes = 0;
  std::vector<std::string> disabled_shortcuts{};
  spl2::LogqlOptions logql{};
};

// With the memory, threads and spill space of one query.
query::QueryOptions limited_options(const QueryLimits& limits);

struct TimeBounds {
  std::optional<std::int64_t> from_ns;  // from <= _time < to
  std::optional<std::int64_t> to_ns;
};

// Those of its text and of its run, behind `hints`. Estimates come first.
std::vector<std::string> all_hints(const spl2::Query& query, const query::RunningQuery& running,
                                   std::vector<std::string> hints = {});

class QueryService;

// What a request has while it runs on the pool. Belongs to the pool's thread.
class QueryContext {
 public:
  QueryContext(QueryService& service, QueryJob& job, std::int64_t now_ns, Activity& activity,
               std::shared_ptr<const auth::Caller> caller);
  ~QueryContext();

  const std::string& id() const { return activity_.id(); }
  Activity& activity() { return activity_; }
  std::int64_t now_ns() const { return now_ns_; }
  const QueryLimits& limits() const { return limits_; }
  bool cancelled() const { return job_.cancellation.cancelled(); }
  const QueryJob& job() const { return job_; }
  const std::shared_ptr<AnswerMemory>& answer_memory() const { return answer_memory_; }
  bool is_overdue() const { return std::chrono::steady_clock::now() >= job_.deadline; }

  // For texts of users, whose times are in that zone.
  spl2::ParseOptions parse_options(const std::string& zone = "") const;
  // See QueryDefinitions::vet().
  auth::Trust vet(std::string_view text, const spl2::ParseOptions& options,
                  spl2::Query& query) const;
  // `from`, `to`: time expressions, empty = no bound. Errors: kInvalidArgument.
  Result<TimeBounds> time_bounds(std::string_view from, std::string_view to,
                                 std::string_view zone = "") const;
  // Starts a query over the context's view (the first call opens it; all queries of one request see
  // the same events). The running query must not outlive the context. `open`: in the place of the
  // view's own. Once the view is open, several threads may start queries. A preview may lack
  // events, so nothing that it finds out is cached.
  Result<std::unique_ptr<query::RunningQuery>> start(std::shared_ptr<const spl2::Query> query,
                                                     const TimeBounds& bounds,
                                                     query::OpenSource open = nullptr,
                                                     bool is_preview = false);
  // The same for text that this server wrote itself, which therefore parses.
  Result<std::unique_ptr<query::RunningQuery>> start_text(const std::string& text,
                                                          const TimeBounds& bounds);
  Result<QueryView*> view();
  scan::SegmentOpener* segment_opener() const;  // Null if there are no segments.
  // Whether to answer without what cannot be reached. Before the view is opened.
  void set_partial_results(bool allowed) { partial_results_ = allowed; }
  // Likewise.
  void set_cache_use(query::CacheUse use) { cache_use_ = use; }
  // Likewise. The next start() may write, and only that one: a job also starts its query for
  // previews. A query that writes never takes partial results.
  void allow_writes(const spl2::Query& query, std::shared_ptr<lookups::Writer> writer);

  // For meta: what the query did so far. Call when it is done.
  void finished(const query::RunningQuery& running);
  // For the audit log: what goes to the client. Thread-safe.
  void count_returned(std::uint64_t rows) const;
  const auth::Caller* caller() const { return caller_.get(); }  // Null: keys are off.
  // Which figures of the finished queries are estimates, for answers that have no place for hints.
  const std::vector<std::string>& estimates() const { return estimates_; }
  void note_estimate(std::string text);
  // For a scan that `query` opens past start(). Thread-safe once the view is open.
  void begin_pass(const std::shared_ptr<const spl2::Query>& query,
                  const query::ScanRequest& request);
  // Events that were looked at, also by filters within the store. A repeated pass adds none.
  std::uint64_t scanned() const;
  std::uint64_t spilled_bytes() const { return spilled_bytes_; }
  std::int64_t took_ms() const;
  bool lacks_events() const { return view_ != nullptr && !view_->missing().empty(); }
  // "partial": true, "missing": [...] when the answer lacks something; else nothing.
  void write_missing(event::JsonWriter& out) const;
  // "took_ms": 3, "scanned": 9, "query_id": "qry_...", "hints": [...], "stats": {...}
  std::string meta_json(std::vector<std::string> hints) const;

  // For the list of slow queries.
  void note_failure(Failure failure) { failure_ = std::move(failure); }

 private:
  QueryService& service_;
  QueryJob& job_;
  const QueryLimits limits_;
  const std::int64_t now_ns_;
  Activity& activity_;
  const std::shared_ptr<const auth::Caller> caller_;  // Null: it sees everything.
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  const std::shared_ptr<AnswerMemory> answer_memory_;
  std::shared_ptr<QueryView> view_;
  const event::ScanCounters* store_counters_ = nullptr;  // A restricted view's own stay at zero.
  std::atomic<bool> reads_materialized_ = false;
  const std::unique_ptr<ScanTally> tally_;
  std::shared_ptr<lookups::Writer> writer_;
  bool partial_results_ = false;
  query::CacheUse cache_use_ = query::CacheUse::kWhenRepeated;
  std::once_flag has_query_;
  std::shared_ptr<const spl2::Query> first_query_;
  std::uint64_t scanned_ = 0;
  std::uint64_t spilled_bytes_ = 0;
  std::vector<std::string> estimates_;
  std::optional<Failure> failure_;
};

}  // namespace lynxdb::queries
