#include "services/queries/query_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/cache/result_cache.h"
#include "query/scan/possible_copies.h"
#include "services/auth/tenant.h"
#include "services/queries/key_slots.h"
#include "services/queries/materialized.h"
#include "services/queries/query_definitions.h"
#include "services/queries/restricted_view.h"

namespace lynxdb::queries {
namespace {

std::vector<metadata::SegmentPtr> segments_at(const QueryView& view,
                                              const std::vector<spl2::SourceName>& names,
                                              const event::StreamTimes& times) {
  query::ScanRequest range;
  range.from_ns = times.front().first_ns;
  std::vector<metadata::SegmentPtr> found;
  for (const query::SegmentSize& segment : view.segments(names, range)) {
    const auto next =
        std::ranges::lower_bound(times, segment.time_min_ns, {}, &event::StreamRange::last_ns);
    if (next != times.end() && next->first_ns <= segment.time_max_ns)
      found.push_back(view.state()->segments.at(metadata::SegmentId(segment.id)));
  }
  return found;
}

Refusal pool_refusal(QueryJob::Refusal why, const QueryLimits& limits, bool lacks_memory) {
  if (why == QueryJob::Refusal::kStopping)
    return {ErrorCode::kUnavailable, {"SHUTTING_DOWN", "the server is shutting down"}};
  if (why == QueryJob::Refusal::kWaitedTooLong && lacks_memory)
    return {ErrorCode::kUnavailable,
            {"QUERY_POOL_EXHAUSTED",
             "the query timed out while others filled the node's query pool "
             "(query.global_query_pool_bytes)"}};
  return {ErrorCode::kOverloaded,
          {"TOO_MANY_QUERIES",
           why == QueryJob::Refusal::kQueueFull
               ? fmt::format("too many queries are running and waiting: query.max_concurrent is "
                             "{} and query.max_queued is {}",
                             limits.running_max, limits.waiting_max)
               : fmt::format("the query timed out while queued: query.max_concurrent is {}",
                             limits.running_max),
           "cancel some of your team's queries, or retry when they have finished"}};
}

// Its name in `status`, or empty if no limit was reached.
std::string_view limit_behind(const Failure& failure) {
  if (failure.code == "TOO_MANY_QUERIES") return "query_slots";
  if (failure.code == "QUOTA_EXCEEDED") return "max_queries";
  return failure.code == "QUERY_POOL_EXHAUSTED" ? "query_memory" : "";
}

}  // namespace

QueryService::QueryService(Parts parts, const QueryLimits& limits, std::size_t pool_bytes)
    : parts_(std::move(parts)),
      pools_(parts_.pools ? parts_.pools : std::make_shared<query::QueryPools>(pool_bytes)),
      limits_(limits),
      pool_(
          limits.running_max, limits.waiting_max,
          [this] { return pools_->queries.used_bytes() < pools_->queries.limit_bytes() / 2; },
          [this] { return is_pool_full(); }) {
  set_limits(limits);
}

bool QueryService::is_pool_full() const {
  return pools_->queries.used_bytes() > pools_->queries.limit_bytes() / 16 * 15;
}

void QueryService::set_limits(QueryLimits limits) {
  pool_.set_limits(limits.running_max, limits.waiting_max);
  base::disable_shortcuts(limits.disabled_shortcuts);
  if (query::ResultCache* cache = parts_.reader.result_cache())
    cache->set_capacity(limits.result_cache_bytes);
  const base::MutexLock lock(mutex_);
  limits_ = std::move(limits);
}

QueryLimits QueryService::limits() const {
  const base::MutexLock lock(mutex_);
  return limits_;
}

spl2::ParseOptions QueryService::parse_options(const std::string& zone) const {
  spl2::ParseOptions options;
  options.zone = zone;
  options.log_zone = limits().log_zone;
  options.level = parts_.reader.feature_level();
  options.query_bytes_max = limits().text_bytes_max;
  options.logql = limits().logql;
  return options;
}

spl2::ParseOptions QueryService::parse_options(const std::string& zone,
                                               const auth::Caller* caller) const {
  spl2::ParseOptions options = parse_options(zone);
  if (parts_.definitions != nullptr) parts_.definitions->add_to(caller, options);
  return options;
}

auth::Trust QueryService::vet(const auth::Caller* caller, std::string_view text,
                              const spl2::ParseOptions& options, spl2::Query& query) const {
  return parts_.definitions == nullptr ? auth::Trust::kTrusted
                                       : parts_.definitions->vet(caller, text, options, query);
}

Result<std::shared_ptr<QueryView>> QueryService::open_view(const ViewOptions& options) const {
  std::shared_ptr<QueryView> view = TRY(parts_.reader.view_with(options));
  return parts_.wrap_view ? parts_.wrap_view(std::move(view)) : view;
}

query::QueryOptions QueryService::query_options(QueryView& view) {
  query::QueryOptions options = limited_options(limits());
  options.memory_pool = &pools_->queries;
  options.find_view =
      [&view](const auto& names) -> Result<std::shared_ptr<const query::ViewSchema>> {
    const auto found = TRY(find_materialized(view, names));
    return std::shared_ptr<const query::ViewSchema>(found ? found->layout : nullptr);
  };
  options.result_cache = parts_.reader.result_cache();
  options.cache_scope = [&view] { return visibility_of(view.caller()); };
  scan::SegmentOpener* const opener = parts_.reader.segment_opener();
  // No segment knows its copies below that level.
  if (opener != nullptr && view.state() != nullptr &&
      parts_.reader.feature_level() >= base::FeatureLevel::kLevel11) {
    options.possible_copies = [&view, opener](const auto& names, const event::StreamTimes& times,
                                              const query::Cancellation& cancellation) {
      return scan::find_possible_copies(segments_at(view, names, times), *opener, cancellation);
    };
  }
  options.newest_first = true;
  options.describes_shards = view.spreads();
  if (parts_.open_tables) options.tables = parts_.open_tables(auth::Access(view.caller()), &view);
  return options;
}

std::shared_ptr<lookups::Tables> QueryService::stored_tables(const QueryView& view) const {
  return parts_.open_tables ? parts_.open_tables(auth::Access(view.caller()), nullptr) : nullptr;
}

query::QueryOptions QueryService::tail_options(QueryView& view) {
  query::QueryOptions options = query_options(view);
  options.memory_pool = &pools_->tails;
  return options;
}

QueryJobPtr QueryService::admit(Submission submission) {
  const std::string tenant = auth::tenant_of({.caller = submission.caller.get()});
  const auto refuse = [this, tenant, tell = submission.refuse](const Refusal& refusal) {
    ++counters_.refused;
    if (const std::string_view limit = limit_behind(refusal.failure);
        parts_.limit_hits != nullptr && !limit.empty())
      parts_.limit_hits->note(limit, tenant, refusal.failure.message);
    tell(refusal);
  };
  auto slot =
      parts_.key_slots == nullptr ? nullptr : parts_.key_slots->slot_for(submission.caller.get());
  if (slot != nullptr && !slot->may_wait()) {
    refuse(slot->refusal());
    return nullptr;
  }
  std::chrono::nanoseconds timeout = submission.timeout;
  const std::chrono::nanoseconds longest = limits().runtime_max;
  if (timeout.count() == 0 || (longest.count() > 0 && longest < timeout)) timeout = longest;
  const auto job = std::make_shared<QueryJob>();
  job->tenant = tenant;
  job->deadline = timeout.count() == 0 ? std::chrono::steady_clock::time_point::max()
                                       : std::chrono::steady_clock::now() + timeout;
  job->refused = [this, refuse](QueryJob::Refusal why) {
    refuse(pool_refusal(why, limits(), is_pool_full()));
  };
  job->dropped = [this] { ++counters_.cancelled; };
  job->run = [this, activity = submission.activity, refuse, caller = submission.caller, &job = *job,
              slot = std::move(slot), work = std::move(submission.work)]() mutable {
    const auto held = std::move(slot);
    if (held != nullptr && !held->claim()) return refuse(held->refusal());
    QueryContext context(*this, job, parts_.clock.wall_ns(), *activity, caller);
    work(context);
  };
  submission.activity->on_cancel([tell = std::move(submission.refuse), weak = std::weak_ptr(job)] {
    tell({ErrorCode::kConflict, {"CANCELLED", "the query was cancelled"}});
    if (const auto running = weak.lock()) running->cancellation.cancel();
  });
  return job;
}

void QueryService::count_failure(const Error& error) {
  const ErrorCode code = error.code;
  const bool is_stores = code == ErrorCode::kCorruption || code == ErrorCode::kIo;
  if (is_stores) parts_.log(base::Severity::kError, "query: " + error.one_line());
  if (code == ErrorCode::kTimeout) {
    ++counters_.timed_out;
  } else if (code == ErrorCode::kCancelled) {
    ++counters_.cancelled;
  } else {
    ++counters_.failed;
  }
}

}  // namespace lynxdb::queries
