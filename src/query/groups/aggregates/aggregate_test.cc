// Aggregates take large columns by shortcuts, which must give what single rows give.
#include "query/groups/aggregates/aggregate.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>
#include <set>

#include "query/groups/aggregates/makers.h"

namespace lynxdb::query {
namespace {

using event::Column;
using event::ColumnPtr;
using event::Value;

constexpr std::size_t kRowsOfColumn = 3000;

// Mostly decimals of two digits; some with other digits, signs or sizes, and perhaps nulls.
ColumnPtr decimals(std::mt19937& random, bool has_nulls) {
  event::ColumnBuilder column;
  for (std::size_t row = 0; row < kRowsOfColumn; ++row) {
    const double value = static_cast<double>(random() % 2000) / 100;
    switch (random() % 40) {
      case 0:
        column.append_float(-value, random() % 2 == 0 ? 0 : 2);
        break;
      case 1:
        column.append_float(value, 3);
        break;
      case 2:
        column.append_float(std::ldexp(value, static_cast<int>(random() % 140) - 70));
        break;
      case 3:
        has_nulls ? column.append_null() : column.append_float(0);
        break;
      default:
        column.append_float(value);
    }
  }
  return column.finish();
}

// Seconds, from microseconds to minutes.
ColumnPtr durations(std::mt19937& random, bool has_nulls) {
  event::ColumnBuilder column;
  for (std::size_t row = 0; row < kRowsOfColumn; ++row) {
    if (has_nulls && random() % 4 == 0)
      column.append_null();
    else
      column.append_float(static_cast<double>(random() % 100'000'000 >> random() % 26) / 1e6);
  }
  return column.finish();
}

ColumnPtr ints(std::mt19937& random) {
  std::vector<std::int64_t> values(kRowsOfColumn);
  for (std::int64_t& value : values) value = static_cast<std::int64_t>(random() % 5000) - 100;
  return Column::ints(std::move(values));
}

ColumnPtr words(std::mt19937& random) {
  std::vector<std::uint32_t> codes(kRowsOfColumn);
  for (std::uint32_t& code : codes) code = random() % 3;
  return Column::dictionary(std::move(codes),
                            Column::mixed({Value::string("1.5"), Value::string("unused"),
                                           Value::string("GET"), Value::string("PUT")}));
}

std::vector<StatesPtr> all_states() {
  std::vector<StatesPtr> all;
  all.push_back(make_min_states(false));
  all.push_back(make_max_states(false));
  all.push_back(make_variance_states(Variance::kVariance));
  all.push_back(make_dc_states(1'000'000, false));
  all.push_back(make_dc_states(100, false));
  all.push_back(make_values_states());
  all.push_back(make_sum_states());
  all.push_back(make_avg_states());
  all.push_back(make_range_states());
  return all;
}

TEST(Aggregates, TakeColumnsAsTheyTakeSingleRows) {
  for (const std::size_t group_count : {1U, 5U}) {
    std::mt19937 random(3);
    const std::vector<StatesPtr> whole = all_states();
    const std::vector<StatesPtr> single = all_states();
    const std::vector<ColumnPtr> columns = {ints(random),
                                            durations(random, false),
                                            durations(random, true),
                                            decimals(random, false),
                                            decimals(random, true),
                                            words(random),
                                            ints(random)};
    for (const ColumnPtr& column : columns) {
      constexpr std::size_t kFirst = 7;
      std::vector<std::uint32_t> groups(kRowsOfColumn - kFirst);
      for (std::uint32_t& group : groups)
        group = static_cast<std::uint32_t>(random() % group_count);
      for (std::size_t k = 0; k < whole.size(); ++k) {
        whole[k]->resize(group_count);
        single[k]->resize(group_count + 1);  // Some shortcuts are for an only group.
        whole[k]->update(groups, column.get(), {.first = kFirst});
        for (std::size_t i = 0; i < groups.size(); ++i)
          single[k]->update({&groups[i], 1}, column.get(), {.first = kFirst + i});
        for (std::size_t group = 0; group < group_count; ++group)
          ASSERT_EQ(whole[k]->current(group), single[k]->current(group)) << k << ' ' << group;
      }
    }
  }
}

TEST(Aggregates, CountDistinctFloatsByTheirTextsAlsoAfterAReset) {
  std::mt19937 random(4);
  const ColumnPtr column = decimals(random, true);
  std::set<std::string> texts;
  for (std::size_t row = 0; row < column->size(); ++row)
    if (!column->is_null(row)) texts.insert(event::text(column->view(row)));
  const StatesPtr states = make_dc_states(1'000'000, false);
  for (int round = 0; round < 2; ++round) {
    states->resize(1);
    states->update(std::vector<std::uint32_t>(column->size()), column.get(), {});
    EXPECT_EQ(states->current(0), Value::integer(std::ssize(texts)));
    states->resize(0);
  }
}

}  // namespace
}  // namespace lynxdb::query
