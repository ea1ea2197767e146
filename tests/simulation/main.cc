// The simulator's command line.
#include <fmt/ranges.h>

#include <charconv>
#include <cstdlib>
#include <optional>
#include <span>
#include <string>

#include "platform/base/invariants.h"
#include "tests/simulation/plan.h"
#include "tests/simulation/runner.h"

namespace lynxdb::simulation {
namespace {

constexpr std::string_view kUsage =
    R"(Runs whole clusters under faults, deterministically (docs/simulation.md).

  cluster_simulation --seeds=N [--first-seed=M] [--failures=K]
      runs N seeds from M (default 1), stops after K failures (default 5), and prints counters
  cluster_simulation --fresh-seeds=N
      the same from $SIMULATION_SEED, which scripts/test --job seeds sets at random
  cluster_simulation --seed=N
      replays one seed with a trace; if it fails, first drops the steps that the failure does not need
  cluster_simulation --seed=N --skip=A,B,...
      replays it without exactly these steps; the list may be empty
)";

struct Arguments {
  std::uint64_t seed = 0;
  std::uint64_t seeds = 0;
  std::uint64_t first_seed = 1;
  std::uint64_t failures = 5;
  std::optional<std::set<std::size_t>> skipped;
};

bool parse_number(std::string_view text, std::uint64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

bool parse_argument(std::string_view text, Arguments& arguments) {
  const std::string_view name = text.substr(0, text.find('='));
  std::string_view value = text.substr(std::min(name.size() + 1, text.size()));
  if (name == "--seed") return parse_number(value, arguments.seed);
  if (name == "--seeds") return parse_number(value, arguments.seeds);
  if (name == "--first-seed") return parse_number(value, arguments.first_seed);
  if (name == "--failures") return parse_number(value, arguments.failures);
  if (name == "--fresh-seeds") {
    const char* first = std::getenv("SIMULATION_SEED");
    return parse_number(first == nullptr ? "1000000" : first, arguments.first_seed) &&
           parse_number(value, arguments.seeds);
  }
  if (name != "--skip") return false;
  arguments.skipped.emplace();
  while (!value.empty()) {
    const std::string_view one = value.substr(0, value.find(','));
    std::uint64_t step = 0;
    if (!parse_number(one, step)) return false;
    arguments.skipped->insert(step);
    value.remove_prefix(std::min(one.size() + 1, value.size()));
  }
  return true;
}

// Empty if they make sense together.
std::string find_mistake(const Arguments& arguments) {
  if ((arguments.seed == 0) == (arguments.seeds == 0))
    return "give one of --seed and --seeds, with a number above 0";
  if (arguments.failures == 0) return "--failures must be at least 1";
  if (!arguments.skipped || arguments.skipped->empty()) return "";
  if (arguments.seed == 0) return "--skip needs --seed";
  const std::size_t steps = make_plan(arguments.seed).steps.size();
  if (*arguments.skipped->rbegin() < steps) return "";
  return fmt::format("seed {} has only {} steps, numbered from 0", arguments.seed, steps);
}

int replay(const Arguments& arguments) {
  RunOptions options{.seed = arguments.seed, .prints_trace = true};
  if (arguments.skipped) {
    options.skipped_steps = *arguments.skipped;
  } else if (const Outcome first = run_seed({.seed = arguments.seed}); !first.failure.empty()) {
    fmt::print(stderr, "dropping the steps that the failure does not need; --skip= avoids this\n");
    options.skipped_steps = shrink(arguments.seed, first.failure);
  }
  const Outcome outcome = run_seed(options);
  fmt::print("trace hash {:016x}\n", outcome.trace_hash);
  if (outcome.failure.empty()) return 0;
  const Plan plan = make_plan(arguments.seed);
  for (std::size_t step = 0; step < plan.steps.size(); ++step)
    if (!options.skipped_steps.contains(step))
      fmt::print("  step {}: {}\n", step, name_of(plan.steps[step].action));
  fmt::print("FAILED: {}\nagain: cluster_simulation --seed={} --skip={}\n", outcome.failure,
             arguments.seed, fmt::join(options.skipped_steps, ","));
  return 1;
}

int explore(const Arguments& arguments) {
  fmt::print("{} seeds from {}\n", arguments.seeds, arguments.first_seed);
  Counters totals;
  std::uint64_t failures = 0;
  std::uint64_t done = 0;
  for (; done < arguments.seeds && failures < arguments.failures; ++done) {
    const std::uint64_t seed = arguments.first_seed + done;
    const Outcome outcome = run_seed({.seed = seed});
    for (const auto& [name, count] : outcome.counters) totals[name] += count;
    if (outcome.failure.empty()) continue;
    ++failures;
    fmt::print("FAILED: cluster_simulation --seed={}: {}\n", seed, outcome.failure);
  }
  for (const bool wants_details : {true, false})
    for (const auto& [name, count] : totals)
      if ((name.starts_with("path ") || name.starts_with("step ")) == wants_details)
        fmt::print("{:>12} {}\n", count == 0 ? "NEVER" : std::to_string(count), name);
  fmt::print("{} seeds, {} failed\n", done, failures);
  return failures == 0 ? 0 : 1;
}

}  // namespace
}  // namespace lynxdb::simulation

int main(int argc, char** argv) {
  using namespace lynxdb::simulation;
  ::setenv(std::string(lynxdb::base::kCheckInvariantsVariable).c_str(), "1", 1);
  Arguments arguments;
  std::string mistake;
  for (const std::string_view argument : std::span(argv + 1, argv + argc)) {
    if (argument == "--help" || argument == "-h") {
      fmt::print("{}", kUsage);
      return 0;
    }
    if (mistake.empty() && !parse_argument(argument, arguments))
      mistake = fmt::format("'{}' is not one of the options below, with its number", argument);
  }
  if (mistake.empty()) mistake = find_mistake(arguments);
  if (mistake.empty()) return arguments.seed != 0 ? replay(arguments) : explore(arguments);
  fmt::print(stderr, "error: {}\n\n{}", mistake, kUsage);
  return 2;
}
