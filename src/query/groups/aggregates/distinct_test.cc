// dc counts texts, also of floats that it never prints.
#include <gmock/gmock.h>

#include <random>
#include <set>

#include "query/groups/aggregates/makers.h"

namespace lynxdb::query {
namespace {

using event::Value;

// Decimals of one scale. A few columns also have one kind of value that prints like them, or not.
std::vector<Value> random_column(std::mt19937& random) {
  const double scale = random() % 8 == 0 ? 10 : 100;
  const auto oddity = random() % 24;
  std::vector<Value> values(random() % 12 == 0 ? 5 : 300);
  for (Value& value : values) {
    const double decimal = static_cast<double>(random() % 700) / scale;
    const Value odd[] = {Value::floating(-decimal),
                         Value::floating(-0.0),
                         Value::floating(decimal, 2),
                         Value::floating(decimal, 9),
                         Value::floating(decimal + 1e7),
                         Value::floating(decimal / 3),
                         Value::string(event::text(Value::floating(decimal))),
                         Value::integer(static_cast<std::int64_t>(decimal)),
                         Value()};
    if (oddity < std::size(odd) && random() % 10 == 0)
      value = odd[oddity];
    else
      value = Value::floating(random() % 50 == 0 ? 0 : decimal, random() % 5 == 0 ? 3 : 0);
  }
  return values;
}

void add(AggregateStates& states, const std::vector<Value>& values, bool as_texts = false) {
  event::ColumnBuilder builder;
  for (const Value& value : values)
    builder.append(as_texts && !value.is_null() ? Value::string(event::text(value)) : value);
  states.update(std::vector<std::uint32_t>(values.size(), 0), builder.finish().get(), {});
}

TEST(DistinctCount, OfFloatsIsThatOfTheirTextsHoweverTheyAreMergedAndSent) {
  std::mt19937 random(3);
  for (int round = 0; round < 600; ++round) {
    const std::size_t exact_max = round % 4 == 0 ? 500 : kExactDistinctMax;
    const auto fresh = [&](std::size_t groups) {
      StatesPtr states = make_dc_states(exact_max, false);
      states->resize(groups);
      return states;
    };
    const std::uint32_t group[] = {round % 5 == 0 ? 1U : 0U};
    const StatesPtr all = fresh(group[0] + 1);
    const StatesPtr of_texts = fresh(1);
    std::set<std::string> texts;
    for (int worker = 0; worker < 3; ++worker) {
      StatesPtr part = fresh(1);
      for (auto columns = random() % 3; columns > 0; --columns) {
        const std::vector<Value> values = random_column(random);
        add(*part, values);
        add(*of_texts, values, true);
        for (const Value& value : values)
          if (!value.is_null()) texts.insert(event::text(value));
      }
      if (random() % 6 == 0) {
        std::string bytes;
        part->encode(0, bytes);
        std::string_view rest = bytes;
        part = fresh(0);
        ASSERT_TRUE(part->decode_append(rest));
      }
      all->merge(*part, group);
      ASSERT_EQ(all->current(group[0]), of_texts->current(0)) << round;
      if (texts.size() <= exact_max)
        ASSERT_EQ(all->current(group[0]), Value::integer(std::ssize(texts))) << round;
    }
  }
}

TEST(DistinctCount, OfALargeDictionaryIsThatOfTheEntriesInUse) {
  std::vector<std::string> texts;
  while (texts.size() < 5000) texts.push_back("user-" + std::to_string(texts.size()));
  std::vector<std::uint32_t> codes;
  while (codes.size() < 6000) codes.push_back(static_cast<std::uint32_t>(codes.size() * 5 % 5000));
  const event::ColumnPtr column =
      event::Column::dictionary(codes, event::Column::strings({texts.begin(), texts.end()}, {}));
  for (const std::uint32_t groups : {1U, 2U}) {
    const StatesPtr states = make_dc_states(kExactDistinctMax, false);
    states->resize(groups);
    states->update(std::vector<std::uint32_t>(codes.size(), groups - 1), column.get(), {});
    EXPECT_EQ(states->current(groups - 1), Value::integer(1000));
  }
}

}  // namespace
}  // namespace lynxdb::query
