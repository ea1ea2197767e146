#include "services/schedules/progress.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "services/notify/text.h"

namespace lynxdb::schedules {
namespace {

constexpr std::size_t kLateTicksMax = 60;
constexpr std::size_t kRunErrorBytesMax = 400;

std::string calendar_of(const ScheduledSearch& search) {
  return search.schedule.cron + "\n" + search.schedule.zone;
}

}  // namespace

Progress::Progress(const metadata::Records& records, const std::string& id,
                   const std::string& audience)
    : record{.kind = std::string(kProgressKind), .name = id, .audience = audience} {
  if (const metadata::RecordPtr stored = records.find(kProgressKind, id, audience)) {
    record.revision = stored->revision;
    is_unreadable = !value.ParseFromString(stored->body);
    if (is_unreadable) value.Clear();
  }
}

metadata::RecordChange Progress::change() const {
  metadata::RecordChange put{.record = record, .expected = record.revision};
  put.record.body = value.SerializeAsString();
  return put;
}

Result<> Progress::commit(metadata::MetadataStore& store) const {
  TRY(metadata::change_records(store, {change()}));
  return {};
}

std::int64_t Progress::cursor(const ScheduledSearch& search, std::int64_t now_ns) const {
  // A new schedule begins when it was saved.
  if (value.calendar() != calendar_of(search)) return search.updated_ns;
  // A clock that had jumped ahead is back among the ticks that it skipped, which have never run.
  const wire::Skip& skipped = value.skipped();
  if (value.cursor_ns() - now_ns > kLateMaxNs && now_ns < skipped.before_ns() &&
      now_ns >= skipped.first_ns())
    return skipped.first_ns() - 1;
  return value.cursor_ns();
}

bool Progress::recover(const ScheduledSearch& search, std::int64_t now_ns) {
  if (!std::exchange(is_unreadable, false)) return false;
  value.set_calendar(calendar_of(search));
  value.set_cursor_ns(now_ns);
  begin(now_ns, now_ns);
  fail("the record of its runs was unreadable, so any that were due have been skipped");
  finish();
  return true;
}

bool Progress::claim(const ScheduledSearch& search, std::int64_t now_ns) {
  if (recover(search, now_ns)) return true;
  const std::int64_t after_ns = cursor(search, now_ns);
  const std::int64_t first_ns = search.cron->next(after_ns);
  if (first_ns > now_ns) return false;
  if (after_ns < value.cursor_ns()) value.clear_skipped();
  std::deque<std::int64_t> due;
  for (std::int64_t tick_ns = search.cron->next(std::max(after_ns, now_ns - kLateMaxNs));
       tick_ns <= now_ns; tick_ns = search.cron->next(tick_ns)) {
    due.push_back(tick_ns);
    if (due.size() > kLateTicksMax) due.pop_front();
  }
  value.set_calendar(calendar_of(search));
  value.set_cursor_ns(due.empty() ? now_ns : due.front());
  if (value.cursor_ns() != first_ns) {
    wire::Skip& skipped = *value.mutable_skipped();
    if (now_ns - skipped.noticed_ns() > kLateMaxNs) skipped.set_first_ns(first_ns);
    skipped.set_before_ns(value.cursor_ns());
    skipped.set_noticed_ns(now_ns);
  }
  if (!due.empty()) begin(due.front(), now_ns);
  return true;
}

void Progress::begin(std::int64_t tick_ns, std::int64_t now_ns) {
  value.mutable_running()->set_tick_ns(tick_ns);
  value.mutable_running()->set_started_ns(now_ns);
}

void Progress::fail(std::string_view error) {
  wire::Run& run = *value.mutable_running();
  if (!run.has_failed()) run.set_error(notify::one_line(error, kRunErrorBytesMax));
  run.set_has_failed(true);
}

void Progress::finish() {
  *value.mutable_last() = value.running();
  value.mutable_last()->clear_settled();
  value.clear_running();
}

}  // namespace lynxdb::schedules
