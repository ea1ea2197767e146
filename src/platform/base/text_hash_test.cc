#include "platform/base/text_hash.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace lynxdb::base {
namespace {

TEST(TextHash, AndComparisonSeeEveryByteAndTheSize) {
  std::set<std::uint64_t> hashes;
  for (std::size_t size = 0; size < 130; ++size) {
    const std::string text(size, '\0');
    EXPECT_TRUE(same_text(text, std::string(text)));
    EXPECT_FALSE(same_text(text, text + '\0'));
    EXPECT_EQ(text_hash(text), text_hash(std::string(text)));
    EXPECT_TRUE(hashes.insert(text_hash(text)).second) << size;
    for (std::size_t at = 0; at < size; ++at) {
      std::string other = text;
      other[at] = 'x';
      EXPECT_FALSE(same_text(text, other)) << at << " of " << size;
      EXPECT_TRUE(hashes.insert(text_hash(other)).second) << at << " of " << size;
    }
  }
}

}  // namespace
}  // namespace lynxdb::base
