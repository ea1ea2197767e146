// Other dates of an input say what 03/04/2026 means; where none does, that is counted.
#include "data/event/time/date_order.h"

#include <gtest/gtest.h>

#include <string>

#include "data/event/time/time_format.h"

namespace lynxdb::event {
namespace {

constexpr std::int64_t kReceipt = 1'768'473'000'000'000'000;  // 2026-01-15T10:30:00Z

std::string order_of(std::string_view sample) {
  const std::optional<DateOrder> order = date_order_of(sample, kReceipt);
  if (!order) return "no dates";
  if (*order == DateOrder::kUnknown) return "unknown";
  if (*order == DateOrder::kYearFirst) return "year";
  return *order == DateOrder::kMonthFirst ? "month" : "day";
}

std::string read_as(std::string_view text, DateOrder order, std::uint64_t* undecided = nullptr) {
  const auto ns = parse_timestamp(
      text, {.receipt_ns = kReceipt, .date_order = order, .undecided_dates = undecided});
  return ns ? format_time(*ns, "%F") : "none";
}

TEST(DateOrder, IsThatOfADayAboveTwelve) {
  EXPECT_EQ(order_of("03/04/2025 10:00:00 a\n03/13/2025 10:00:00 b\n"), "month");
  EXPECT_EQ(order_of("03/04/2025 10:00:00 a\r\n\r\n13/04/2025 10:00:00 b"), "day");
  EXPECT_EQ(order_of("x,\"13/04/2025 10:00\"\n"), "day");
  EXPECT_EQ(order_of("{\"n\":1,\"time\":\"12-13-2025 10:00:00\"}"), "month");
  EXPECT_EQ(order_of("[12/13/25 10:00:00:000 CET] a\n"), "month");
}

TEST(DateOrder, IsNotThatOfTheFuture) {
  EXPECT_EQ(order_of("03/04/2025 10:00:00 a\n12/01/2026 10:00:00 b\n"), "day");
  EXPECT_EQ(order_of("01/12/2026 10:00:00 b\n"), "month");
}

TEST(DateOrder, IsThatOfToday) {
  const std::int64_t fourth_of_march = *parse_timestamp("2026-03-04T12:00:00Z", {});
  EXPECT_EQ(date_order_of("03/04/2025 x\n03/04/2026 10:00:00 x\n", fourth_of_march),
            DateOrder::kMonthFirst);
  const std::int64_t third_of_december = *parse_timestamp("2026-12-03T12:00:00Z", {});
  EXPECT_EQ(date_order_of("03/12/2026 10:00:00 x\n", third_of_december), DateOrder::kDayFirst);
}

TEST(DateOrder, IsToldByTheMonthThatStaysTheSame) {
  EXPECT_EQ(order_of("05/11/2025 a\n06/11/2025 b\n07/11/2025 c\n"), "day");
  EXPECT_EQ(order_of("11/05/2025 a\n11/06/2025 b\n"), "month");
  EXPECT_EQ(order_of("05/11/25 a\n06/11/25 b\n"), "day");
  // Days of January, or the first ones of months.
  EXPECT_EQ(order_of("03/01/2025 a\n04/01/2025 b\n"), "unknown");
  EXPECT_EQ(order_of("01/03/2025 a\n01/04/2025 b\n"), "unknown");
}

TEST(DateOrder, IsUnknownWhereNothingTells) {
  EXPECT_EQ(order_of("03/04/2025 10:00:00 a\n05/06/2025 10:00:00 b\n"), "unknown");
}

TEST(DateOrder, FindsAYearOfTwoDigits) {
  EXPECT_EQ(order_of("17/06/09 20:10:40 INFO a\n"), "year");
  EXPECT_EQ(order_of("25/11/14 10:00:00 a\n"), "year");
  EXPECT_EQ(order_of("14/11/25 10:00:00 a\n"), "day");
  EXPECT_EQ(order_of("11/14/25 10:00:00 a\n"), "month");
  // What changes from day to day is no year, however old that makes them.
  EXPECT_EQ(order_of("12/11/10 10:00:00 a\n13/11/10 10:00:00 b\n14/11/10 10:00:00 c\n"), "day");
  EXPECT_EQ(order_of("10/11/12 10:00:00 a\n10/11/13 10:00:00 b\n10/11/14 10:00:00 c\n"), "year");
  EXPECT_EQ(order_of("01/11/24 a\n01/12/24 b\n01/01/25 c\n"), "unknown");
}

TEST(DateOrder, OtherDatesHaveNone) {
  for (const char* sample :
       {"", "2026-01-15 10:30:00 since 13/04/2025\n", "2026/01/15 10:30:00 x\n",
        "13.04.2025 10:00\n", "Jan 15 10:30:00 web /a/13/04/2025\n", "version 1-2-3\n",
        "10.13.12.11 - - x\n"}) {
    EXPECT_EQ(order_of(sample), "no dates") << sample;
  }
}

TEST(DateOrder, DecidesWhatADateMeans) {
  EXPECT_EQ(read_as("03/04/2025 10:00", DateOrder::kMonthFirst), "2025-03-04");
  EXPECT_EQ(read_as("03/04/2025 10:00", DateOrder::kDayFirst), "2025-04-03");
  EXPECT_EQ(read_as("03/04/25 10:00", DateOrder::kDayFirst), "2025-04-03");
  EXPECT_EQ(read_as("03/13/2025", DateOrder::kDayFirst), "2025-03-13");
  EXPECT_EQ(read_as("03.04.2025", DateOrder::kMonthFirst), "2025-04-03");
  EXPECT_EQ(read_as("10/11/12 10:00", DateOrder::kYearFirst), "2010-11-12");
  EXPECT_EQ(read_as("10/11/12 10:00", DateOrder::kDayFirst), "2012-11-10");
}

TEST(DateOrder, IsMonthFirstWhereNobodyKnowsAndCounted) {
  std::uint64_t undecided = 0;
  EXPECT_EQ(read_as("03/04/2025 10:00", DateOrder::kUnknown, &undecided), "2025-03-04");
  EXPECT_EQ(undecided, 1U);
  EXPECT_EQ(read_as("03/04/25 10:00", DateOrder::kUnknown, &undecided), "2025-03-04");
  EXPECT_EQ(undecided, 2U);
  for (const char* clear : {"13/04/2025 10:00", "04/04/2025 10:00", "03.04.2025 10:00",
                            "17/06/09 20:10:40", "12/01/2026 10:00"}) {
    (void)read_as(clear, DateOrder::kUnknown, &undecided);
    EXPECT_EQ(undecided, 2U) << clear;
  }
}

}  // namespace
}  // namespace lynxdb::event
