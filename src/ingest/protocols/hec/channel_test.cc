// An id that was given is confirmed by every node at any time, and others are not.
#include "ingest/protocols/hec/channel.h"

#include <gtest/gtest.h>

namespace lynxdb::protocols::hec {
namespace {

constexpr std::string_view kChannel = "0aeeac95-ac74-4aa9-b30d-6c4c0ac581ba";

TEST(HecChannel, IsAGuidInAnyCase) {
  EXPECT_EQ(channel_named("{0AEEAC95-AC74-4AA9-B30D-6C4C0AC581BA}"), kChannel);
  for (const std::string_view text : {"", "{}", "web", "0aeeac95-ac74-4aa9-b30d-6c4c0ac581bg"})
    EXPECT_FALSE(channel_named(text)) << text;
}

TEST(HecAcks, AreConfirmedByOtherProcessesOfTheSameInstallation) {
  Acks giver("c-1", 0xffffffff);
  const std::uint64_t id = giver.give(kChannel);
  EXPECT_LT(id, std::uint64_t{1} << 53U);
  EXPECT_NE(giver.give(kChannel), id);
  EXPECT_TRUE(Acks("c-1", 7).was_given(kChannel, id));
  EXPECT_FALSE(Acks("c-2", 7).was_given(kChannel, id));
  EXPECT_FALSE(giver.was_given("1aeeac95-ac74-4aa9-b30d-6c4c0ac581ba", id));
}

TEST(HecAcks, AreTheSameInEveryVersion) {
  EXPECT_EQ(Acks("c-1", 7).give(kChannel), 4503599635182067U);
}

TEST(HecAcks, SmallIdsAndNeighboursWereNeverGiven) {
  Acks acks("c-1", 7);
  const std::uint64_t id = acks.give(kChannel);
  for (std::uint64_t i = 1; i < 1000; ++i)
    for (const std::uint64_t other : {i - 1, id + i, id - i})
      EXPECT_FALSE(acks.was_given(kChannel, other)) << other;
}

TEST(HecAcks, AreAnsweredOneByOne) {
  Acks acks("c-1", 7);
  const std::string id = std::to_string(acks.give(kChannel));
  EXPECT_EQ(acks.answer(kChannel, R"({"acks": [0, )" + id + "]}").value(),
            R"({"acks":{"0":false,")" + id + R"(":true}})");
  for (const std::string_view question :
       {"{}", R"({"acks":1})", R"({"acks":[-1]})", R"({"acks":["1"]})", R"({"acks":[1)"})
    EXPECT_FALSE(acks.answer(kChannel, question)) << question;
}

}  // namespace
}  // namespace lynxdb::protocols::hec
