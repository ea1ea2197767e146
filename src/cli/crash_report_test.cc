// A crash names the functions on its stack, and still ends the process with its signal.
#include "cli/crash_report.h"

#include <gtest/gtest.h>

#include <csignal>

#include "platform/base/check.h"
#include "platform/base/thread.h"

namespace lynxdb::cli {
namespace {

[[gnu::noinline, maybe_unused]] int recurse_without_end(int depth) {
  const volatile int kept = depth;
  return kept < 0 ? 0 : recurse_without_end(depth + 1) + kept;
}

void crash_on_a_thread(int signal, void (*body)()) {
  std::signal(signal, SIG_DFL);
  report_crashes();
  base::Thread(body).join();
}

TEST(CrashReportDeathTest, NamesTheFramesOfAFailedCheck) {
  EXPECT_EXIT(crash_on_a_thread(SIGABRT, [] { base::check_failed("a.cc", 1, "false"); }),
              ::testing::KilledBySignal(SIGABRT), "crashed with SIGABRT.*base::check_failed");
}

// ThreadSanitizer's own record of the stack overflows first.
#if !__has_feature(thread_sanitizer)
TEST(CrashReportDeathTest, SurvivesAStackOverflow) {
  EXPECT_EXIT(crash_on_a_thread(SIGSEGV, [] { recurse_without_end(0); }),
              ::testing::KilledBySignal(SIGSEGV), "crashed with SIGSEGV.*recurse_without_end");
}
#endif

}  // namespace
}  // namespace lynxdb::cli
