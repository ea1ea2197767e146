// Text form, numbers in text, and the total order of values, as the user guide gives them.
#include "data/event/value.h"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::event {
namespace {

std::string float_text(double v) { return text(ValueView::floating(v)); }

TEST(TextForm, FloatsAreShortestAndIntegralOnesHaveNoFraction) {
  EXPECT_EQ(float_text(3.14), "3.14");
  EXPECT_EQ(float_text(1e6), "1000000");
  EXPECT_EQ(float_text(1e20), "100000000000000000000");
  EXPECT_EQ(float_text(1e21), "1e+21");
  EXPECT_EQ(float_text(0.000001), "0.000001");
  EXPECT_EQ(float_text(0.0000001), "1e-07");
  EXPECT_EQ(float_text(-0.0), "0");
  EXPECT_EQ(float_text(0.1 + 0.2), "0.30000000000000004");
}

TEST(TextForm, DecimalsAndTheirNeighboursAreWrittenAsToCharsDoes) {
  std::mt19937_64 random(1);
  std::array<char, 64> room{};
  const auto fixed = [&](double v, auto... digits) {
    return std::string(
        room.data(),
        std::to_chars(room.begin(), room.end(), v, std::chars_format::fixed, digits...).ptr);
  };
  for (int i = 0; i < 20'000; ++i) {
    const int digits = 1 + i % 6;
    double v =
        static_cast<double>(2 + (random() >> (8 + random() % 56))) / std::pow(10.0, random() % 7);
    if (i % 5 == 0) v = std::nextafter(v, 0.0);
    if (i % 7 == 0) v = -v;
    ASSERT_EQ(float_text(v), fixed(v));
    ASSERT_EQ(text(Value::floating(v, static_cast<std::uint8_t>(digits))), fixed(v, digits));
  }
}

TEST(TextForm, FloatsHaveTheFractionDigitsThatTheyKnow) {
  EXPECT_EQ(text(Value::floating(3.1, 2)), "3.10");
  EXPECT_EQ(text(Value::floating(-0.0, 1)), "-0.0");
  EXPECT_EQ(text(Value::floating(1e21, 1)), "1000000000000000000000.0");
  EXPECT_EQ(text(Value::floating(1e308, kFractionDigitsMax)).size(), 309 + 1 + kFractionDigitsMax);
  std::string json;
  append_json(Value::list({Value::floating(3.1, 2), Value::integer(1)}), json);
  EXPECT_EQ(json, "[3.10,1]");
}

TEST(AsWritten, KeepsFractionsThatEndInZero) {
  for (const char* kept : {"3.10", "0.010", "1.0", "-0.0", "100.00", "1700000000.123450",
                           "0.000000100", "12345678901234.50"})
    EXPECT_EQ(text(as_written(*parse_number(kept), kept)), kept);
  EXPECT_EQ(as_written(*parse_number("3.25"), "3.25").fraction_digits(), 0);
  // What neither a float nor so few digits can give back prints as other floats do.
  for (const char* other :
       {"+1.50", "1.0e10", "1e10", "9007199254740993.0", "0.1000000000000000000000000000000000"})
    EXPECT_EQ(as_written(*parse_number(other), other).fraction_digits(), 0) << other;
}

TEST(TextForm, NotANumberAndInfinityAreNull) {
  EXPECT_TRUE(ValueView::floating(std::nan("")).is_null());
  EXPECT_TRUE(Value::floating(std::numeric_limits<double>::infinity()).is_null());
}

TEST(TextForm, TimestampsAreRfc3339WithAsMuchFractionAsNeeded) {
  EXPECT_EQ(text(ValueView::timestamp(0)), "1970-01-01T00:00:00Z");
  EXPECT_EQ(text(ValueView::timestamp(1768473000123000000)), "2026-01-15T10:30:00.123Z");
  EXPECT_EQ(text(ValueView::timestamp(951782400000000001)), "2000-02-29T00:00:00.000000001Z");
  EXPECT_EQ(text(ValueView::timestamp(-1)), "1969-12-31T23:59:59.999999999Z");
}

TEST(TextForm, ListsAreJsonAndAListOfOneIsItsElement) {
  EXPECT_EQ(text(Value::list({Value::string("a"), Value::integer(2)})), R"(["a",2])");
  EXPECT_EQ(text(Value::list({Value::string("a")})), "a");
  EXPECT_TRUE(Value::list({Value(), Value()}).is_null());
}

TEST(JsonForm, EscapesWhatMustBeAndReplacesInvalidUtf8) {
  std::string out;
  append_json_string("a\"b\\c\n\x01</é", out);
  EXPECT_EQ(out, "\"a\\\"b\\\\c\\n\\u0001</é\"");
  out.clear();
  append_json_string("x\xff\xc0\xafy\xed\xa0\x80", out);
  EXPECT_EQ(out, "\"x\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbdy\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd\"");
}

TEST(ParseNumber, TakesDecimalNumbersWithOuterSpaces) {
  EXPECT_EQ(parse_number(" 42 ")->as_int(), 42);
  EXPECT_EQ(parse_number("+7")->as_int(), 7);
  EXPECT_EQ(parse_number("-1")->as_int(), -1);
  EXPECT_EQ(parse_number("007")->as_int(), 7);
  EXPECT_EQ(parse_number("3.50")->as_float(), 3.5);
  EXPECT_EQ(parse_number("1e3")->type(), Type::kFloat);
  EXPECT_EQ(parse_number("9223372036854775808")->type(), Type::kFloat);
}

TEST(ParseNumber, GivesTheNearestFloatOfDecimalsOfAnyLength) {
  std::mt19937_64 random(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string written(2 + random() % 18, '0');
    for (char& digit : written) digit = static_cast<char>('0' + random() % 10);
    written.insert(1 + random() % (written.size() - 1), ".");
    if (i % 3 == 0) written.insert(0, "-");
    ASSERT_EQ(parse_number(written)->as_float(), std::strtod(written.c_str(), nullptr)) << written;
  }
  EXPECT_TRUE(std::signbit(parse_number("-0.0")->as_float()));
  EXPECT_EQ(parse_number("-999999999999999")->as_int(), -999'999'999'999'999);
}

TEST(ParseNumber, RefusesEverythingElse) {
  for (const char* text : {"", " ", "0x10", "inf", "nan", "1.", ".5", "1e", "--1", "1 2", "5m", "+",
                           "-", "-.5", "1.2.3"})
    EXPECT_FALSE(parse_number(text)) << text;
  EXPECT_TRUE(parse_number("1e999")->is_null());
}

TEST(ToNumber, ForgetsHowAFloatWasWritten) {
  EXPECT_EQ(to_number(Value::floating(3.1, 2)).to_value(), Value::floating(3.1));
}

TEST(ToNumber, TakesATimestampAsItsNearestEpochSeconds) {
  const Value time = Value::timestamp(1'768'471'450'086'000'000);
  EXPECT_EQ(to_number(time).as_float(), 1768471450.086);
  EXPECT_EQ(to_number(Value::timestamp(-500'000'000)).as_float(), -0.5);
}

TEST(SortOrder, GoesFromNullOverNumbersAndTimesToText) {
  const std::vector<Value> ascending = {Value(),
                                        Value::boolean(false),
                                        Value::boolean(true),
                                        Value::integer(-5),
                                        Value::string("3"),
                                        Value::floating(3.5),
                                        Value::integer(10),
                                        Value::timestamp(5),
                                        Value::string(""),
                                        Value::string("Z"),
                                        Value::string("a")};
  for (std::size_t i = 0; i < ascending.size(); ++i)
    for (std::size_t j = 0; j < ascending.size(); ++j)
      EXPECT_EQ(sort_compare(ascending[i], ascending[j]) < 0, i < j) << i << " " << j;
}

TEST(SortOrder, ComparesIntegersBeyond64BitsByTheirDigits) {
  const std::vector<Value> ascending = {Value::string("-13479814563547895622"),
                                        Value::string("-13479814563547895621"),
                                        Value::string("9"),
                                        Value::string("13479814563547895621.0"),
                                        Value::string("13479814563547895621"),
                                        Value::string("13479814563547895622")};
  for (std::size_t i = 0; i < ascending.size(); ++i)
    for (std::size_t j = 0; j < ascending.size(); ++j)
      EXPECT_EQ(sort_compare(ascending[i], ascending[j]) < 0, i < j) << i << " " << j;
}

TEST(SortOrder, ComparesIntsAndFloatsExactly) {
  constexpr std::int64_t kBig = (1LL << 53) + 1;
  EXPECT_GT(sort_compare(Value::integer(kBig), Value::floating(9007199254740992.0)), 0);
  EXPECT_LT(compare_int_float(std::numeric_limits<std::int64_t>::max(), 9223372036854775808.0), 0);
  EXPECT_EQ(compare_int_float(std::numeric_limits<std::int64_t>::min(), -9223372036854775808.0), 0);
  EXPECT_LT(compare_int_float(3, 3.5), 0);
  EXPECT_GT(compare_int_float(-3, -3.5), 0);
}

}  // namespace
}  // namespace lynxdb::event
