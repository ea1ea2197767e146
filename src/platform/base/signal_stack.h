// Gives the calling thread a stack for signal handlers, so that a stack overflow can be reported.
#pragma once

#include <array>
#include <csignal>
#include <cstddef>

namespace lynxdb::base {

// Declare it in the thread's outermost function. Its pages stay untouched until a crash.
class SignalStack {
 public:
  SignalStack() {
    const stack_t own{.ss_sp = bytes_.data(), .ss_flags = 0, .ss_size = bytes_.size()};
    is_set_ = ::sigaltstack(&own, &previous_) == 0;
  }
  ~SignalStack() {
    if (is_set_) ::sigaltstack(&previous_, nullptr);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  std::array<std::byte, std::size_t{64} << 10U> bytes_;
  stack_t previous_{};
  bool is_set_ = false;
};

}  // namespace lynxdb::base
