// Former names are stored as the protobuf message that the format's page gives.
#include "services/alerts/former_names.h"

#include <gtest/gtest.h>

namespace lynxdb::alerts {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view kTwoFormerNames =
    "\x0a\x0c\x0a\x01X\x11\x05\0\0\0\0\0\0\0"
    "\x0a\x0d\x0a\x02YZ\x11\0\x01\0\0\0\0\0\0"sv;

TEST(FormerNames, AreWrittenAndReadAsProtobuf) {
  EXPECT_EQ(encode_former_names({{"X", 5}, {"YZ", 256}}), kTwoFormerNames);
  const std::vector<FormerName> names = decode_former_names(kTwoFormerNames);
  ASSERT_EQ(names.size(), 2U);
  EXPECT_EQ(names[0].name, "X");
  EXPECT_EQ(names[1].name, "YZ");
  EXPECT_EQ(names[1].until_ns, 256);
}

TEST(FormerNames, AreNoneIfTheBytesAreEmptyOrCutShort) {
  EXPECT_TRUE(decode_former_names("").empty());
  EXPECT_TRUE(decode_former_names(kTwoFormerNames.substr(0, kTwoFormerNames.size() - 1)).empty());
}

}  // namespace
}  // namespace lynxdb::alerts
