// lynxdb export: the events of a search, as files in a directory or a bucket.
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <thread>

#include "cli/arguments/time_range.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/export/export_source.h"
#include "cli/query/index_flag.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/resume/long_run.h"
#include "cli/status/readable.h"
#include "cli/terminal/screen.h"
#include "platform/io/directory_lock.h"
#include "platform/io/local_object_store.h"
#include "platform/s3/bucket_reader.h"
#include "platform/s3/s3_object_store.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

struct ArchiveFlags {
  bool follow = false;
};

void declare_export_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--output,-o", "LOCATION", arguments.output, "directory or s3://BUCKET/PREFIX");
  declare_index_flag(flags, arguments);
  flags.value("--since,-s", "DURATION", arguments.since, "only events of this recent period");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
  declare_zone_flag(flags, arguments);
  flags.value("--dialect", "NAME", arguments.dialect, "splunk: read the search as Splunk does");
  flags.toggle("--follow", arguments.declare<ArchiveFlags>().follow,
               "keep exporting finished days and their late events");
  flags.value("--every", "DURATION", arguments.declare<RepeatFlags>().every,
              "with --follow: pause between checks (default 1h)");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "how long to retry after a failure (default 5m; with --follow, unlimited)");
}

// Brings the folder up to date with the server (docs/decisions/063-export.md). It divides periods
// until each is either unchanged or small enough to copy. Their bounds do not depend on the range,
// so that the next pass finds them again.
class ExportPass {
 public:
  ExportPass(LongRun& run, ExportSource& source, ExportFolder& folder, Period range)
      : run_(run), source_(source), folder_(folder), range_(range) {}

  // Returns how many of the server's events the folder now has.
  Result<std::uint64_t> run() {
    TRY(update({0, INT64_MAX}));
    if (done_ < total_)
      run_.console().note("warning: " + output::counted(total_ - done_, "event") +
                          " expired or were deleted during the export");
    return done_;
  }

 private:
  // Takes a few seconds to read, which is also the most that a failure costs.
  static constexpr std::uint64_t kSliceEvents = 250'000;

  Period in_range(Period period) const {
    return {std::max(period.from_ns, range_.from_ns), std::min(period.to_ns, range_.to_ns)};
  }

  Result<> update(Period period) {
    auto counted = run_.retrying("counting", [&] { return source_.tally(in_range(period)); });
    if (!counted) return update_parts(period, std::move(counted).error());
    const bool has_whole_days = period.to_ns - period.from_ns >= kDayInNs;
    for (const auto& [day_ns, tally] : *counted) total_ += has_whole_days ? tally.events() : 0;
    for (const auto& [day_ns, tally] : *counted) {
      if (std::exchange(day_ns_, day_ns) != day_ns)
        TRY(run_.retrying("the destination", [&] { return folder_.load_day(day_ns); }));
      TRY(update_slice(has_whole_days ? Period{day_ns, day_ns + kDayInNs} : period, tally));
    }
    return {};
  }

  // Unless `why` is an error that shorter periods do not avoid.
  Result<> update_parts(Period period, Error why) {
    const std::int64_t width_ns = period.to_ns - period.from_ns;
    if (why.code != ErrorCode::kOutOfBudget || width_ns == 1) return why;
    const std::int64_t step_ns =
        width_ns > kDayInNs ? (width_ns / kDayInNs / 16 + 1) * kDayInNs : (width_ns + 3) / 4;
    for (std::int64_t at = period.from_ns; at < period.to_ns;) {
      const std::int64_t end = at + std::min(step_ns, period.to_ns - at);
      TRY(update({std::exchange(at, end), end}));
    }
    return {};
  }

  Result<> update_slice(Period slice, const export_state::Tally& tally) {
    const std::uint64_t expected = done_ + tally.events();
    if (folder_.has(slice, tally)) {
      done_ = expected;
      return {};
    }
    Result<> copied = Error{ErrorCode::kOutOfBudget, "too many events"};
    if (tally.events() <= kSliceEvents || slice.to_ns - slice.from_ns == 1)
      copied = run_.retrying("copying", [&] { return copy(in_range(slice), tally.events()); });
    if (!copied) TRY(update_parts(slice, std::move(copied).error()));
    if (done_ != expected) return {};  // It has changed, so the next pass looks again.
    return run_.retrying("the destination", [&] { return folder_.finish(slice, tally); });
  }

