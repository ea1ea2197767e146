// Numbers, durations and sizes are read and written as Go does.
#include "query/logql/syntax/quantities.h"

#include <gtest/gtest.h>

#include <bit>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <optional>
#include <string>

#include "platform/base/random.h"

namespace lynxdb::logql {
namespace {

TEST(LogqlQuantities, ReadsNumbers) {
  EXPECT_EQ(read_number("+1.5e2"), 150);
  EXPECT_EQ(read_number("-.5"), -0.5);
  EXPECT_EQ(read_number("010."), 10);
  EXPECT_EQ(read_number("0x1.8p1"), 3);
  EXPECT_EQ(read_number("1_000"), 1000);
  EXPECT_EQ(read_number("1e-999"), 0);
  EXPECT_EQ(read_number("-Infinity"), -std::numeric_limits<double>::infinity());
  EXPECT_TRUE(std::isnan(read_number("nan").value_or(0)));
  for (const char* bad :
       {"", ".", "-", " 1", "1 ", "1e", "--1", "1e999", "0x10", "1_", "1,0", "+nan", "abc"})
    EXPECT_EQ(read_number(bad), std::nullopt) << bad;
}

TEST(LogqlQuantities, ReadsDurations) {
  EXPECT_EQ(read_duration_ns("1h2m.5s"), 3'720'500'000'000);
  EXPECT_EQ(read_duration_ns("-1ms2µs3ns"), -1'002'003);
  EXPECT_EQ(read_duration_ns("0"), 0);
  EXPECT_EQ(read_duration_ns("-9223372036854775808ns"), std::numeric_limits<std::int64_t>::min());
  for (const char* bad :
       {"", "1", "s", ".s", "1d", "1 s", "1S", "1s2", "9223372036854775808ns", "2562047h1h"})
    EXPECT_EQ(read_duration_ns(bad), std::nullopt) << bad;
  EXPECT_EQ(read_query_duration_ns("1y1w1d"), read_duration_ns("8952h"));
  EXPECT_EQ(read_query_duration_ns("293y"), std::nullopt);
}

TEST(LogqlQuantities, ReadsSizes) {
  EXPECT_EQ(read_bytes("900"), 900U);
  EXPECT_EQ(read_bytes("1.9B"), 1U);
  EXPECT_EQ(read_bytes("1.5 KiB"), 1536U);
  EXPECT_EQ(read_bytes("1,000m"), 1'000'000'000U);
  EXPECT_EQ(read_bytes("15EiB"), std::uint64_t{15} << 60U);
  for (const char* bad : {"", "MB", "-1B", "1ib", "1bb", "1e3", "1.2.3", "16EiB"})
    EXPECT_EQ(read_bytes(bad), std::nullopt) << bad;
}

TEST(LogqlQuantities, WritesTheShortestDigitsWithoutAnExponent) {
  EXPECT_EQ(number_text(0.1 + 0.2), "0.30000000000000004");
  EXPECT_EQ(number_text(1e-7), "0.0000001");
  EXPECT_EQ(number_text(-0x1p63), "-9223372036854776000");
  EXPECT_EQ(number_text(1e23), "1" + std::string(23, '0'));
  base::Random random(1);
  for (int i = 0; i < 5000; ++i) {
    const auto value = std::bit_cast<double>(random.next());
    if (std::isnan(value)) continue;
    const std::string text = number_text(value);
    ASSERT_EQ(text.find('e'), std::string::npos);
    ASSERT_EQ(std::strtod(text.c_str(), nullptr), value) << text;
  }
}

}  // namespace
}  // namespace lynxdb::logql
