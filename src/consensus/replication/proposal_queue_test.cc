// While the metadata does not answer, what is to be proposed stays short and new.
#include "consensus/replication/proposal_queue.h"

#include <gtest/gtest.h>

#include "consensus/replication/testing.h"

namespace lynxdb::replication {
namespace {

Proposal proposal(ProposalId id, std::uint32_t partition) {
  return {id, {PartitionId(partition), 1, 1, {}}};
}

TEST(ProposalQueue, KeepsTheNewestOfEachPartitionAndTellsWhatWasNeverSent) {
  ProposalQueue queue;
  EXPECT_FALSE(queue.push(proposal(1, 0)));
  EXPECT_FALSE(queue.push(proposal(2, 1)));
  const auto replaced = queue.push(proposal(3, 0));
  ASSERT_TRUE(replaced);
  EXPECT_EQ(replaced->id, 1U);
  EXPECT_EQ(queue.size(), 2U);
  // It keeps the place that the older one had.
  EXPECT_EQ(queue.take()->id, 3U);
  EXPECT_EQ(queue.take()->id, 2U);
  EXPECT_FALSE(queue.take());
}

TEST(ProposalQueue, SendsOneOfAPartitionAtATime) {
  ProposalQueue queue;
  (void)queue.push(proposal(1, 0));
  EXPECT_EQ(queue.take()->id, 1U);
  EXPECT_FALSE(queue.push(proposal(2, 0)));
  (void)queue.push(proposal(3, 1));
  // The metadata is not kept from answering for other partitions.
  EXPECT_EQ(queue.take()->id, 3U);
  EXPECT_FALSE(queue.take());
  queue.answered(PartitionId(0));
  EXPECT_EQ(queue.take()->id, 2U);
}

}  // namespace
}  // namespace lynxdb::replication