  Result<> copy(Period slice, std::uint64_t before) {
    std::uint64_t sent = 0;
    TRY(folder_.add(slice, [&](const OnExactLine& on_line) -> Result<> {
      TRY(source_.read(slice, [&](std::string_view line) {
        if (++sent % 10'000 == 0 || sent == before) show(done_ + sent);
        return on_line(line);
      }));
      if (sent == before) return {};
      // Events arrive and expire while they are read.
      const std::uint64_t after =
          TRY(source_.tally(slice))[slice.from_ns / kDayInNs * kDayInNs].events();
      if (sent >= std::min(before, after) && sent <= std::max(before, after)) return {};
      return Error{ErrorCode::kUnavailable, fmt::format("the server counts {}, but sent {}",
                                                        output::counted(after, "event"), sent)};
    }));
    done_ += sent;
    return {};
  }

  void show(std::uint64_t done) {
    const std::uint64_t total = std::max(done, total_);
    run_.show(fmt::format("exported {} of {} ({}%)", output::with_thousands_separators(done),
                          output::counted(total, "event"), 100 * done / total));
  }

  LongRun& run_;
  ExportSource& source_;
  ExportFolder& folder_;
  const Period range_;
  std::int64_t day_ns_ = -1;  // That the folder has loaded.
  std::uint64_t total_ = 0;
  std::uint64_t done_ = 0;
};

Result<export_state::Manifest> wanted_export(const Session& session) {
  const Arguments& given = session.arguments;
  if (given.dialect && TRY(chosen_dialect(session)) == spl2::Dialect::kLogql)
    return Error{ErrorCode::kInvalidArgument, "LogQL rewrites events", "write the search in SPL2"};
  export_state::Manifest wanted;
  wanted.set_search(
      TRY(in_chosen_index(session, given.positionals.empty() ? "*" : given.positionals.front())));
  wanted.set_dialect(given.dialect.value_or("lynxdb"));
  wanted.set_zone(given.zone.value_or("UTC"));
  return wanted;
}

// A directory also needs `lock`, because its put_new() is not atomic.
Result<std::unique_ptr<io::ObjectStore>> open_export_store(const std::string& place,
                                                           std::optional<io::DirectoryLock>& lock) {
  if (s3::is_bucket_url(place))
    return std::unique_ptr<io::ObjectStore>(
        TRY(s3::S3ObjectStore::open(TRY(s3::options_of_url(place, s3::process_environment())))));
  std::error_code failed;
  const std::string path = std::filesystem::absolute(place, failed).string();
  if (failed || place.contains("://"))
    return Error{ErrorCode::kInvalidArgument, "--output must be a directory or s3://BUCKET/PREFIX"};
  const bool is_new = !io::posix().status(path);
  TRY(io::posix().create_directories(path + "/.lock"));
  if (is_new) ::chmod(path.c_str(), S_IRWXU);
  Result<io::DirectoryLock> locked = io::DirectoryLock::acquire(path + "/.lock");
  if (!locked) return Error{locked.error().code, locked.error().message, "name another --output"};
  lock = *std::move(locked);
  return std::unique_ptr<io::ObjectStore>(
      TRY(io::LocalObjectStore::open(io::posix(), path, base::real_clock())));
}

Result<> follow_export(LongRun& run, ExportSource& source, ExportFolder& folder, Period range,
                       std::chrono::milliseconds every) {
  for (bool is_first = true;; is_first = false) {
    const auto retention =
        TRY(run.retrying("indexes", [&] { return source.shortest_retention(); }));
    const std::int64_t today_ns = base::real_clock().wall_ns() / kDayInNs * kDayInNs;
    // With a shorter retention, a day's first events could expire before it is exported.
    const std::int64_t to_ns =
        retention < std::chrono::days(2) ? range.to_ns : std::min(range.to_ns, today_ns);
    const std::uint64_t before = folder.added_events();
    TRY(ExportPass(run, source, folder, {range.from_ns, to_ns}).run());
    if (const std::uint64_t added = folder.added_events() - before; added > 0 || is_first)
      run.console().note("Exported " + output::counted(added, "event") + "; waiting for more");
    std::this_thread::sleep_for(std::min(every, std::chrono::milliseconds(retention) / 4));
  }
}

Result<> export_events(const Session& session) {
  const Arguments& given = session.arguments;
  const bool follows = given.own<ArchiveFlags>().follow;
  const auto every = TRY(repeat_interval(session, std::chrono::hours(1)));
  LongRun run(session, TRY(time_limit(
                           given, follows ? std::chrono::years(100) : std::chrono::seconds(300))));
  // A `default_since` that suits searches must not cut an archive short.
  TimeRange asked;
  if (given.since || given.from || given.to)
    asked = TRY(time_range(session, base::real_clock().wall_ns()));
  export_state::Manifest manifest = TRY(wanted_export(session));
  ExportSource source(TRY(client_options(session)), manifest);
  TRY(follows ? run.retrying("the search", [&] { return source.check(); }) : source.check());

  std::optional<io::DirectoryLock> lock;
  const auto store = TRY(open_export_store(*given.output, lock));
  ExportFolder folder(*store);
  // A resumed `--since 7d` keeps the start that it had at first.
  const std::string start = given.since.value_or(given.from.value_or(""));
  (*manifest.mutable_unfinished())[start] = asked.from_ns.value_or(0);
  manifest = TRY(folder.load_manifest(manifest));
  manifest.mutable_unfinished()->insert({start, asked.from_ns.value_or(0)});
  const Period range{manifest.unfinished().at(start), asked.to_ns.value_or(INT64_MAX)};
  TRY(folder.save_manifest(manifest));
  if (follows) return follow_export(run, source, folder, range, every);

  const std::uint64_t events = TRY(ExportPass(run, source, folder, range).run());
  manifest = TRY(folder.load_manifest(manifest));  // Another run may have changed it.
  run.console().note(
      fmt::format("Exported {} | {} | {} | the export has all {} that the server counts",
                  output::counted(folder.added_events(), "event"),
                  status::readable_bytes(static_cast<double>(store->stats().bytes_sent)),
                  output::duration_text(std::chrono::steady_clock::now() - session.started),
                  output::with_thousands_separators(events)));
  if (events == 0) session.console.hint("no events match; check --index and the time range");
  manifest.mutable_unfinished()->erase(start);
  return folder.save_manifest(manifest);
}

int run_export_command(const Session& given) {
  const std::vector<std::string>& words = given.arguments.positionals;
  if (const auto url = std::ranges::find_if(words, s3::is_bucket_url);
      url != words.end() && !given.arguments.output)
    return usage_error(given, "no destination given",
                       "put -o before it: lynxdb export [SEARCH] -o " + *url);
  if (given.arguments.output.value_or("").empty())
    return wrong_arguments(given, kExportCommand,
                           "no destination given: add -o DIR or -o s3://BUCKET/PREFIX");
  if (words.size() > 1)
    return wrong_arguments(given, kExportCommand, "a search is one argument: put quotes around it");
  if (given.arguments.own<RepeatFlags>().every && !given.arguments.own<ArchiveFlags>().follow)
    return wrong_arguments(given, kExportCommand, "--every needs --follow");
  if (given.arguments.format)
    return wrong_arguments(given, kExportCommand,
                           "an export is NDJSON; query -o FILE has --format");
  Session session = given;
  session.streams.input = InputKind::kNone;
  const Result<> done = export_events(session);
  if (done) return kExitOk;
  const ExitCode code = report_failure(session.console, done.error());
  if (done.error().code == ErrorCode::kParse) return kExitQuery;
  return done.error().code == ErrorCode::kForbidden ? kExitAccess : code;
}

}  // namespace

const Command kExportCommand = {
    .name = "export",
    .arguments = "[SEARCH]",
    .summary = "write events to a directory or a bucket, or keep an archive",
    .declare_flags = declare_export_flags,
    .run = run_export_command};

}  // namespace lynxdb::cli
