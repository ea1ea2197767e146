// A key that is spelled like a cell finds it, although the table holds that cell as a number.
#include "query/lookups/local_numbers.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "query/lookups/lookup_index.h"
#include "query/lookups/testing.h"

namespace lynxdb::lookups {
namespace {

// For each key, the rows that the first column matches.
std::string rows_matching(const std::string& csv, const std::vector<std::string>& keys) {
  testing::TestQuery query;
  base::MemoryReservation memory(query.execution.memory);
  const TablePtr table = testing::csv_table(csv).value();
  const auto index = load_index(*table, {.keys = {0}, .modes = {MatchMode::kExact}, .outputs = {}},
                                query.execution, memory)
                         .value();
  event::ColumnBuilder column;
  for (const std::string& key : keys) column.append_string(key);
  const std::vector<event::ColumnPtr> values = {column.finish()};
  const Matches matches =
      match_with_local_numbers(index->matcher, values, 100, query.execution.memory).value();
  std::string found;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    for (const std::uint32_t row : matches.of(i)) found += std::to_string(row);
    found += '|';
  }
  return found;
}

TEST(LocalNumbers, MatchTheCellThatIsSpelledTheSame) {
  EXPECT_EQ(rows_matching("k;v\n1,5;a\n2,0;b\n1.250;c\n1,5;d\n-1.000,25;e\n",
                          {"1,5", "1.5", "2,0", "1250", "-1.000,25", "1,6", "10.0.0.100"}),
            "03|03|1|2|4|||");
  EXPECT_EQ(rows_matching("k,v\n\"1,250.5\",a\n\"2,000\",b\n", {"1,250.5", "1250.5", "2,000"}),
            "0|0|1|");
}

TEST(LocalNumbers, DoNotFindANumberThatDiffersByAFactorOf1000) {
  EXPECT_EQ(rows_matching("k,v\n1.125,a\n\"1,125\",b\n\"2,000\",c\n", {"1,125", "2.000"}), "1||");
}

TEST(LocalNumbers, GiveWayToACellThatIsText) {
  EXPECT_EQ(rows_matching("k,v\n80443,a\n\"80,443\",b\n", {"80,443", "80443"}), "1|0|");
}

}  // namespace
}  // namespace lynxdb::lookups
