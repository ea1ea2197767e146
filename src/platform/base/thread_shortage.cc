#include "platform/base/thread_shortage.h"

#include <atomic>
#include <chrono>

#include "platform/base/runtime.h"

namespace lynxdb::base {
namespace {

std::atomic<SteadyTime> shortage_ends{SteadyTime::min()};

}  // namespace

void note_thread_shortage() { shortage_ends = steady_now() + std::chrono::minutes(1); }

std::optional<Problem> thread_shortage() {
  if (steady_now() >= shortage_ends.load()) return std::nullopt;
  return Problem{.cause = "thread_limit",
                 .message = "the system refuses to start more threads, so work is delayed",
                 .advice =
                     "raise the limit on tasks: systemd's TasksMax, the container's PID "
                     "limit, or `ulimit -u`"};
}

}  // namespace lynxdb::base
