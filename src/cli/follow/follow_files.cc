#include "cli/follow/follow_files.h"

#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "cli/exit_code.h"
#include "cli/follow/follow_bucket.h"
#include "cli/follow/follow_run.h"
#include "cli/ingest/send_files.h"
#include "cli/query/pipe_input.h"
#include "cli/remote/server_failure.h"
#include "cli/resume/resume_job.h"
#include "ingest/follow/follower.h"
#include "ingest/progress/progress_file.h"
#include "platform/s3/bucket_reader.h"
#include "query/files/shaped_stream.h"

namespace lynxdb::cli {
namespace {

using namespace std::chrono_literals;
using FollowClock = std::chrono::steady_clock;

// A deleted file can be read to its end only while it is open, and the usual soft limit is low.
std::size_t open_logs_max() {
  constexpr rlim_t kFilesMax = 10'000;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return follow::Tracker::Options().open_files_max;
  const rlimit raised{.rlim_cur = std::max(limit.rlim_cur, std::min(limit.rlim_max, 3 * kFilesMax)),
                      .rlim_max = limit.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  return std::min(kFilesMax, limit.rlim_cur / 3);
}

// Gives the time to wait.
std::chrono::milliseconds follow_step(follow::Follower& follower, FollowDelivery& delivery,
                                      FollowRun& run) {
  const FollowClock::time_point began = FollowClock::now();
  const Result<bool> has_more = follower.poll();
  if (!has_more.has_value())
    return run.fail({.reason = "cannot save positions: " + has_more.error().message});
  // Scanning very many files should not keep a core busy.
  const auto idle = std::chrono::ceil<std::chrono::milliseconds>(FollowClock::now() - began) * 10;
  while (!follower.pending().empty() && !run.is_stopping()) {
    const follow::Batch& batch = follower.pending().front();
    if (std::optional<FollowDelivery::Failure> failure = delivery.attempt(batch)) {
      failure->reason = "cannot send " + batch.source + ": " + failure->reason;
      return run.fail(*failure);
    }
    follower.acknowledge(1);
    run.recover();
  }
  if (!run.is_stopping()) delivery.resend_long_lines();
  return *has_more ? 0ms : std::clamp<std::chrono::milliseconds>(idle, 250ms, 2s);
}

Result<follow::Follower::Options> follower_options(const Session& session, const FollowRun& run) {
  const Arguments& arguments = session.arguments;
  const auto format = event::format_named(arguments.sourcetype.value_or("auto"));
  const input::Encoding encoding = TRY(input_encoding(arguments));
  return follow::Follower::Options{
      .state_path = {},
      .files = {.patterns = TRY(follow::PathPatterns::parse(
                    arguments.positionals, arguments.own<IngestFlags>().excluded_files)),
                .open_files_max = open_logs_max(),
                .warn = [&run](const std::string& text) { run.warn(text); },
                .inform = [&run](const std::string& text) { run.inform(text); },
                .has_named_encoding = !encoding.is_utf8()},
      .reading = {.lines_max = TRY(send_batch_lines(session)),
                  .joins_lines = !arguments.lines,
                  .kinds = query::kinds_of(format.value_or(event::Format::kAuto)),
                  .encoding = encoding},
      .labels_of = [&run](const std::string& source) { return run.labels_of(source); }};
}

Result<> follow_until_stopped(const Session& session) {
  FollowRun run(session);
  FollowDelivery delivery(TRY(run.delivery_options()));
  follow::Follower::Options options = TRY(follower_options(session, run));
  std::string directory = TRY(state_directory(session, "follow"));
  const io::DirectoryLock lock = TRY(progress::lock_directory(
      directory, "stop the other follower, or give this one its own --state-dir"));
  std::error_code failed;
  if (const auto real = std::filesystem::canonical(directory, failed); !failed) directory = real;
  delivery.keep_long_lines_in(directory);
  options.state_path = directory + "/positions";
  options.files.ignored_directory = directory + "/";
  const auto follower = TRY(follow::Follower::open(options, io::posix(), base::real_clock()));
  options.files.inform("saving positions in " + directory);
  if (!follower->pending().empty() &&
      follower->pending().front().created_ns <
          base::real_clock().wall_ns() - std::chrono::nanoseconds(24h).count())
    options.files.warn(
        "resending batches that are over a day old; if the server stored them and "
        "ingest.dedup_window has passed, they will be stored twice");
  return run.until_stopped(delivery, [&] {
    while (!run.is_stopping()) run.pause(follow_step(*follower, delivery, run));
    for (const std::string& text : follower->unreadable()) session.unread->add(text);
    return follower->save();
  });
}

}  // namespace

int follow_files(const Session& session) {
  Session adjusted = session;
  // A service's command line cannot leave out a flag, only its value.
  if (auto& host = adjusted.arguments.declare<SendFlags>().host; host == "") host.reset();
  const Result<> done = s3::is_bucket_url(adjusted.arguments.positionals.front())
                            ? follow_bucket(adjusted)
                            : follow_until_stopped(adjusted);
  return done.has_value() ? kExitOk : report_failure(session.console, done.error());
}

}  // namespace lynxdb::cli
