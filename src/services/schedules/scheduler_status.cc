// What any node can say and do about a scheduled search, from the metadata alone.
#include <fmt/format.h>

#include "services/alerts/test_report.h"
#include "services/notify/text.h"
#include "services/schedules/progress.h"
#include "services/schedules/scheduler.h"

namespace lynxdb::schedules {

Result<ScheduledSearch> Scheduler::find(const metadata::SavedSearch& saved) const {
  return read_scheduled(parts_.run.metadata.state()->records.find(metadata::kSavedSearchKind,
                                                                  saved.name, saved.audience));
}

Result<RunRights> Scheduler::check(const ScheduledSearch& search) const {
  if (!search.cron) return search.cron.error();
  for (const std::string& name : search.schedule.notify)
    TRY(parts_.dispatcher.resolve(search.audience, name));
  return rights_of(search, parts_.run.authority);
}

// Saving the search again ends the problems of its earlier runs.
std::string Scheduler::problem_of(const ScheduledSearch& search) const {
  constexpr std::int64_t kSlowRunNs = event::kNsPerDay / 24;
  if (const Result<RunRights> rights = check(search); !rights)
    return "is stopped: " + rights.error().one_line();
  const Progress progress(parts_.run.metadata.state()->records, search.id, search.audience);
  const wire::Progress& value = progress.value;
  const std::int64_t now_ns = parts_.clock.wall_ns();
  if (value.has_running() && now_ns - value.running().started_ns() > kSlowRunNs)
    return "has been running or waiting for a receiver for over an hour";
  if (value.last().has_failed() && value.last().started_ns() >= search.updated_ns)
    return "failed" + (value.last().error().empty() ? "" : ": " + value.last().error());
  if (progress.cursor(search, now_ns) - now_ns > kLateMaxNs)
    return "waits, because the clock has gone back by more than a day";
  const wire::Skip& skipped = value.skipped();
  if (skipped.noticed_ns() < std::max(search.updated_ns, now_ns - kLateMaxNs)) return "";
  return fmt::format("missed its runs from {} until {}", notify::time_text(skipped.first_ns()),
                     notify::time_text(skipped.before_ns()));
}

Result<> Scheduler::trigger(const metadata::SavedSearch& saved) const {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  const ScheduledSearch search = TRY(find(saved));
  TRY(check(search));
  Progress progress(parts_.run.metadata.state()->records, search.id, search.audience);
  if (progress.value.has_running())
    return Error{ErrorCode::kConflict, "this search is running", "wait until it has finished"};
  const std::int64_t now_ns = parts_.clock.wall_ns();
  progress.recover(search, now_ns);
  // The time identifies a run, so it must not be a whole minute.
  const std::int64_t tick_ns = ((now_ns / kMillisecondNs) + 1) | 1;
  progress.begin(tick_ns * kMillisecondNs, now_ns);
  return progress.commit(parts_.run.metadata);
}

void Scheduler::describe(const metadata::SavedSearch& saved, const auth::Access& viewer,
                         event::JsonWriter& out) const {
  const Result<ScheduledSearch> search = find(saved);
  if (!search) return;
  out.member("schedule", search->schedule.cron).member("tz", search->schedule.zone);
  if (!viewer.sees(saved.audience)) return;  // Sharing shows the text, but not its runs.
  out.name("notify").strings(search->schedule.notify).name("runs").begin_object();
  const Progress progress(parts_.run.metadata.state()->records, saved.id, saved.audience);
  const Result<RunRights> rights = check(*search);
  const std::int64_t cursor_ns = progress.cursor(*search, parts_.clock.wall_ns());
  alerts::write_time(out, "next", rights ? search->cron->next(cursor_ns) : 0);
  alerts::write_time(out, "running", progress.value.running().tick_ns());
  const wire::Run& last = progress.value.last();
  alerts::write_time(out, "last", last.tick_ns());
  if (progress.value.has_last()) out.member("failed", last.has_failed());
  // Rows and errors tell of events that a member who reads less must not see.
  const bool sees_results = rights && viewer.sees_results(rights->reads);
  if (sees_results && last.started_ns() >= saved.updated_ns) out.member("rows", last.rows());
  if (const std::string problem = problem_of(*search); !problem.empty())
    out.member("problem", sees_results || !problem.starts_with("failed") ? problem : "failed");
  out.end_object();
}

}  // namespace lynxdb::schedules
