// Progress and retries of a command that may run for hours.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "cli/session.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/random_id.h"
#include "platform/client/retry.h"

namespace lynxdb::cli {

// Belongs to one thread.
class LongRun {
 public:
  LongRun(const Session& session, std::chrono::milliseconds retry_max)
      : session_(session), retry_max_(retry_max) {
    if (session.streams.error_is_terminal && !session.arguments.quiet)
      progress_.show([this](std::string_view time) { return status_ + " | " + std::string(time); });
  }
  ~LongRun() { progress_.stop(); }

  // Makes room for a message.
  const Console& console() {
    progress_.clear();
    return session_.console;
  }

  // A terminal redraws it in place, and other outputs get it every ten seconds.
  void show(std::string status) {
    status_ = std::move(status);
    progress_.draw();
    if (session_.streams.error_is_terminal || Clock::now() < noted_ + std::chrono::seconds(10))
      return;
    noted_ = Clock::now();
    console().note(status_);
  }

  // Waits for the next attempt, unless that is pointless or `retry_max` has passed.
  Result<> await_retry(Error error, std::optional<std::chrono::milliseconds> asked = {}) {
    if (error.code != ErrorCode::kUnavailable && error.code != ErrorCode::kTimeout &&
        error.code != ErrorCode::kIo)
      return error;
    if (!failing_since_) {
      failing_since_ = Clock::now();
      backoff_.reset();
      console().note("warning: " + error.message + "; retrying");
    }
    const std::chrono::milliseconds pause = backoff_.next(asked);
    if (Clock::now() + pause > *failing_since_ + retry_max_) {
      error.suggestion += error.suggestion.empty() ? "" : "; ";
      error.suggestion += "run the same command again to resume";
      return error;
    }
    std::this_thread::sleep_for(pause);
    return {};
  }
  void forget_failures() { failing_since_.reset(); }

  auto retrying(std::string_view place, const auto& attempt) -> decltype(attempt()) {
    const auto outer = std::exchange(failing_since_, std::nullopt);
    auto result = attempt();
    for (; !result.has_value(); result = attempt())
      TRY(await_retry(std::move(result).error().in(place)));
    failing_since_ = outer;
    return result;
  }

 private:
  using Clock = std::chrono::steady_clock;

  const Session& session_;
  const std::chrono::milliseconds retry_max_;
  client::Backoff backoff_{base::random_number()};
  std::optional<Clock::time_point> failing_since_;
  ProgressLine progress_;
  std::string status_;
  Clock::time_point noted_ = Clock::now();
};

}  // namespace lynxdb::cli
