// Debian's Abseil waits until a time of the wall clock, and so does all of gRPC. If that clock is
// set back, timers, deadlines and the shutdown stand still for as long. Abseil lets a program
// replace the semaphore behind its waits; this one counts the time left on the monotonic clock.
#include <absl/synchronization/internal/per_thread_sem.h>
#include <absl/time/clock.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>

namespace {

// Abseil gives each thread this storage, and sets its first word to zero.
std::atomic<int>& posts_of(absl::base_internal::ThreadIdentity* thread) {
  return *reinterpret_cast<std::atomic<int>*>(thread->waiter_state.data);
}

// absl::Now() follows a jump of the clock seconds late, and the caller may have read either clock.
// It most likely read the one that is nearer to its deadline. The other would make it spin or hang.
absl::Duration time_until(absl::Time deadline) {
  absl::Duration nearer = deadline - absl::Now();
  absl::Duration other = deadline - absl::FromChrono(std::chrono::system_clock::now());
  if (absl::AbsDuration(other) < absl::AbsDuration(nearer)) std::swap(nearer, other);
  if (nearer > absl::ZeroDuration()) return nearer;
  // After a small jump the guess can be wrong. A short sleep then keeps the caller from spinning.
  return std::clamp(other, absl::ZeroDuration(), absl::Milliseconds(10));
}

}  // namespace

extern "C" void ABSL_INTERNAL_C_SYMBOL(AbslInternalPerThreadSemPost)(
    absl::base_internal::ThreadIdentity* identity) {
  if (posts_of(identity)++ == 0) ::syscall(SYS_futex, &posts_of(identity), FUTEX_WAKE_PRIVATE, 1);
}

extern "C" bool ABSL_INTERNAL_C_SYMBOL(AbslInternalPerThreadSemWait)(
    absl::synchronization_internal::KernelTimeout t) {
  std::atomic<int>& posts =
      posts_of(absl::synchronization_internal::GetOrCreateCurrentThreadIdentity());
  const absl::Duration limit = t.has_timeout()
                                   ? time_until(absl::TimeFromTimespec(t.MakeAbsTimespec()))
                                   : absl::InfiniteDuration();
  const auto began = std::chrono::steady_clock::now();  // Read last, so a stall cannot shorten it.
  while (posts == 0) {
    const absl::Duration left = limit - absl::FromChrono(std::chrono::steady_clock::now() - began);
    if (left <= absl::ZeroDuration()) return false;
    const timespec span = absl::ToTimespec(left);
    ::syscall(SYS_futex, &posts, FUTEX_WAIT_PRIVATE, 0, t.has_timeout() ? &span : nullptr);
  }
  --posts;  // Only this thread takes from it.
  return true;
}
