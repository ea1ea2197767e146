// The reports of all nodes add up to one account of the receivers.
#include "services/alerting/receiver_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::alerting {
namespace {

TEST(ReceiverReports, SurviveTheWireAndRejectTruncation) {
  const std::string bytes =
      ReceiverReport{"n1", "f", "late", {{"ops", "slack", 1, 2, 3, 4, "HTTP 500", 5, 6}}}.encode();
  EXPECT_EQ(bytes, "\2n1\1f\4late\1\3ops\5slack\10HTTP 500\1\2\3\4\5\6");
  EXPECT_EQ(ReceiverReport::decode(bytes).value().encode(), bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(ReceiverReport::decode(bytes.substr(0, size)).has_value()) << size;
}

TEST(ReceiverReports, AFailureCountsUntilAnyNodeSucceeds) {
  std::vector<ReceiverReport> reports = {
      {.node = "n1", .receivers = {{.name = "ops", .delivered = 2, .last_success_ns = 10}}},
      {.node = "n2",
       .receivers = {
           {.name = "ops", .delivered = 1, .error = "timed out", .last_failure_ns = 20}}}};
  EXPECT_THAT(summarize_receivers(reports).problems,
              ::testing::ElementsAre("receiver ops is failing on n2: timed out"));
  EXPECT_EQ(summarize_receivers(reports).receivers.at(0).delivered, 3U);
  reports[0].receivers[0].last_success_ns = 30;
  EXPECT_THAT(summarize_receivers(reports).problems, ::testing::IsEmpty());
  reports[1].receivers[0] = {.name = "ops", .error = "url_file: cannot read"};
  EXPECT_EQ(summarize_receivers(reports).problems.size(), 1U);
}

TEST(ReceiverReports, OnlyNodesThatMayEvaluateMustAgree) {
  EXPECT_THAT(summarize_receivers({{"n1", "a"}, {"n2", "a"}, {"meta", ""}}).problems,
              ::testing::IsEmpty());
  EXPECT_THAT(summarize_receivers({{"n1", "a"}, {"n2", "b"}, {"n3", "a"}}).problems,
              ::testing::ElementsAre(::testing::HasSubstr("[n1, n3] and [n2]")));
}

}  // namespace
}  // namespace lynxdb::alerting
