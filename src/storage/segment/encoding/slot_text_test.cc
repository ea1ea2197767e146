// Values of slots are written as the usual formatting writes them.
#include "storage/segment/encoding/slot_text.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

namespace lynxdb::segment::slot_text {
namespace {

template <typename Put>
std::string written_by(const Put& put) {
  std::array<char, kNumberBytesMax + 8> room{};
  return {room.data(), put(room.data())};
}

TEST(SlotText, NumbersOfAllLengthsHaveTheirDigits) {
  std::mt19937_64 random(3);
  std::vector<std::uint64_t> numbers = {INT64_MAX};
  for (const std::uint64_t power : kPowersOfTen) numbers.insert(numbers.end(), {power - 1, power});
  for (unsigned i = 0; i < 5000; ++i) numbers.push_back(random() >> (1 + i % 63));
  for (const std::uint64_t number : numbers) {
    const std::size_t digits = 1 + random() % kNumberDigitsMax;
    const std::string padded = fmt::format("{:0{}}", number % kPowersOfTen[digits], digits);
    ASSERT_EQ(written_by([&](char* at) { return put_integer(number, at); }),
              std::to_string(number));
    ASSERT_EQ(written_by([&](char* at) { return put_padded(number, digits, at); }), padded);
    ASSERT_EQ(written_by([&](char* at) { return put_decimal(number, digits, at); }),
              fmt::format("{}.{}", number / kPowersOfTen[digits], padded));
  }
}

TEST(SlotText, WordsHoldNumbersOfUpToSevenBytes) {
  for (std::size_t fraction = 0; fraction < 6; ++fraction) {
    const std::int64_t end = fraction == 0 ? 10'000'000 : 1'000'000;
    std::vector<std::int64_t> numbers;
    for (std::int64_t number = 1; number <= end; number *= 10)
      numbers.insert(numbers.end(), {number - 1, number / 10, number / 7});
    std::vector<std::uint64_t> words(numbers.size());
    put_words(numbers, fraction, words.data());
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      const double value =
          static_cast<double>(numbers[i]) / static_cast<double>(kPowersOfTen[fraction]);
      EXPECT_EQ(written_by([&](char* at) { return put_word(words[i], at); }),
                fmt::format("{:.{}f}", value, fraction));
    }
  }
}

TEST(SlotText, AddressesHaveFourNumbers) {
  for (std::uint64_t i = 0; i < 256; ++i) {
    EXPECT_EQ(written_by([&](char* at) { return put_address(i << 24U | 0x0a6400U | i, at); }),
              fmt::format("{0}.10.100.{0}", i));
  }
  std::array<char, kNumberBytesMax> room{};
  EXPECT_EQ(put_address(std::uint64_t{1} << 32U, room.data()), nullptr);
}

TEST(SlotText, TimesAreRightWhenTheMinuteChanges) {
  TimeWriter times;
  const auto text = [&](std::uint64_t ns, std::size_t fraction) {
    return written_by([&](char* at) { return times.put(ns, fraction, at); });
  };
  EXPECT_EQ(text(0, 0), "1970-01-01T00:00:00Z");
  EXPECT_EQ(text(1'709'251'199'012'345'678, 9), "2024-02-29T23:59:59.012345678Z");
  EXPECT_EQ(text(1'709'251'140'999'000'000, 3), "2024-02-29T23:59:00.999Z");
  EXPECT_EQ(text(1'709'251'200'000'000'000, 1), "2024-03-01T00:00:00.0Z");
}

}  // namespace
}  // namespace lynxdb::segment::slot_text
