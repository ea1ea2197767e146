// One tenant gets exactly the limit, and cannot keep another from getting a tenth of it.
#include "platform/base/fair_share.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace lynxdb::base {
namespace {

std::size_t take_all_it_can(FairShare& share, const std::string& tenant) {
  std::size_t taken = 0;
  for (; share.admits(tenant); ++taken) share.take(tenant);
  return taken;
}

TEST(FairShare, ASingleTenantGetsExactlyTheLimit) {
  for (const std::size_t limit : {0U, 1U, 2U, 10U, 11U, 100U}) {
    FairShare share(limit);
    EXPECT_EQ(take_all_it_can(share, "a"), limit);
  }
  EXPECT_TRUE(FairShare(SIZE_MAX).admits("a", SIZE_MAX / 16));
}

TEST(FairShare, TenMoreTenantsGetATenthEach) {
  FairShare share(100);
  take_all_it_can(share, "greedy");
  EXPECT_TRUE(share.is_outnumbered("t0"));
  EXPECT_FALSE(share.is_outnumbered("greedy"));
  for (int i = 0; i < 10; ++i) EXPECT_EQ(take_all_it_can(share, "t" + std::to_string(i)), 10U);
  EXPECT_FALSE(share.admits("eleventh"));
  EXPECT_EQ(share.total(), 200U);
}

TEST(FairShare, WhatIsGivenBackRepaysTheReserveFirst) {
  FairShare share(100);
  share.take("a", 100);
  EXPECT_FALSE(share.admits("b", 11));
  share.take("b", 10);
  share.give_back("a", 10);
  EXPECT_FALSE(share.admits("a"));
  share.give_back("b", 10);
  EXPECT_EQ(share.tenants(), 1U);
  EXPECT_EQ(take_all_it_can(share, "a"), 10U);
}

TEST(FairQueue, ServesWhoHoldsLeastAndEqualOnesInTurn) {
  FairShare running(10);
  running.take("a");
  FairQueue<std::string> queue;
  for (const std::string item : {"a1", "a2", "a3", "b1", "b2", "c1", "c2", "d1"})
    queue.push(item.substr(0, 1), item);
  queue.erase_if([](const std::string& item) { return item == "a2"; });
  const auto is_not_d = [](std::string_view tenant) { return tenant != "d"; };
  std::string order;
  while (const std::string* tenant = queue.next(running, is_not_d)) order += queue.pop(*tenant);
  EXPECT_EQ(order, "b1c1b2c2a1a3");
  EXPECT_EQ(queue.size(), 1U);
}

}  // namespace
}  // namespace lynxdb::base
