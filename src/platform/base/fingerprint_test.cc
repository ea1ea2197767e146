#include "platform/base/fingerprint.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

namespace lynxdb::base {
namespace {

TEST(Fingerprint, ChangesWithTheSizeAndWithEachByte) {
  std::set<std::pair<std::uint64_t, std::uint64_t>> seen;
  const auto is_new = [&](const std::string& text) {
    const Fingerprint print = Fingerprint::of(text);
    EXPECT_EQ(Fingerprint::of(std::string_view("x" + text + "y").substr(1, text.size())), print);
    return seen.emplace(print.low, print.high).second;
  };
  for (std::size_t size = 0; size <= 300; ++size) {
    ASSERT_TRUE(is_new(std::string(size, '\0'))) << size;
    for (std::size_t at = 0; at < size; ++at) {
      for (const char byte : {'\x01', '\xff'}) {
        std::string text(size, '\0');
        text[at] = byte;
        ASSERT_TRUE(is_new(text)) << size << ' ' << at;
      }
    }
  }
}

}  // namespace
}  // namespace lynxdb::base
