#include "cli/follow/follow_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "cli/ingest/send_files.h"
#include "cli/query/query_watch.h"
#include "cli/remote/server_target.h"
#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {

using namespace std::chrono_literals;

FollowRun::FollowRun(const Session& session)
    : session_(session),
      log_(session.arguments.quiet ? config::LogLevel::kWarn : config::LogLevel::kInfo,
           config::LogFormat::kText),
      backoff_(base::random_number()) {}

Result<FollowDelivery::Options> FollowRun::delivery_options() const {
  if (const auto& index = session_.arguments.index; index && !base::is_index_name(*index))
    return Error{ErrorCode::kInvalidArgument, "invalid index name '" + *index + "'",
                 "use letters, digits, '_', '.' and '-'"};
  TRY(send_labels(session_, "file"));
  return FollowDelivery::Options{
      .client = TRY(client_options(session_)),
      .request_max = TRY(send_time_limit(session_)),
      .labels_of = [this](const std::string& source) { return labels_of(source); },
      .warn = [this](const std::string& text) { warn(text); }};
}

follow::Labels FollowRun::labels_of(const std::string& source) const {
  // File names can hold bytes that a header cannot.
  Result<client::Headers> labels = send_labels(session_, visible_text(source));
  return labels.has_value() ? *std::move(labels) : client::Headers();
}

void FollowRun::warn_of_unread(const std::string& text) const {
  warn(text);
  session_.unread->add(text);
}

void FollowRun::write(config::LogLevel level, const std::string& text) const {
  log_.write(level, visible_text(text));
}

Result<> FollowRun::until_stopped(FollowDelivery& delivery, const std::function<Result<>()>& work,
                                  const std::function<void()>& on_stop) {
  // After a signal, the request in flight gets a moment to finish.
  QueryWatch watch({.timeout = {},
                    .on_tick =
                        [&, ticks = 0]() mutable {
                          if (is_stopping_ && ++ticks == 30) delivery.cancel();
                        },
                    .grace = 30s,
                    .before_exit = {}});
  watch.attach([&] {
    is_stopping_ = true;
    on_stop();
  });
  if (Result<> done = work(); !done && done.error().code != ErrorCode::kCancelled) return done;
  inform(fmt::format("stopped: {} sent, {} rejected", output::counted(delivery.accepted(), "event"),
                     delivery.rejected()));
  if (std::string text = delivery.long_lines_text(); !text.empty())
    session_.unread->add(std::move(text));
  if (delivery.rejected() > 0)
    session_.unread->add("the server rejected " + output::counted(delivery.rejected(), "event"));
  return {};
}

void FollowRun::pause(std::chrono::milliseconds time) const {
  for (; time > 0ms && !is_stopping_; time -= 125ms)
    std::this_thread::sleep_for(std::min(time, 125ms));
}

std::chrono::milliseconds FollowRun::fail(const FollowDelivery::Failure& failure) {
  const Clock::time_point now = Clock::now();
  const bool is_news = !failing_since_ || failure.status != failing_status_;
  if (!failing_since_) failing_since_ = now;
  failing_status_ = failure.status;
  if (!is_stopping_ && (is_news || now >= next_reminder_)) {
    warn(failure.reason + "; retrying until it works");
    next_reminder_ = now + 30s;
  }
  return std::min<std::chrono::milliseconds>(backoff_.next(failure.retry_after), 1min);
}

void FollowRun::recover() {
  if (!failing_since_) return;
  inform("sending again after " + output::duration_text(Clock::now() - *failing_since_));
  failing_since_.reset();
  backoff_.reset();
}

}  // namespace lynxdb::cli
