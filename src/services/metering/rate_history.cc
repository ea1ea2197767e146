#include "services/metering/rate_history.h"

#include <algorithm>
#include <cmath>
#include <sstream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "data/event/json_writer.h"

namespace lynxdb::metering {
namespace {

constexpr std::int64_t kRateStepNs = std::chrono::nanoseconds(RateHistory::kStep).count();

// Of the hour that ends with the step `last`, from the first step that any node knows.
std::vector<RateHistory::Counts> summed_steps(std::span<const std::string> lines,
                                              std::int64_t last) {
  std::vector<RateHistory::Counts> newest_first;
  for (const std::string& line : lines) {
    std::istringstream in(line);
    std::int64_t step = 0;
    in >> step;
    for (RateHistory::Counts counts; step <= last && in >> counts.events >> counts.queries;
         ++step) {
      if (step <= last - RateHistory::kSteps) continue;
      const auto age = static_cast<std::size_t>(last - step);
      newest_first.resize(std::max(newest_first.size(), age + 1));
      newest_first[age].events += counts.events;
      newest_first[age].queries += counts.queries;
    }
  }
  return {newest_first.rbegin(), newest_first.rend()};
}

}  // namespace

RateHistory::RateHistory(const base::Clock& clock, messages::Messenger& messenger,
                         std::function<Counts()> totals)
    : clock_(clock),
      messenger_(messenger),
      totals_(std::move(totals)),
      first_step_(clock.wall_ns() / kRateStepNs) {
  messenger.handle<GetRates>([this](const GetRates&) { return RateLine{line()}; });
}

void RateHistory::start() {
  sampler_.start([this] {
    const base::MutexLock lock(mutex_);
    look();
    return std::chrono::milliseconds(1000);
  });
}

void RateHistory::look() {
  const std::int64_t step = clock_.wall_ns() / kRateStepNs;
  // A clock that was set back forgets what is now in the future.
  first_step_ = std::min(first_step_, step);
  for (; first_step_ <= step - kSteps && !steps_.empty(); ++first_step_) steps_.pop_front();
  first_step_ = std::max(first_step_, step - kSteps + 1);
  steps_.resize(static_cast<std::size_t>(step - first_step_ + 1));
  const Counts now = totals_();
  steps_.back().events += now.events - counted_.events;
  steps_.back().queries += now.queries - counted_.queries;
  counted_ = now;
}

std::string RateHistory::line() {
  const base::MutexLock lock(mutex_);
  look();
  std::string text = std::to_string(first_step_);
  for (const Counts& counts : steps_) text += fmt::format(" {} {}", counts.events, counts.queries);
  return text + '\n';
}

RateHistory::Lines RateHistory::collect() {
  Lines all{{line()}, {}};
  for (auto& [node, reply] : messenger_.ask_others(GetRates())) {
    if (reply)
      all.lines.push_back(std::move(reply->text));
    else
      all.silent_nodes.push_back(node);
  }
  return all;
}

std::string rates_json(std::span<const std::string> lines, std::int64_t now_ns) {
  const std::int64_t last = now_ns / kRateStepNs;
  const std::vector<RateHistory::Counts> steps = summed_steps(lines, last);
  event::JsonObject out;
  out.member("interval_seconds", RateHistory::kStep.count());
  out.name("points").begin_array();
  std::int64_t begin_ns = (last + 1 - std::ssize(steps)) * kRateStepNs;
  for (const RateHistory::Counts& counts : steps) {
    // The last step is not over.
    const double seconds =
        std::max(1.0, static_cast<double>(std::min(kRateStepNs, now_ns - begin_ns)) / 1e9);
    const auto rate = [seconds](std::uint64_t count) {
      return std::round(static_cast<double>(count) / seconds * 100) / 100;
    };
    out.begin_object().member("time", event::ValueView::timestamp(begin_ns));
    out.member("events", rate(counts.events)).member("queries", rate(counts.queries)).end_object();
    begin_ns += kRateStepNs;
  }
  out.end_array();
  return out.finish();
}

}  // namespace lynxdb::metering
