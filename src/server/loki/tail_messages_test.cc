// A tail's messages hold each entry once: in the order of arrival, or with a delay in that of time.
#include "server/loki/tail_messages.h"

#include <gtest/gtest.h>

namespace lynxdb::server {
namespace {

TEST(TailMessages, WithoutADelayEntriesKeepTheirOrder) {
  TailMessages messages(true, 0);
  EXPECT_EQ(messages.take(50), "");
  messages.add(R"(90{"a":1})", 50);
  messages.add(R"(-7{"b":2})", 50);
  EXPECT_EQ(messages.take(50), R"({"encodingFlags":["categorize-labels"],)"
                               R"("streams":[{"a":1},{"b":2}],"dropped_entries":[]})");
  EXPECT_EQ(messages.take(50), "");
}

TEST(TailMessages, ADelaySortsLateEntriesInAndHoldsNoneLonger) {
  TailMessages messages(false, 10);
  messages.add(R"(100{"a":1})", 100);
  messages.add(R"(9999{"future":1})", 101);
  messages.add(R"(98{"late":1})", 105);
  EXPECT_EQ(messages.take(107), "");
  EXPECT_EQ(messages.take(110), R"({"streams":[{"late":1},{"a":1}],"dropped_entries":[]})");
  EXPECT_EQ(messages.take(111), R"({"streams":[{"future":1}],"dropped_entries":[]})");
}

TEST(TailMessages, AClockThatIsSetBackDoesNotStallHeldEntries) {
  TailMessages messages(false, 10);
  messages.add(R"(1000{"a":1})", 1000);
  messages.add(R"(1002{"b":1})", 1002);
  EXPECT_EQ(messages.take(100), R"({"streams":[{"a":1},{"b":1}],"dropped_entries":[]})");
  messages.add(R"(101{"c":1})", 101);
  EXPECT_EQ(messages.take(110), "");
  EXPECT_EQ(messages.take(111), R"({"streams":[{"c":1}],"dropped_entries":[]})");
}

TEST(TailMessages, WhatIsHeldAndEachMessageAreBounded) {
  TailMessages messages(false, 10);
  const std::string row = "1{" + std::string(TailMessages::kMessageBytes - 2, ' ') + "}";
  for (std::size_t i = 0; i < TailMessages::kHeldBytesMax / TailMessages::kMessageBytes + 2; ++i)
    messages.add(row, 1);
  EXPECT_EQ(messages.take(1).size() / TailMessages::kMessageBytes, 1U);
  EXPECT_EQ(messages.take(1).size() / TailMessages::kMessageBytes, 1U);
  EXPECT_EQ(messages.take(1), "");
}

TEST(TailMessages, SkippedLinesAreReportedOnce) {
  TailMessages messages(false, 0);
  messages.add_dropped(1200);
  EXPECT_EQ(messages.take(5), R"({"streams":[],"dropped_entries":)"
                              R"([{"labels":{"dropped_lines":"1200"},"timestamp":"5"}]})");
  EXPECT_EQ(messages.take(5), "");
}

}  // namespace
}  // namespace lynxdb::server
