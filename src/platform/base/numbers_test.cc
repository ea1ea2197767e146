// A text is a number only as a whole, and only if it fits.
#include "platform/base/numbers.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace lynxdb::base {
namespace {

TEST(ToNumber, ReadsAllOfTheTextOrNothing) {
  EXPECT_EQ(to_number<std::uint8_t>("255"), 255);
  EXPECT_EQ(to_number<double>("-1.5e1"), -15);
  for (const char* text : {"", "256", "-1", "+1", " 1", "1 ", "1.0", "0x1"})
    EXPECT_EQ(to_number<std::uint8_t>(text), std::nullopt) << text;
}

}  // namespace
}  // namespace lynxdb::base
