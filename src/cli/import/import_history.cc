// A slice is downloaded whole into a spool file before any of it is sent. A partial answer then
// stores nothing, and resuming does not depend on the order in which the store returns events.
#include "cli/import/import_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/import/import_plan.h"
#include "cli/import/import_target.h"
#include "cli/import/store_answers.h"
#include "cli/remote/server_failure.h"
#include "cli/resume/long_run.h"
#include "cli/resume/resume_job.h"
#include "platform/retention/period.h"
#include "progress.pb.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

using answers::iso_time;
using progress::ImportCursor;

constexpr std::uint64_t kImportBatchBytes = 1'000'000;  // Within nginx's default limit.

Period range_of(const ImportCursor& cursor) { return {cursor.from_ns(), cursor.to_ns()}; }
bool has_spooled(const ImportCursor& cursor) { return cursor.sent_bytes() < cursor.spool_bytes(); }
std::int64_t reached_ns(const ImportCursor& cursor) {
  return has_spooled(cursor) ? cursor.slice_from_ns() : cursor.slice_to_ns();
}

Result<ImportCursor> decode_cursor(const std::string& bytes) {
  if (ImportCursor cursor; cursor.ParseFromString(bytes)) return cursor;
  return Error{ErrorCode::kCorruption, "the saved progress is not that of an import"};
}

std::string range_flags(Period period) {
  return "--from " + iso_time(period.from_ns) + " --to " + iso_time(period.to_ns);
}

class HistoryImport {
 public:
  HistoryImport(const Session& session, ImportPlan plan)
      : session_(session),
        plan_(std::move(plan)),
        store_(*plan_.from.store),
        target_({plan_.server, plan_.index, plan_.sourcetype,
                 [this](const std::string& text) { note("warning: " + text); }}) {}

  Result<> run() {
    retention_ = TRY(target_.retention());
    if (session_.arguments.dry_run) return preview();
    ResumeJob job = TRY(open_resume_job(session_, "import", plan_.identity));
    job.options.attempt = [this](const auto& batch) { return target_.attempt(store_, batch); };
    job.options.await_retry = std::bind_front(&HistoryImport::await_server, this);
    job.options.reconcile = std::bind_front(&HistoryImport::reconcile, this);
    ResumableReader reader(job.options);
    TRY(reader.resume());
    TRY(begin(reader));
    note(fmt::format("Events get _sourcetype={}; progress is kept in {}", plan_.sourcetype,
                     job.options.directory));
    TRY(copy(reader, job.options.directory + "/spool"));
    return compare();
  }

 private:
  void note(const std::string& text) { run_.console().note(text); }

