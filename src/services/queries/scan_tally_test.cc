// An event counts as scanned once, however often a query passes over it.
#include "services/queries/scan_tally.h"

#include <gtest/gtest.h>

#include "query/spl2/parser.h"

namespace lynxdb::queries {
namespace {

class ScanTallyTest : public ::testing::Test {
 protected:
  void begin_query(const std::string& text) {
    query_ = std::make_shared<const spl2::Query>(std::get<spl2::Query>(spl2::parse(text, {})));
  }
  // Gives the events scanned so far. There is one in each nanosecond.
  std::uint64_t pass(std::int64_t from_ns, std::int64_t to_ns) {
    query::ScanRequest request;
    request.from_ns = from_ns;
    request.to_ns = to_ns;
    tally_.begin_pass(query_, request, rows_read_);
    rows_read_ += static_cast<std::uint64_t>(to_ns - from_ns);
    return rows_read_ - tally_.repeated_rows(rows_read_);
  }

  std::shared_ptr<const spl2::Query> query_;
  ScanTally tally_;
  std::uint64_t rows_read_ = 0;
};

TEST_F(ScanTallyTest, OnlyOtherTimesAddEvents) {
  begin_query("FROM a, b | spotlight");
  EXPECT_EQ(pass(90, 100), 10U);
  EXPECT_EQ(pass(50, 60), 20U);
  EXPECT_EQ(pass(0, 100), 100U);
  EXPECT_EQ(pass(0, 100), 100U);
  EXPECT_EQ(pass(100, 150), 150U);
  EXPECT_EQ(pass(20, 30), 150U);
  EXPECT_EQ(pass(-5, 30), 150U) << "context also looks beyond the range";
}

TEST_F(ScanTallyTest, EachQueryAndEachSubsearchCounts) {
  begin_query("a");
  EXPECT_EQ(pass(0, 100), 100U);
  begin_query("a | append [search b]");
  EXPECT_EQ(pass(0, 100), 200U);
  EXPECT_EQ(pass(0, 100), 300U);
}

}  // namespace
}  // namespace lynxdb::queries
