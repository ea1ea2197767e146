#include "services/alerting/rule_reader.h"

#include <algorithm>
#include <utility>

#include "services/auth/audience.h"
#include "services/auth/key_json.h"
#include "services/auth/reads.h"
#include "services/queries/restricted_view.h"

namespace lynxdb::alerting {
namespace {

constexpr std::chrono::seconds kRuleViewTimeout{10};
constexpr std::chrono::seconds kRuleViewLifetime{5};
constexpr std::uint64_t kEventsPerEvaluationMax = std::uint64_t{1} << 24U;

// After a long outage an event rule reads the log in parts, and smaller ones if they fail.
query::LogPosition next_cursor(const TickRequest& request, query::LogPosition end) {
  const std::uint64_t events_max =
      kEventsPerEvaluationMax >> std::min<std::uint64_t>(request.failures, 8);
  const std::uint64_t parts = (query::events_between(request.cursor, end) / events_max) + 1;
  for (std::size_t i = 0; i < end.size(); ++i)
    end[i] = request.cursor[i] + ((end[i] - request.cursor[i] + parts - 1) / parts);
  return end;
}

// The position after the first half of the events, which has at least one.
query::LogPosition halfway(query::LogPosition from, const query::LogPosition& to) {
  std::uint64_t left = (query::events_between(from, to) + 1) / 2;
  for (std::size_t i = 0; i < std::min(from.size(), to.size()); ++i) {
    const std::uint64_t step = std::min(left, to[i] - std::min(from[i], to[i]));
    from[i] += step;
    left -= step;
  }
  return from;
}

Result<> read_new_matches(const alerts::Runner& runner, const alerts::Rule& rule,
                          const TickRequest& request, const query::LogPosition& end,
                          TickResult& result) {
  const bool is_narrowing =
      !result.lost_events && query::events_between(request.cursor, request.costly_before) > 0;
  if (is_narrowing) result.costly_before = request.costly_before;
  result.cursor =
      is_narrowing ? halfway(request.cursor, request.costly_before) : next_cursor(request, end);
  Result<alerts::Rows> rows =
      read_matches(runner, rule, request.tick_ns, {request.cursor, result.cursor}, request.known);
  if (rows || rows.error().cause != ErrorCause::kCostlySearch) {
    result.rows = TRY(std::move(rows));
  } else if (query::events_between(request.cursor, result.cursor) > 1) {
    result.costly_before = std::exchange(result.cursor, request.cursor);
  } else {
    result.costly_before.clear();
    result.rows.error = std::move(rows).error().in("one event was not examined");
  }
  result.is_behind = result.cursor != end;
  return {};
}

}  // namespace

Result<auth::Caller::Request> rule_request(const std::string& audience, const std::string& reads) {
  auth::Caller::Request request;
  request.needs = auth::Permission::kQuery;
  request.title = "the rule";
  metadata::ApiKey key;
  if (auth::is_role_audience(audience)) {
    std::optional<std::vector<auth::Role>> grants = auth::decode_reads(reads);
    if (!grants) return Error{ErrorCode::kForbidden, "the rule has no roles"};
    const auto roles = std::make_shared<auth::RoleSet>();
    for (auth::Role& grant : *grants) {
      const std::string name = key.roles.emplace_back(std::to_string(key.roles.size()));
      grant.name = name;
      (*roles)[name].role = std::make_shared<const auth::Role>(std::move(grant));
    }
    key.scope = metadata::KeyScope::kNone;
    request.roles = roles;
    request.rule_audience = audience;
  } else {
    if (!audience.empty()) key = TRY(auth::read_key_request(audience, 0));
    key.scope = metadata::KeyScope::kQuery;
  }
  key.name = "alert rule";
  request.key = std::make_shared<const metadata::ApiKey>(std::move(key));
  return request;
}

RuleReader::RuleReader(queries::QueryService& queries, std::shared_ptr<auth::AuditLog> audit,
                       const base::Clock& clock)
    : queries_(queries), audit_(std::move(audit)), clock_(clock) {}

Result<RuleReader::ViewPtr> RuleReader::view(Steady::time_point not_before) {
  const base::MutexLock opening(opening_);
  TRY(stopping_.check());
  const Steady::time_point began = Steady::now();
  {
    const base::MutexLock lock(mutex_);
    if (view_ && began_ >= not_before && began < expires_) return *view_;
  }
  const auto open = [&]() -> Result<ViewPtr> {
    const auto view = std::make_shared<View>();
    view->taken_ns = clock_.wall_ns();
    view->events = TRY(queries_.open_view({.deadline = began + kRuleViewTimeout}));
    view->log_end = view->events->log_end();
    return view;
  };
  Result<ViewPtr> view = open();
  release_view();
  const base::MutexLock lock(mutex_);
  view_ = view;
  began_ = began;
  expires_ = Steady::now() + kRuleViewLifetime;
  return view;
}

void RuleReader::release_view() {
  std::optional<Result<ViewPtr>> last;  // Destroyed without the lock.
  const base::MutexLock lock(mutex_);
  last.swap(view_);
}

alerts::Runner RuleReader::runner(queries::QueryView& events,
                                  std::chrono::milliseconds timeout) const {
  alerts::Runner runner{queries_.parse_options(""), queries_.tail_options(events),
                        std::bind_front(&queries::QueryView::open, &events)};
  runner.options.cancellation = &stopping_;
  runner.options.timeout = timeout;
  return runner;
}

Result<alerts::Runner> RuleReader::runner(const View& view, const std::string& audience,
                                          const std::string& reads,
                                          std::chrono::milliseconds timeout) const {
  auth::Caller::Request request = TRY(rule_request(audience, reads));
  const auto caller = std::make_shared<const auth::Caller>(std::move(request), audit_);
  const std::shared_ptr<queries::QueryView> visible =
      queries::restricted_view(view.events, *caller);
  alerts::Runner restricted = runner(*visible, timeout);
  restricted.open = [caller, visible](const auto& names, const auto& scan, auto& execution) {
    return visible->open(names, scan, execution);
  };
  return restricted;
}

// Usually no event is late, and this one query says so for all rules.
Result<std::optional<std::int64_t>> RuleReader::find_oldest_late(View& view,
                                                                 const TickRequest& request,
                                                                 std::int64_t before_ns) const {
  const auto key = std::pair(request.cursor, before_ns);
  const base::MutexLock lock(view.mutex);
  if (const auto found = view.oldest_late.find(key); found != view.oldest_late.end())
    return found->second;
  const alerts::Row late =
      TRY(read_totals(runner(*view.events, std::chrono::minutes(1)),
                      {.text = "FROM *",
                       .now_ns = request.tick_ns,
                       .to_ns = before_ns,
                       .log = query::LogWindow{request.cursor, view.log_end}}));
  return view.oldest_late[key] =
             late.count == 0 ? std::nullopt : std::optional(late.times.first_ns);
}

Result<TickResult> RuleReader::read_tick(View& view, const alerts::Runner& rule_runner,
                                         const alerts::Rule& rule, TickRequest request) const {
  TickResult result{.cursor = view.log_end};
  request.cursor.resize(view.log_end.size());
  for (std::size_t i = 0; i < request.cursor.size(); ++i) {
    if (request.cursor[i] > view.log_end[i]) result.lost_events = true;
    request.cursor[i] = std::min(request.cursor[i], view.log_end[i]);
  }
  if (rule.is_event_rule()) {
    TRY(read_new_matches(rule_runner, rule, request, view.log_end, result));
    return result;
  }
  result.rows = TRY(read_window(rule_runner, rule, request.tick_ns, request.known));
  // Unlike one in the window, a late event would fail every tick from now on.
  if (const Result<> late = read_late(view, rule_runner, rule, request, result); !late) {
    if (late.error().cause != ErrorCause::kCostlySearch) return late.error();
    result.rows.error = Error(late.error()).in("some late events were not examined");
  }
  return result;
}

Result<> RuleReader::read_late(View& view, const alerts::Runner& rule_runner,
                               const alerts::Rule& rule, const TickRequest& request,
                               TickResult& result) const {
  if (request.cursor == view.log_end) return {};
  const std::int64_t seen_to_ns = rule.window_to(request.previous_tick_ns);
  const std::optional<std::int64_t> oldest_ns = TRY(find_oldest_late(view, request, seen_to_ns));
  if (!oldest_ns) return {};
  const std::int64_t horizon_ns =
      std::min(rule.window_from(request.tick_ns - rule.late_ns), seen_to_ns);
  alerts::Scan late{"", request.tick_ns, horizon_ns, seen_to_ns,
                    query::LogWindow{request.cursor, view.log_end}};
  result.late_times = TRY(read_input_times(rule_runner, rule, late));
  if (*oldest_ns >= horizon_ns) return {};
  late.to_ns = std::exchange(late.from_ns, std::nullopt);
  result.too_late = TRY(count_inputs(rule_runner, rule, late));
  return {};
}

}  // namespace lynxdb::alerting
