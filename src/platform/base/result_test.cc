// Result carries a value or an error, and TRY passes the error up.
#include "platform/base/result.h"

#include <gtest/gtest.h>

#include <memory>
#include <type_traits>
#include <utility>

namespace lynxdb {
namespace {

Result<int> half(int n) {
  if (n % 2 != 0) return Error{ErrorCode::kInvalidArgument, "odd number"};
  return n / 2;
}

Result<int> quarter(int n) { return TRY(half(TRY(half(n)))); }

Result<> check_even(int n) {
  TRY(half(n));
  return {};
}

TEST(Result, TryYieldsTheValueOrReturnsTheError) {
  EXPECT_EQ(*quarter(12), 3);
  ASSERT_FALSE(quarter(6));
  EXPECT_EQ(quarter(6).error().message, "odd number");
}

TEST(Result, VoidResultsWorkWithTry) {
  EXPECT_TRUE(check_even(2).has_value());
  EXPECT_EQ(check_even(3).error().code, ErrorCode::kInvalidArgument);
}

TEST(Result, CopiesAndAssignmentsOwnWhatTheyHold) {
  const auto counted = std::make_shared<int>(7);
  {
    Result<std::shared_ptr<int>> first = counted;
    Result<std::shared_ptr<int>> second = first;
    EXPECT_EQ(counted.use_count(), 3);
    second = Error{ErrorCode::kCorruption, "a message too long for a string's own room"};
    EXPECT_EQ(counted.use_count(), 2);
    std::swap(first, second);
    EXPECT_EQ(first.error().message, "a message too long for a string's own room");
    first = second;
    first = std::as_const(first);
    EXPECT_EQ(**first, 7);
    EXPECT_EQ(counted.use_count(), 3);
  }
  EXPECT_EQ(counted.use_count(), 1);
  static_assert(!std::is_copy_constructible_v<Result<std::unique_ptr<int>>>);
  static_assert(std::is_nothrow_move_assignable_v<Result<std::unique_ptr<int>>>);
}

TEST(Result, EachLayerAddsWhere) {
  Error error{ErrorCode::kCorruption, "bad footer checksum"};
  EXPECT_EQ(std::move(error).in("segment 42").message, "segment 42: bad footer checksum");
}

TEST(Error, KeepsItsLineAndItsReasonApartFromTheMessage) {
  const Error plain{ErrorCode::kParse, "line 9: looks like a place"};
  EXPECT_EQ(plain.line, 0U);
  EXPECT_EQ(plain.reason(), plain.message);

  const Error placed = Error(plain).at_line(3);
  EXPECT_EQ(placed.message, "line 3: line 9: looks like a place");
  EXPECT_EQ(placed.line, 3U);
  EXPECT_EQ(placed.reason(), plain.message);

  // The line is one of another document than the caller's.
  const Error wrapped = Error(placed).in("macro 'a: b'");
  EXPECT_EQ(wrapped.line, 0U);
  EXPECT_EQ(wrapped.reason(), placed.message);
}

TEST(Result, ACauseSurvivesAddedContext) {
  Error error{ErrorCode::kUnavailable, "ask elsewhere"};
  EXPECT_EQ(error.cause, ErrorCause::kNone);
  EXPECT_EQ(std::move(error).caused_by(ErrorCause::kNotLeader).in("flush").cause,
            ErrorCause::kNotLeader);
}

TEST(ResultDeathTest, ReadingAMissingValueEndsTheProcess) {
  const Result<int> failed = half(1);
  EXPECT_DEATH((void)failed.value(), "check failed");
}

}  // namespace
}  // namespace lynxdb
