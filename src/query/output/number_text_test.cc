// Numbers and durations in the form that the footer shows.
#include "query/output/number_text.h"

#include <gtest/gtest.h>

namespace lynxdb::output {
namespace {

using namespace std::chrono_literals;

TEST(NumberText, SeparatesThousandsOfTheWholePart) {
  EXPECT_EQ(with_thousands_separators("0"), "0");
  EXPECT_EQ(with_thousands_separators("999"), "999");
  EXPECT_EQ(with_thousands_separators("1000"), "1,000");
  EXPECT_EQ(with_thousands_separators("-1234567.8901"), "-1,234,567.8901");
  EXPECT_EQ(with_thousands_separators("-123"), "-123");
  EXPECT_EQ(with_thousands_separators("1.5e+21"), "1.5e+21");
}

TEST(NumberText, RoundsToWhatPeopleRead) {
  EXPECT_EQ(rounded_number("375.916666666667"), "375.917");
  EXPECT_EQ(rounded_number("-12.9999999"), "-13");
  EXPECT_EQ(rounded_number("1000"), "1000");
  EXPECT_EQ(rounded_number("0.0123456789"), "0.0123");
  EXPECT_EQ(rounded_number("1.5e+21"), "1.5e+21");
  EXPECT_TRUE(has_long_fraction("375.916666666667"));
  EXPECT_FALSE(has_long_fraction("52.520008"));
  EXPECT_FALSE(has_long_fraction("52.5200066"));
  EXPECT_FALSE(has_long_fraction("375.9166667"));
  EXPECT_FALSE(has_long_fraction("12345678901"));
}

TEST(NumberText, ShowsDurationsWithThreeDigitsOrSo) {
  EXPECT_EQ(duration_text(420us), "0.4ms");
  EXPECT_EQ(duration_text(9940us), "9.9ms");
  EXPECT_EQ(duration_text(89ms), "89ms");
  EXPECT_EQ(duration_text(999ms), "999ms");
  EXPECT_EQ(duration_text(1250ms), "1.25s");
  EXPECT_EQ(duration_text(125s), "2m05s");
}

TEST(NumberText, CountsInTheRightNumber) {
  EXPECT_EQ(counted(0, "event"), "0 events");
  EXPECT_EQ(counted(1, "event"), "1 event");
  EXPECT_EQ(counted(50000, "event"), "50,000 events");
}

}  // namespace
}  // namespace lynxdb::output
