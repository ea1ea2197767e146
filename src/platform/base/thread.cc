#include "platform/base/thread.h"

#include "platform/base/signal_stack.h"

namespace lynxdb::base {

Thread::Thread(std::function<void()> body) {
  if (simulated_runtime == nullptr)
    system_ = std::thread([body = std::move(body)] {
      const SignalStack signal_stack;
      body();
    });
  else
    simulated_ = simulated_runtime->spawn(std::move(body));
}

Thread::Thread(Thread&& other) noexcept
    : system_(std::move(other.system_)), simulated_(std::exchange(other.simulated_, 0)) {}

Thread& Thread::operator=(Thread&& other) noexcept {
  join();
  system_ = std::move(other.system_);
  simulated_ = std::exchange(other.simulated_, 0);
  return *this;
}

void Thread::join() {
  if (system_.joinable()) system_.join();
  if (simulated_ != 0) simulated_runtime->join(std::exchange(simulated_, 0));
}

}  // namespace lynxdb::base
