// Reads the stored events for rules. Rules that are due together share one view, so a cluster's
// leaders are asked once.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/alerts/queries.h"
#include "services/auth/audit_log.h"
#include "services/auth/caller.h"
#include "services/queries/query_service.h"

namespace lynxdb::alerting {

// What a tick's queries need to know of the rule's state.
struct TickRequest {
  std::int64_t tick_ns = 0;
  std::int64_t previous_tick_ns = 0;
  query::LogPosition cursor{};
  std::set<alerts::Labels> known{};
  std::uint64_t failures = 0;
  query::LogPosition costly_before{};  // That of the last result.
};

struct TickResult {
  alerts::Rows rows{};
  query::LogPosition cursor{};
  bool is_behind = false;    // `cursor` is short of the view's end.
  bool lost_events = false;  // The log now ends before the old cursor.
  std::vector<alerts::TimeRange> late_times{};
  std::uint64_t too_late = 0;
  // Unless it is empty, an event between `cursor` and this is too costly for an event rule's
  // regular expression. Each evaluation halves that range, until it can pass over that one event.
  query::LogPosition costly_before{};
};

// A key that can only read: `reads` (auth/reads.h) if the audience has roles, or else its bindings.
Result<auth::Caller::Request> rule_request(const std::string& audience, const std::string& reads);

// Thread-safe. Its queries take no slot of the query pool, so dashboards cannot starve them.
class RuleReader {
 public:
  using Steady = std::chrono::steady_clock;

  struct View {
    std::shared_ptr<queries::QueryView> events{};
    query::LogPosition log_end{};
    std::int64_t taken_ns = 0;
    base::Mutex mutex{};
    // The oldest event after a cursor and before a tick, if there is one.
    std::map<std::pair<query::LogPosition, std::int64_t>, std::optional<std::int64_t>> oldest_late
        GUARDED_BY(mutex){};
  };
  using ViewPtr = std::shared_ptr<View>;

  RuleReader(queries::QueryService& queries, std::shared_ptr<auth::AuditLog> audit,
             const base::Clock& clock);

  // Has everything that was acknowledged before `not_before`. Errors: those of EventReader::view().
  Result<ViewPtr> view(Steady::time_point not_before) EXCLUDES(mutex_);
  // A view keeps flushed events in memory, so an idle evaluator holds none.
  void release_view() EXCLUDES(mutex_);

  // Sees `reads` (auth/reads.h) if the audience has roles, or else its indexes and sources.
  Result<alerts::Runner> runner(const View& view, const std::string& audience,
                                const std::string& reads, std::chrono::milliseconds timeout) const;
  // For a view that is already restricted. `events` must outlive the runner.
  alerts::Runner runner(queries::QueryView& events, std::chrono::milliseconds timeout) const;

  Result<TickResult> read_tick(View& view, const alerts::Runner& rule_runner,
                               const alerts::Rule& rule, TickRequest request) const;

  void cancel_all() { stopping_.cancel(); }

 private:
  Result<> read_late(View& view, const alerts::Runner& rule_runner, const alerts::Rule& rule,
                     const TickRequest& request, TickResult& result) const;
  Result<std::optional<std::int64_t>> find_oldest_late(View& view, const TickRequest& request,
                                                       std::int64_t before_ns) const;

  queries::QueryService& queries_;
  const std::shared_ptr<auth::AuditLog> audit_;
  const base::Clock& clock_;
  query::Cancellation stopping_;
  base::Mutex opening_;  // Held while a view is made.
  base::Mutex mutex_;
  std::optional<Result<ViewPtr>> view_ GUARDED_BY(mutex_);
  Steady::time_point began_ GUARDED_BY(mutex_);
  Steady::time_point expires_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::alerting
