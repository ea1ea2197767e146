#include "services/tails/shared_views.h"

#include <algorithm>
#include <functional>
#include <mutex>
#include <optional>

namespace lynxdb::tails {

struct SharedViews::Flight {
  query::LogPosition from;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  std::once_flag once;
  std::optional<Result<std::shared_ptr<queries::QueryView>>> view;
};

std::chrono::milliseconds SharedViews::until_tick(bool finds_nothing) const {
  constexpr int kTailsPerTick = 5;
  constexpr int kTicksMax = 10;
  const int ticks = finds_nothing ? finding_nothing_ / kTailsPerTick : 1;
  const auto period = kTick * std::clamp(ticks, 1, kTicksMax);
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::ceil<std::chrono::milliseconds>(period - now % period);
}

Result<std::shared_ptr<queries::QueryView>> SharedViews::make(const query::LogPosition& from) {
  return reader_.view_with({.deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2),
                            .wanted_from = from});
}

Result<std::shared_ptr<queries::QueryView>> SharedViews::view(const query::LogPosition& from) {
  std::shared_ptr<Flight> flight;
  std::shared_ptr<Flight> before;  // May be the last of it: let go without the lock.
  {
    const base::MutexLock lock(mutex_);
    flight = before = flight_.lock();
    if (flight == nullptr || std::chrono::steady_clock::now() - flight->began > kTick / 2 ||
        !std::ranges::equal(flight->from, from, std::less_equal<>())) {
      flight_ = flight = std::make_shared<Flight>();
      flight->from = from;
    }
  }
  std::call_once(flight->once, [&] { flight->view = make(flight->from); });
  if (!*flight->view) return flight->view->error();
  return std::shared_ptr<queries::QueryView>(flight, (*flight->view)->get());
}

}  // namespace lynxdb::tails
