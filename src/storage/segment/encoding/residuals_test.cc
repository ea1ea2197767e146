// Numbers of very different sizes, and sequences that repeat, come back exactly from fewer bytes
// than frames take, but only in the version that has these forms. Damage stays within the bytes.
#include "storage/segment/encoding/residuals.h"

#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/integers_format.h"

namespace lynxdb::segment {
namespace {

using Numbers = std::vector<std::int64_t>;

Numbers numbers_by(std::size_t count, const std::function<std::int64_t(std::mt19937_64&)>& next) {
  std::mt19937_64 random(count);
  Numbers numbers(count);
  for (std::int64_t& number : numbers) number = next(random);
  return numbers;
}

// Times that fall by microseconds within a burst, and by seconds between bursts.
Numbers bursts(std::size_t count, std::int64_t direction = -1) {
  std::int64_t time = 1'767'268'800'000'000'000;
  return numbers_by(count, [&](std::mt19937_64& random) {
    const std::uint64_t gap = random() % (random() % 4 == 0 ? 1U << 30U : 1U << 10U);
    return time += direction * 1000 * static_cast<std::int64_t>(gap);
  });
}

Numbers around_a_centre(std::size_t count) {
  return numbers_by(count, [](std::mt19937_64& random) {
    const std::int64_t reach = random() % 4 == 0 ? 1 << 24 : 1 << 4;
    return -5000 + static_cast<std::int64_t>(random() % (2 * reach)) - reach;
  });
}

Numbers cycles(std::size_t count) {
  const Numbers cycle =
      numbers_by(300, [](auto& random) { return static_cast<std::int64_t>(random() % 70'000); });
  std::size_t at = 0;
  return numbers_by(count, [&](auto& random) {
    return cycle[at = random() % 100 == 0 ? 0 : (at + 1) % cycle.size()];
  });
}

std::string compact_bytes(const Numbers& numbers, NumberUse use) {
  VersionTracker version;
  std::string bytes;
  put_integers(numbers, bytes, {&version, use});
  EXPECT_EQ(version.needed == ChunkVersion::kCompact, bytes[0] == kResidualsForm);
  return bytes;
}

// Near the ends of blocks and pages, and a few between.
std::vector<std::uint32_t> telling_places(std::size_t count) {
  std::vector<std::uint32_t> places;
  for (std::uint32_t i = 0; i < count; ++i)
    if (i % 1024 == 0 || i % 3072 == 1 || i % 2048 == 2047 || i + 1 == count) places.push_back(i);
  return places;
}

void expect_numbers(std::string_view bytes, const Numbers& numbers) {
  ChunkInput in(bytes);
  const Integers integers = Integers::parse(in, numbers.size()).value();
  EXPECT_EQ(in.remaining(), 0U);
  Numbers back(numbers.size());
  ASSERT_TRUE(integers.decode(back));
  EXPECT_EQ(back, numbers);
  const std::vector<std::uint32_t> places = telling_places(numbers.size());
  const Numbers some = integers.at(places).value();
  for (std::size_t i = 0; i < places.size(); ++i) ASSERT_EQ(some[i], numbers[places[i]]);
}

TEST(Residuals, GiveBackEveryNumberAtEveryCount) {
  for (const std::size_t count : {2, 100, 1023, 1024, 1025, 8192, 8193, 20'000}) {
    for (const Numbers& numbers :
         {bursts(count), bursts(count, 1), around_a_centre(count), cycles(count)}) {
      for (const NumberUse use : {NumberUse::kSearched, NumberUse::kRendered})
        expect_numbers(compact_bytes(numbers, use), numbers);
    }
  }
}

TEST(Residuals, LeaveNumbersThatAreTooFarApartToFrames) {
  for (const unsigned width : {53U, 54U, 55U, 63U}) {
    const Numbers numbers = numbers_by(3000, [&](std::mt19937_64& random) {
      return static_cast<std::int64_t>(random() >> (random() % 3 == 0 ? 64 - width : 60));
    });
    const std::string bytes = compact_bytes(numbers, NumberUse::kSearched);
    EXPECT_EQ(bytes[0] == kResidualsForm, width <= 54) << width;
    expect_numbers(bytes, numbers);
  }
}

TEST(Residuals, TakeLittleMoreThanTheirRandomBits) {
  constexpr std::size_t kCount = 20'000;
  const auto bits_each = [](const Numbers& numbers, NumberUse use) {
    return 8.0 * static_cast<double>(compact_bytes(numbers, use).size()) / kCount;
  };
  // One bit says which kind of gap it is.
  EXPECT_LT(bits_each(bursts(kCount), NumberUse::kSearched), 0.75 * 10 + 0.25 * 30 + 1.2);
  EXPECT_LT(bits_each(around_a_centre(kCount), NumberUse::kScanned), 0.75 * 5 + 0.25 * 25 + 1.5);
  EXPECT_LT(bits_each(cycles(kCount), NumberUse::kRendered), 3);
  EXPECT_GT(bits_each(cycles(kCount), NumberUse::kSearched), 8);
}

TEST(Residuals, AreNotWrittenWhereOnlyTheFirstFormsAreAllowed) {
  std::string bytes;
  put_integers(bursts(5000), bytes, {nullptr, NumberUse::kRendered});
  EXPECT_EQ(bytes[0], kDeltasForm);
  const Numbers numbers = cycles(5000);
  bytes.clear();
  put_codes(std::vector<std::uint32_t>(numbers.begin(), numbers.end()), bytes,
            {nullptr, NumberUse::kRendered});
  EXPECT_EQ(bytes[0], 0);
}

TEST(Residuals, AreRefusedWhenCutAndNeverReadOutsideTheirBytes) {
  for (const Numbers& numbers : {bursts(1100), cycles(1100)}) {
    const std::string intact = compact_bytes(numbers, NumberUse::kRendered);
    ASSERT_EQ(intact[0], kResidualsForm);
    std::size_t refused = 0;
    for (std::size_t at = 0; at < intact.size(); at += at < 100 ? 1 : 7) {
      ChunkInput cut(std::string_view(intact).substr(0, at));
      EXPECT_FALSE(Integers::parse(cut, numbers.size())) << at;
      std::string damaged = intact;
      damaged[at] = static_cast<char>(~damaged[at]);
      ChunkInput in(damaged);
      const Result<Integers> integers = Integers::parse(in, numbers.size());
      Numbers back(numbers.size());
      refused += integers && integers->decode(back) ? 0 : 1;
    }
    EXPECT_GT(refused, 10U);
  }
}

TEST(CodesInPlanes, ComeBackWholeOrInPartAndWithinTheirLimit) {
  const Numbers numbers = cycles(20'000);
  const std::vector<std::uint32_t> codes(numbers.begin(), numbers.end());
  VersionTracker version;
  std::string bytes;
  put_codes(codes, bytes, {&version, NumberUse::kRendered});
  EXPECT_EQ(version.needed, ChunkVersion::kCompact);
  EXPECT_LT(bytes.size(), codes.size() / 2);
  ChunkInput in(bytes);
  const Codes stored = Codes::parse(in, codes.size(), 70'000).value();
  EXPECT_EQ(stored.all().value(), codes);
  EXPECT_EQ(stored.first(8193).value().at(8192), codes[8192]);
  const std::vector<std::uint32_t> places = telling_places(codes.size());
  const std::vector<std::uint32_t> some = stored.at(places).value();
  for (std::size_t i = 0; i < places.size(); ++i) ASSERT_EQ(some[i], codes[places[i]]);
  ChunkInput again(bytes);
  EXPECT_FALSE(Codes::parse(again, codes.size(), 100).value().all());
}

}  // namespace
}  // namespace lynxdb::segment
