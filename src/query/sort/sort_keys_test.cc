// The order that is found word by word is the one that comparing values gives.
#include "query/sort/sort_keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <random>

namespace lynxdb::query {
namespace {

using event::Value;

// Texts that share long beginnings, end at every place in a word, and differ in zeros at the end.
Value close_text(std::mt19937& random) {
  std::string text = random() % 2 == 0 ? std::string(random() % 31, 'x') : std::string(40, 'y');
  for (std::size_t left = random() % 4; left > 0; --left) text += "\0x\xff"[random() % 3];
  return Value::string(text);
}

// These differ only in bits that a prefix leaves out.
Value close_int(std::mt19937& random) {
  const std::int64_t number = (std::int64_t{1} << 60U) + static_cast<std::int64_t>(random() % 9);
  return Value::integer(random() % 2 == 0 ? number : -number);
}

Value close_float(std::mt19937& random) {
  double number = static_cast<double>(random() % 3) - 1;
  for (std::size_t left = random() % 4; left > 0; --left) number = std::nextafter(number, 2);
  return Value::floating(random() % 2 == 0 ? number : -number);
}

Value close_time(std::mt19937& random) {
  return Value::timestamp(static_cast<std::int64_t>(random() % 20) - 10);
}

Value any_value(std::mt19937& random) {
  if (random() % 5 == 0) return Value::string(event::text(close_int(random)));
  return std::array{close_text, close_int, close_float, close_time}[random() % 4](random);
}

int expected_order(const Value& a, const Value& b) {
  if (a.is_null() || b.is_null()) return int{b.is_null()} - int{a.is_null()};
  return event::sort_compare(a, b);
}

TEST(SortKeys, SortsAsValuesCompare) {
  std::mt19937 random(7);
  const Cancellation cancellation;
  const std::array makers{close_text, close_int, close_float, close_time, any_value};
  for (std::size_t round = 0; round < 4 * makers.size() * makers.size(); ++round) {
    const std::size_t rows = round % 3 == 0 ? 1500 : random() % 60;
    const std::vector<spl2::SortKey> keys = {{"a", round % 2 == 0, {}}, {"b", round % 4 < 2, {}}};
    const std::array of_key{makers[round / 4 % makers.size()], makers[round / 4 / makers.size()]};
    std::array<std::vector<Value>, 2> values;
    event::EventBatch batch(rows);
    for (std::size_t k = 0; k < keys.size(); ++k) {
      event::ColumnBuilder column;
      for (std::size_t row = 0; row < rows; ++row)
        column.append(values[k].emplace_back(random() % 20 == 0 ? Value() : of_key[k](random)));
      batch.set(keys[k].field, column.finish());
    }
    std::vector<std::uint32_t> expected(rows);
    std::iota(expected.begin(), expected.end(), 0U);
    std::ranges::sort(expected, [&](std::uint32_t a, std::uint32_t b) {
      for (std::size_t k = 0; k < keys.size(); ++k)
        if (const int order = expected_order(values[k][a], values[k][b]); order != 0)
          return keys[k].descending ? order > 0 : order < 0;
      return a < b;
    });
    ASSERT_EQ(*SortKeys(batch, keys).sorted_rows(cancellation), expected) << round;
  }
}

}  // namespace
}  // namespace lynxdb::query
