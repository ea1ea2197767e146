// Each command does what its traits declare. The engine runs every command's example to check.
#include "query/spl2/traits.h"

#include <algorithm>
#include <regex>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "query/spl2/command_table.h"
#include "query/spl2/parser.h"
#include "tests/support/pipe_query.h"

namespace lynxdb::tests {
namespace {

constexpr int kTraitRows = 12;

std::string numbered_lines(int first, int end) {
  std::string lines;
  for (int n = first; n < end; ++n)
    lines += fmt::format(R"({{"time":"2026-01-15T10:00:{:02}Z","n":{},"a":{},"b":{}}})"
                         "\n",
                         n, n, (n * 7) % 5, n % 2);
  return lines;
}

std::vector<std::string> trait_rows(const std::string& query, int first, int end) {
  const auto result = run_pipe_query(numbered_lines(first, end), query);
  EXPECT_TRUE(result) << query << ": " << result.error().message;
  return result ? result->rows : std::vector<std::string>();
}

std::vector<int> row_numbers(const std::vector<std::string>& rows) {
  const std::regex number(R"("n":(\d+))");
  std::vector<int> numbers;
  for (const std::string& row : rows)
    if (std::smatch found; std::regex_search(row, found, number))
      numbers.push_back(std::stoi(found[1]));
  return numbers;
}

TEST(Traits, HoldForEveryCommand) {
  for (const spl2::CommandEntry& entry : spl2::command_entries()) {
    SCOPED_TRACE(entry.word);
    const spl2::Traits traits = spl2::traits_of_word(entry.word);
    if (!traits.keeps_order() && !traits.keeps_events()) continue;  // It promises nothing.
    // They need tables, a database or a server: see tests/lookups.
    if (traits.writes() || entry.word == "lookup" || entry.word == "iplocation") continue;
    // They stand for the commands of a definition.
    if (entry.word == "use" || entry.word == "savedsearch") continue;
    const std::string query =
        fmt::format("{}| {} {} | table n, a, c", traits.keeps_events() ? "" : "| table n, a, b ",
                    entry.word, entry.example);
    const std::vector<std::string> rows = trait_rows(query, 0, kTraitRows);
    const std::vector<int> numbers = row_numbers(rows);
    EXPECT_FALSE(rows.empty());
    EXPECT_TRUE(!traits.keeps_row_count() || rows.size() == kTraitRows);
    EXPECT_TRUE(!traits.filters() || rows.size() <= kTraitRows);
    EXPECT_TRUE(!traits.keeps_order() || std::ranges::is_sorted(numbers));
    EXPECT_TRUE(!traits.keeps_events() || numbers.size() == rows.size());
    if (!traits.is_row_wise()) continue;
    std::vector<std::string> one_by_one;
    for (int n = 0; n < kTraitRows; ++n)
      for (std::string& row : trait_rows(query, n, n + 1)) one_by_one.push_back(std::move(row));
    EXPECT_EQ(one_by_one, rows);
  }
}

TEST(Traits, DependOnTheArguments) {
  const auto of = [](std::string_view text) {
    return spl2::traits_of(std::get<spl2::Query>(spl2::parse(text)).main->commands.back());
  };
  EXPECT_TRUE(of("| fillnull a").is_row_wise());
  EXPECT_FALSE(of("| fillnull").is_row_wise());
  EXPECT_TRUE(of("| fields - a").keeps_events());
  EXPECT_FALSE(of("| fields a").keeps_events());
}

}  // namespace
}  // namespace lynxdb::tests