  void show(std::string_view verb, std::uint64_t events, std::int64_t reached_ns) {
    const auto [from_ns, to_ns] = range_of(cursor_);
    run_.show(fmt::format("{} {} up to {} ({}%)", verb, output::counted(events, "event"),
                          iso_time(reached_ns - reached_ns % 1'000'000'000),
                          (reached_ns - from_ns) / ((to_ns - from_ns) / 100)));
  }

  Result<> await_server(const FollowDelivery::Failure& failure) {
    return run_.await_retry(
        {answers::code_of(failure.status), "cannot send events: " + failure.reason},
        failure.retry_after);
  }

  Result<std::uint64_t> theirs(Period period) {
    return run_.retrying(plan_.from.product, [&] { return store_.count(period); });
  }
  Result<std::uint64_t> ours(Period period) {
    return run_.retrying("LynxDB", [&] { return target_.count_imported(period); });
  }

  Result<Unconfirmed> reconcile(const std::string& before, const std::string& after) {
    const ImportCursor next = TRY(decode_cursor(after));
    const std::uint64_t stored = TRY(ours({next.slice_from_ns(), next.slice_to_ns()}));
    if (stored == TRY(decode_cursor(before)).slice_events()) return Unconfirmed::kResend;
    return stored == next.slice_events() ? Unconfirmed::kSkip : Unconfirmed::kStop;
  }

  Result<> check_retention(std::int64_t from_ns) const {
    const std::int64_t age_s = (base::real_clock().wall_ns() - from_ns) / 1'000'000'000;
    if (retention_.count() == 0 || age_s < retention_.count()) return {};
    return Error{ErrorCode::kConflict,
                 fmt::format("the index {} keeps events for {}, so those from {} have expired",
                             plan_.index, retention::period_text(retention_), iso_time(from_ns)),
                 fmt::format("import a later range, or run: lynxdb indexes set {} --retention {}d",
                             plan_.index, age_s / 86'400 + 7)};
  }

  Result<> begin(ResumableReader& reader) {
    const std::string what = fmt::format("{} at {} into the index {}: ", plan_.from.product,
                                         plan_.from.url, plan_.index);
    if (!reader.cursor().empty()) {
      cursor_ = TRY(decode_cursor(reader.cursor()));
      const bool is_copied = reached_ns(cursor_) == cursor_.to_ns();
      // A finished import whose events are gone starts over.
      if (!is_copied || TRY(ours(range_of(cursor_))) > 0) {
        note((is_copied ? "Already imported from " : "Resuming the import from ") + what +
             range_flags(range_of(cursor_)));
        return check_retention(reached_ns(cursor_));
      }
    }
    const Period range = plan_.range;
    TRY(check_retention(range.from_ns));
    if (const std::uint64_t known = TRY(ours(range)); known > 0)
      return Error{ErrorCode::kConflict,
                   "an earlier import has already stored " + output::counted(known, "event") +
                       " in this range",
                   "resume it with its original flags, choose another range, or run: " +
                       delete_command(range)};
    if (const std::uint64_t others = TRY(target_.count_all(range)); others > 0)
      note("warning: the index already has " + output::counted(others, "event") +
           " in this range; logs that were shipped to both stores will appear twice");
    note("Importing from " + what + range_flags(range));
    start_at(range);
    return reader.advance(cursor_.SerializeAsString());
  }

  void start_at(Period range) {
    cursor_.Clear();
    cursor_.set_from_ns(range.from_ns);
    cursor_.set_to_ns(range.to_ns);
    cursor_.set_slice_to_ns(range.from_ns);
  }

  std::string delete_command(Period period) const {
    return fmt::format("lynxdb delete --index {} {} _sourcetype={}", plan_.index,
                       range_flags(period), plan_.sourcetype);
  }

  Result<> copy(ResumableReader& reader, const std::string& path) {
    const bool exists = has_spooled(cursor_) || io::posix().status(path).has_value();
    const auto spool =
        TRY(io::posix().open(path, exists ? io::OpenMode::kReadWrite : io::OpenMode::kCreate));
    while (reached_ns(cursor_) < cursor_.to_ns()) {
      if (has_spooled(cursor_)) {
        TRY(send_batch(reader, *spool));
      } else {
        TRY(run_.retrying(plan_.from.product, [&] { return download(*spool); }));
        if (has_spooled(cursor_)) {
          TRY(spool->sync());
          TRY(reader.advance(cursor_.SerializeAsString()));
        }
      }
      show("copied", cursor_.events(), reached_ns(cursor_));
    }
    TRY(reader.advance(cursor_.SerializeAsString()));
    return io::posix().remove(path);
  }

  Result<> download(io::File& spool) {
    TRY(spool.truncate(0));
    const std::int64_t from_ns = cursor_.slice_to_ns();
    const std::int64_t to_ns = TRY(store_.read(
        {from_ns, cursor_.to_ns()}, [&](std::string_view text) { return spool.append(text); }));
    if (to_ns <= from_ns) return {};
    cursor_.set_spool_bytes(TRY(spool.size()));
    cursor_.set_slice_from_ns(from_ns);
    cursor_.set_slice_to_ns(to_ns);
    cursor_.set_sent_bytes(0);
    cursor_.set_slice_events(0);
    return {};
  }

  Result<> send_batch(ResumableReader& reader, io::File& spool) {
    std::string text;
    for (std::uint64_t size = kImportBatchBytes; text.find('\n') == std::string::npos; size *= 2) {
      const std::size_t known = text.size();
      text.resize(std::min(size, cursor_.spool_bytes() - cursor_.sent_bytes()));
      text.resize(
          TRY(spool.read_at(cursor_.sent_bytes(), std::as_writable_bytes(std::span(text)))));
      if (text.size() <= known)
        return Error{ErrorCode::kCorruption, "the spool file is incomplete",
                     "remove the progress directory and import again"};
    }
    text.resize(text.rfind('\n') + 1);
    std::size_t end = 0;
    std::size_t events = 0;
    for (; end < text.size() && events < plan_.batch_events; ++events)
      end = text.find('\n', end) + 1;
    text.resize(end);
    cursor_.set_sent_bytes(cursor_.sent_bytes() + end);
    cursor_.set_slice_events(cursor_.slice_events() + events);
    cursor_.set_events(cursor_.events() + events);
    run_.forget_failures();
    return reader.send({.source = plan_.from.url, .labels = plan_.labels, .text = std::move(text)},
                       cursor_.SerializeAsString());
  }

  // Hours, or up to a day so that a long range has about 1,000 of them.
  std::vector<Period> windows() const {
    const auto [from_ns, to_ns] = range_of(cursor_);
    const std::int64_t width_ns =
        std::min(((to_ns - from_ns) / kHourInNs / 1000 + 1) * kHourInNs, kDayInNs);
    std::vector<Period> all;
    for (std::int64_t at = from_ns; at < to_ns; at = all.back().to_ns)
      all.push_back({at, std::min(at - at % width_ns + width_ns, to_ns)});
    return all;
  }

  Result<> preview() {
    TRY(check_retention(plan_.range.from_ns));
    start_at(plan_.range);
    std::uint64_t events = 0;
    for (const Period window : windows())
      show("counted", events += TRY(theirs(window)), window.to_ns);
    note(plan_.from.product + " has " + output::counted(events, "event") + ", nothing was sent");
    return store_.check_all_readable();
  }

  Result<> compare() {
    const std::vector<Period> all = windows();
    std::vector<Period> different;
    std::uint64_t events = 0;
    for (const Period window : all) {
      const std::uint64_t there = TRY(theirs(window));
      const std::uint64_t here = TRY(ours(window));
      show("compared", events += here, window.to_ns);
      if (here == there) continue;
      different.push_back(window);
      run_.console().error(fmt::format(
          "{} to {}: {} has {}, LynxDB has {}{}", iso_time(window.from_ns), iso_time(window.to_ns),
          plan_.from.product, there, here,
          check_retention(window.from_ns).has_value() ? "" : " (past the index's retention)"));
    }
    const std::string of = output::counted(all.size(), "window");
    if (!different.empty())
      return Error{ErrorCode::kConflict,
                   fmt::format("the counts differ in {} of {}", different.size(), of),
                   "events arrived late, expired, or were rejected or dropped. To copy a window "
                   "again, delete it and import its range: " +
                       delete_command(different.front())};
    TRY(store_.check_all_readable());
    note("Imported " + output::counted(events, "event") + " | the counts agree in " + of);
    if (events == 0) session_.console.hint("nothing was found; check the range and --match");
    return {};
  }

  const Session& session_;
  const ImportPlan plan_;
  LogStore& store_;
  ImportTarget target_;
  std::chrono::seconds retention_{};
  ImportCursor cursor_;
  LongRun run_{session_, plan_.retry_max};
};

}  // namespace

int import_history(const Session& session) {
  Result<ImportPlan> plan = plan_import(session);
  const Result<> done =
      plan.has_value() ? HistoryImport(session, *std::move(plan)).run() : plan.error();
  if (done.has_value()) return kExitOk;
  const ExitCode code = report_failure(session.console, done.error());
  return done.error().code == ErrorCode::kForbidden ? kExitAccess : code;
}

}  // namespace lynxdb::cli
