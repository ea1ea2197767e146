// Distinct strings ascend by their bytes, however long a prefix they share.
#include "storage/segment/encoding/distinct_texts.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace lynxdb::segment {
namespace {

TEST(DistinctTexts, AscendWhateverPrefixesTheyShare) {
  std::mt19937_64 random(1);
  std::vector<std::string> strings;
  for (const char filler : {'\0', 'a', '\xff'}) {
    for (const std::size_t prefix : {0, 7, 14, 16, 31, 100, 254, 256, 600}) {
      for (int i = 0; i < 60; ++i) {
        std::string text(prefix, filler);
        for (std::size_t left = random() % 4; left > 0; --left) text += "\000az\xff"[random() % 4];
        strings.push_back(text);
      }
    }
  }
  std::ranges::shuffle(strings, random);
  const std::vector<std::string_view> values(strings.begin(), strings.end());
  const std::set<std::string_view> expected(values.begin(), values.end());

  const DistinctTexts distinct = distinct_texts(values).value_or(DistinctTexts());
  ASSERT_TRUE(std::ranges::equal(distinct.entries, expected));
  for (std::size_t row = 0; row < values.size(); ++row)
    ASSERT_EQ(distinct.entries[distinct.codes[row]], values[row]);
}

}  // namespace
}  // namespace lynxdb::segment
