#include "cli/follow/follow_files.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>

#include "cli/exit_code.h"
#include "cli/follow/delivery.h"
#include "cli/ingest/send_files.h"
#include "cli/query/query_watch.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/server_log.h"
#include "ingest/follow/follower.h"
#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "platform/client/retry.h"
#include "platform/io/directory_lock.h"
#include "query/files/shaped_stream.h"
#include "query/output/number_text.h"
#include "query/output/terminal_text.h"

namespace lynxdb::cli {
namespace {

using namespace std::chrono_literals;
using FollowClock = std::chrono::steady_clock;

Result<std::string> make_state_directory(const Session& session) {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  std::string path = session.arguments.state_directory.value_or("");
  if (path.empty() && !variable("XDG_STATE_HOME").empty())
    path = variable("XDG_STATE_HOME") + "/lynxdb/follow";
  if (path.empty() && !variable("HOME").empty())
    path = variable("HOME") + "/.local/state/lynxdb/follow";
  if (path.empty())
    return Error{ErrorCode::kInvalidArgument, "there is no home directory to save positions in",
                 "pass --state-dir"};
  TRY(io::posix().create_directories(path));
  std::error_code failed;
  const std::string real = std::filesystem::canonical(path, failed).string();
  return failed ? path : real;
}

std::size_t open_logs_max() {
  constexpr rlim_t kUsual = 256;
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? std::min(kUsual, limit.rlim_cur / 3) : kUsual;
}

class FollowLoop {
 public:
  FollowLoop(follow::Follower& follower, FollowDelivery& delivery, const ServerLog& log)
      : follower_(follower), delivery_(delivery), log_(log), backoff_(base::random_number()) {}

  Result<> run() {
    // After a signal, the request in flight gets a moment to finish.
    QueryWatch watch({.timeout = {},
                      .on_tick =
                          [this, ticks = 0]() mutable {
                            if (is_stopping_ && ++ticks == 30) delivery_.cancel();
                          },
                      .grace = 30s,
                      .before_exit = {}});
    watch.attach([this] { is_stopping_ = true; });
    while (!is_stopping_) pause(step());
    return follower_.save();
  }

 private:
  // Gives the time to wait.
  std::chrono::milliseconds step() {
    const FollowClock::time_point began = FollowClock::now();
    const Result<bool> has_more = follower_.poll();
    if (!has_more.has_value())
      return fail({.reason = "cannot save positions: " + has_more.error().message});
    // Scanning very many files should not keep a core busy.
    const auto idle = std::chrono::ceil<std::chrono::milliseconds>(FollowClock::now() - began) * 10;
    while (!follower_.pending().empty() && !is_stopping_) {
      const follow::Batch& batch = follower_.pending().front();
      if (std::optional<FollowDelivery::Failure> failure = delivery_.attempt(batch)) {
        failure->reason = "cannot send " + batch.source + ": " + failure->reason;
        return fail(*failure);
      }
      follower_.acknowledge(1);
      recover();
    }
    return *has_more ? 0ms : std::clamp<std::chrono::milliseconds>(idle, 250ms, 2s);
  }

  std::chrono::milliseconds fail(const FollowDelivery::Failure& failure) {
    const FollowClock::time_point now = FollowClock::now();
    const bool is_news = !failing_since_ || failure.status != failing_status_;
    if (!failing_since_) failing_since_ = now;
    failing_status_ = failure.status;
    if (!is_stopping_ && (is_news || now >= next_reminder_)) {
      std::string text;
      output::append_visible_text(failure.reason, "", text);
      log_.write(config::LogLevel::kWarn, text + "; retrying until it works");
      next_reminder_ = now + 30s;
    }
    return std::min<std::chrono::milliseconds>(backoff_.next(failure.retry_after), 1min);
  }

  void recover() {
    if (!failing_since_) return;
    log_.write(
        config::LogLevel::kInfo,
        "sending again after " + output::duration_text(FollowClock::now() - *failing_since_));
    failing_since_.reset();
    backoff_.reset();
  }

  void pause(std::chrono::milliseconds time) const {
    for (; time > 0ms && !is_stopping_; time -= 125ms)
      std::this_thread::sleep_for(std::min(time, 125ms));
  }

  follow::Follower& follower_;
  FollowDelivery& delivery_;
  const ServerLog& log_;
  client::Backoff backoff_;
  std::atomic<bool> is_stopping_{false};
  std::optional<FollowClock::time_point> failing_since_;
  FollowClock::time_point next_reminder_;
  int failing_status_ = 0;
};

Result<follow::Follower::Options> follower_options(const Session& session, const ServerLog& log) {
  const Arguments& arguments = session.arguments;
  if (arguments.index && !base::is_index_name(*arguments.index))
    return Error{ErrorCode::kInvalidArgument, "invalid index name '" + *arguments.index + "'",
                 "use letters, digits, '_', '.' and '-'"};
  TRY(send_labels(session, "file"));
  const auto writer = [&log](config::LogLevel level) {
    return [&log, level](const std::string& text) {
      std::string visible;
      output::append_visible_text(text, "", visible);
      log.write(level, visible);
    };
  };
  const auto format = event::format_named(arguments.sourcetype.value_or("auto"));
  return follow::Follower::Options{
      .state_path = {},
      .files = {.patterns = TRY(
                    follow::PathPatterns::parse(arguments.positionals, arguments.excluded_files)),
                .open_files_max = open_logs_max(),
                .warn = writer(config::LogLevel::kWarn),
                .inform = writer(config::LogLevel::kInfo)},
      .reading = {.lines_max = TRY(send_batch_lines(session)),
                  .joins_lines = !arguments.lines,
                  .kinds = query::kinds_of(format.value_or(event::Format::kAuto))},
      .labels_of = [&session](const std::string& source) {
        std::string label;  // File names can hold bytes that a header cannot.
        output::append_visible_text(source, "", label);
        Result<client::Headers> labels = send_labels(session, label);
        return labels.has_value() ? *std::move(labels) : client::Headers();
      }};
}

Result<> follow_until_stopped(const Session& session) {
  const ServerLog log(session.arguments.quiet ? config::LogLevel::kWarn : config::LogLevel::kInfo,
                      config::LogFormat::kText);
  follow::Follower::Options options = TRY(follower_options(session, log));
  FollowDelivery delivery({.client = TRY(client_options(session)),
                           .request_max = TRY(send_time_limit(session)),
                           .labels_of = options.labels_of,
                           .warn = options.files.warn});
  ::umask(S_IRWXG | S_IRWXO);  // The state holds log lines.
  const std::string directory = TRY(make_state_directory(session));
  Result<io::DirectoryLock> lock = io::DirectoryLock::acquire(directory);
  if (!lock.has_value()) {
    if (lock.error().code == ErrorCode::kConflict)
      lock.error().suggestion = "stop the other follower, or give this one its own --state-dir";
    return std::move(lock).error();
  }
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
  TRY(FollowLoop(*follower, delivery, log).run());
  options.files.inform(fmt::format("stopped: {} sent, {} rejected",
                                   output::counted(delivery.accepted(), "event"),
                                   delivery.rejected()));
  return {};
}

}  // namespace

int follow_files(const Session& session) {
  Session adjusted = session;
  // A service's command line cannot leave out a flag, only its value.
  if (adjusted.arguments.host == "") adjusted.arguments.host.reset();
  const Result<> done = follow_until_stopped(adjusted);
  return done.has_value() ? kExitOk : report_failure(session.console, done.error());
}

}  // namespace lynxdb::cli
