#include "tests/simulation/runner.h"

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <sstream>
#include <string>

#include "platform/base/check.h"
#include "platform/base/sanitized_testing.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

// Ends a run that spins. The heaviest seeds need about 35 seconds on a 2 GHz Xeon.
constexpr rlim_t kCpuSecondsMax = base::testing::kIsSanitized ? 600 : 120;

void send_outcome(int pipe, const Outcome& outcome) {
  std::string failure = outcome.failure;
  std::ranges::replace(failure, '\n', ' ');
  std::string text = fmt::format("{}\n{}\n", failure, outcome.trace_hash);
  for (const auto& [name, count] : outcome.counters) text += fmt::format("{} {}\n", count, name);
  LYNXDB_CHECK(::write(pipe, text.data(), text.size()) == std::ssize(text));
}

Outcome receive_outcome(int pipe) {
  std::stringstream text;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = ::read(pipe, buffer.data(), buffer.size())) > 0;)
    text.write(buffer.data(), size);
  Outcome outcome;
  std::getline(text, outcome.failure);
  text >> outcome.trace_hash;
  std::uint64_t count = 0;
  for (std::string name; text >> count >> std::ws && std::getline(text, name);)
    outcome.counters[name] = count;
  return outcome;
}

[[noreturn]] void run_child(const RunOptions& options, int pipe) {
  const rlimit cpu{kCpuSecondsMax, kCpuSecondsMax + 1};
  ::setrlimit(RLIMIT_CPU, &cpu);
  const Plan plan = make_plan(options.seed);
  if (options.prints_trace) fmt::print("{}", describe(plan));
  Scheduler scheduler(options.seed);
  Journal journal(scheduler, options.prints_trace, [pipe](const Outcome& outcome) {
    send_outcome(pipe, outcome);
    ::_exit(0);
  });
  World world(plan, scheduler, journal);
  if (!scheduler.run([&] { world.run(options.skipped_steps); })) journal.fail("deadlock");
  journal.finish();
}

// Up to the first colon or number.
std::string_view kind_of(std::string_view failure) {
  return failure.substr(0, failure.find_first_of(":0123456789", 2));
}

}  // namespace

Outcome run_seed(const RunOptions& options) {
  std::array<int, 2> ends{};
  std::fflush(stdout);
  LYNXDB_CHECK(::pipe(ends.data()) == 0);
  const pid_t child = ::fork();
  LYNXDB_CHECK(child >= 0);
  if (child == 0) run_child(options, ends[1]);
  ::close(ends[1]);
  Outcome outcome = receive_outcome(ends[0]);
  ::close(ends[0]);
  int status = 0;
  rusage usage{};
  LYNXDB_CHECK(::wait4(child, &status, 0, &usage) == child);
  for (const timeval& time : {usage.ru_utime, usage.ru_stime})
    outcome.counters["CPU milliseconds"] +=
        static_cast<std::uint64_t>(time.tv_sec * 1000 + time.tv_usec / 1000);
  if (WIFSIGNALED(status))
    outcome.failure = fmt::format("the run died: {}", ::strsignal(WTERMSIG(status)));
  else if (WEXITSTATUS(status) != 0)
    outcome.failure = fmt::format("the run died: exit status {}", WEXITSTATUS(status));
  return outcome;
}

std::set<std::size_t> shrink(std::uint64_t seed, const std::string& failure) {
  const std::size_t steps = make_plan(seed).steps.size();
  std::set<std::size_t> skipped;
  // Leaving out a step changes the timing of all others, so single steps get a second chance.
  for (const std::size_t width : {8U, 4U, 2U, 1U, 1U}) {
    for (std::size_t end = steps; end > 0; end -= std::min(end, width)) {
      std::set<std::size_t> trial = skipped;
      for (std::size_t step = end - std::min(end, width); step < end; ++step) trial.insert(step);
      if (trial == skipped) continue;
      if (kind_of(run_seed({seed, trial}).failure) == kind_of(failure)) skipped = std::move(trial);
    }
  }
  return skipped;
}

}  // namespace lynxdb::simulation
