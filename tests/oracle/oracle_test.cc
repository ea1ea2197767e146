// The engine gives the rows that the specification asks for: random queries over random events,
// each answered by the oracle (oracle.h) and by the engine with one worker, with several over
// several files, and for some with so little memory that it spills. A third of the cases
// read a store instead of files. Each case has its own setting of the planner's shortcuts.
//
// Deterministic. LYNXDB_ORACLE_SEED=n replays case n alone, or with LYNXDB_ORACLE_CASES=m the m
// cases from n on.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "platform/base/sanitized_testing.h"
#include "platform/base/shortcuts.h"
#include "query/spl2/parser.h"
#include "tests/oracle/event_generator.h"
#include "tests/oracle/oracle.h"
#include "tests/oracle/printed_row.h"
#include "tests/oracle/query_generator.h"
#include "tests/oracle/stored_events.h"
#include "tests/support/pipe_query.h"

namespace lynxdb::oracle {
namespace {

constexpr std::uint64_t kFirstSeed = 1;
// So many that every kind of case is among them.
constexpr std::uint64_t kCases = 3000;
constexpr std::uint64_t kCasesSanitized = 300;
constexpr int kFailuresShown = 20;

std::uint64_t from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

bool replays_one() {
  return std::getenv("LYNXDB_ORACLE_SEED") != nullptr &&
         from_environment("LYNXDB_ORACLE_CASES", 1) == 1;
}

std::string joined(const std::vector<std::string>& rows) {
  std::string text;
  for (const std::string& row : rows) text += "  " + row + "\n";
  return text;
}

struct Case {
  std::uint64_t seed = 0;
  Events events;
  std::string query;
  query::OpenSource store{};  // Null: the events are read from files.
  std::array<base::ShortcutMode, base::kShortcutCount> modes{};
};

// All as usual, all off, all forced, or a mix, since one shortcut can keep another from its work.
void choose_modes(Random& random, Case& test) {
  using enum base::ShortcutMode;
  const std::size_t kind = random.below(10);
  for (base::ShortcutMode& mode : test.modes)
    mode = kind < 2 ? kAuto : kind < 4 ? kOff : kind < 7 || random.chance(60) ? kForced : kOff;
}

std::string setting_text(const Case& test) {
  std::string text = test.store ? "stored;" : "files;";
  for (const base::Shortcut shortcut : base::all_shortcuts()) {
    const base::ShortcutMode mode = test.modes[static_cast<std::size_t>(shortcut)];
    if (mode != base::ShortcutMode::kAuto)
      text += (mode == base::ShortcutMode::kOff ? " -" : " +") + std::string(name_of(shortcut));
  }
  return text;
}

Case make_store_case(std::uint64_t seed) {
  Random random(seed);
  const auto form = static_cast<StoreForm>(seed % 3);
  const bool is_text = form == StoreForm::kMatchedText;
  Case made{seed, is_text ? generate_uniform_events(random, 300) : generate_events(random, 40),
            generate_store_query(random, form)};
  made.store = store_events(made.events, random, is_text ? 300 : 2);
  choose_modes(random, made);
  return made;
}

Case make_case(std::uint64_t seed) {
  if (seed % 20 == 7) return make_store_case(seed);
  Random random(seed);
  Case made;
  made.seed = seed;
  const std::size_t count = random.chance(5) ? 0 : random.chance(12) ? 400 : 3 + random.below(40);
  made.events = generate_events(random, count);
  made.query = random.chance(25) ? generate_shortcut_query(random) : generate_query(random);
  if (random.chance(33)) made.store = store_events(made.events, random);
  choose_modes(random, made);
  return made;
}

std::uint64_t spilled_cases = 0, out_of_budget = 0;

// Commands whose groups spill in ways of their own: their queries always run with little memory,
// too.
struct Watched {
  const char* command;
  std::uint64_t spilled = 0;
  std::uint64_t out_of_budget = 0;
};
std::array<Watched, 4> watched = {{{"eventstats"}, {"streamstats"}, {"xyseries"}, {"timechart"}}};

bool has_watched_command(const std::string& query) {
  return std::any_of(watched.begin(), watched.end(), [&](const Watched& command) {
    return query.find(command.command) != std::string::npos;
  });
}

void count_watched(const std::string& query, std::uint64_t Watched::* counter) {
  for (Watched& command : watched)
    if (query.find(command.command) != std::string::npos) ++(command.*counter);
}

// How one way of running the query differs from the oracle; "" if it does not.
std::string difference(const Case& test, const std::vector<std::string>& expected,
                       const tests::PipeOptions& options, const char* how) {
  const auto result = tests::run_pipe_query(test.events.ndjson, test.query, options);
  if (!result) {
    // Too little memory for what the query must hold is an answer, too, when there is little.
    const bool is_little = options.memory_limit_bytes < tests::PipeOptions().memory_limit_bytes;
    if (is_little && result.error().code == ErrorCode::kOutOfBudget) {
      count_watched(test.query, &Watched::out_of_budget);
      return ++out_of_budget, "";
    }
    return std::string(how) + ": " + result.error().message + "\n";
  }
  if (result->spilled_bytes > 0) {
    ++spilled_cases;
    count_watched(test.query, &Watched::spilled);
  }
  const std::string reason = first_difference(expected, result->rows, strictness(test.query));
  if (reason.empty()) return "";
  return std::string(how) + ": " + reason + "\n" +
         (replays_one() ? "engine:\n" + joined(result->rows) : "");
}

// The report of a case, "" if engine and oracle agree.
std::string check(const Case& test) {
  auto parsed = spl2::parse(test.query);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return spl2::render_error(test.query, errors->front());
  const bool is_stored = test.store != nullptr;
  const Context context{tests::PipeOptions().now_ns, is_stored};
  const Rows events = is_stored ? in_stored_order(test.events.rows) : test.events.rows;
  std::vector<std::string> expected;
  for (const Row& row : answer(std::get<spl2::Query>(parsed), events, context))
    expected.push_back(print(row));

  tests::PipeOptions options;
  options.open = test.store;
  options.newest_first = is_stored;
  std::string report = difference(test, expected, options, "one worker");
  options.threads = 3;
  options.files = 4;
  if (report.empty()) report = difference(test, expected, options, "three workers");
  const bool many = test.events.rows.size() > 100;
  if (report.empty() && (many || test.seed % 5 == 0 || has_watched_command(test.query))) {
    options.memory_limit_bytes = std::size_t{many ? 32U + 16U * (test.seed % 4) : 24U} << 10U;
    report = difference(test, expected, options, "little memory");
  }
  if (report.empty()) return "";
  return report + (replays_one() ? "oracle:\n" + joined(expected) : "");
}

using ShortcutCounts = std::array<std::uint64_t, base::kShortcutCount>;

// `cases_taking` counts the case for each shortcut that it took.
std::string check_in_its_modes(const Case& test, ShortcutCounts& cases_taking) {
  const std::span<const base::Shortcut> shortcuts = base::all_shortcuts();
  ShortcutCounts before{};
  for (std::size_t i = 0; i < shortcuts.size(); ++i) {
    set_mode(shortcuts[i], test.modes[i]);
    before[i] = times_taken(shortcuts[i]);
  }
  std::string report = check(test);
  for (std::size_t i = 0; i < shortcuts.size(); ++i) {
    if (times_taken(shortcuts[i]) == before[i]) continue;
    ++cases_taking[i];
    if (test.modes[i] == base::ShortcutMode::kOff)
      report += std::string(name_of(shortcuts[i])) + " is off, but was taken\n";
  }
  base::disable_shortcuts({});
  return report;
}

void expect_every_shortcut(const ShortcutCounts& cases_taking, bool has_all_cases) {
  for (const base::Shortcut shortcut : base::all_shortcuts()) {
    const std::uint64_t cases = cases_taking[static_cast<std::size_t>(shortcut)];
    std::cout << name_of(shortcut) << ": taken in " << cases << " cases\n";
    // The oracle lacks the commands of skip_raw, which has the next test.
    if (has_all_cases && shortcut != base::Shortcut::kSkipRaw)
      EXPECT_GE(cases, 5U) << name_of(shortcut);
  }
}

TEST(Oracle, AgreesWithTheEngine) {
  ShortcutCounts cases_taking{};
  const std::uint64_t first = from_environment("LYNXDB_ORACLE_SEED", kFirstSeed);
  const std::uint64_t cases =
      from_environment("LYNXDB_ORACLE_CASES", replays_one()                 ? 1
                                              : base::testing::kIsSanitized ? kCasesSanitized
                                                                            : kCases);
  int failures = 0;
  for (std::uint64_t seed = first; seed < first + cases; ++seed) {
    const Case test = make_case(seed);
    const std::string report = check_in_its_modes(test, cases_taking);
    if (report.empty()) continue;
    if (++failures > kFailuresShown) continue;
    ADD_FAILURE() << "seed " << seed << "\nquery: " << test.query << "\n"
                  << setting_text(test) << "\n"
                  << report << (replays_one() ? "events:\n" + test.events.ndjson : "");
  }
  std::cout << spilled_cases << " of " << cases << " cases spilled, " << out_of_budget
            << " had not enough\n";
  for (const Watched& command : watched) {
    std::cout << command.command << ": " << command.spilled << " spilled, " << command.out_of_budget
              << " had not enough\n";
    if (cases < kCases) continue;
    EXPECT_GT(command.spilled, 3U) << command.command << " no longer spills";
    EXPECT_LT(command.out_of_budget, command.spilled) << command.command;
  }
  if (cases >= kCases) {
    EXPECT_GT(spilled_cases, cases / 50) << "the memory limit no longer bites";
    EXPECT_LT(out_of_budget, cases / 100) << "too many cases say nothing of spilling";
  }
  expect_every_shortcut(cases_taking, cases >= kCases);
  EXPECT_EQ(failures, 0) << "cases that differ, of " << cases;
}

TEST(Oracle, MessageCommandsGiveTheSameRowsWhenTheStoreSkipsRawText) {
  Random random(kFirstSeed);
  tests::PipeOptions options;
  options.open = store_events(generate_events(random, 200), random);
  options.newest_first = true;
  for (const char* query : {"| patterns", "msg=* | patterns by level", "| facets 2",
                            "msg=* | spotlight status >= 500"}) {
    const std::uint64_t before = times_taken(base::Shortcut::kSkipRaw);
    set_mode(base::Shortcut::kSkipRaw, base::ShortcutMode::kOff);
    const std::vector<std::string> expected =
        tests::run_pipe_query("", query, options).value().rows;
    EXPECT_FALSE(expected.empty()) << query;
    EXPECT_EQ(times_taken(base::Shortcut::kSkipRaw), before) << query;
    set_mode(base::Shortcut::kSkipRaw, base::ShortcutMode::kAuto);
    EXPECT_EQ(tests::run_pipe_query("", query, options).value().rows, expected) << query;
    // Events without a message need their raw text.
    if (std::string_view(query) != "| patterns")
      EXPECT_GT(times_taken(base::Shortcut::kSkipRaw), before) << query;
  }
}

}  // namespace
}  // namespace lynxdb::oracle
