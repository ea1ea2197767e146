// A result stays within its size, keeps the row that matters, and says what it left out.
#include "services/mcp/result_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::mcp {
namespace {

TEST(McpResultText, KeepsTheRowsAroundTheAnchor) {
  Rows rows;
  rows.batches.emplace_back(9).set("n", event::Column::ints({0, 1, 2, 3, 4, 5, 6, 7, 8}));
  for (const auto& [anchor, first] : {std::pair{0U, 0}, std::pair{4U, 2}, std::pair{8U, 4}}) {
    std::string expected;
    for (int n = first; n < first + 5; ++n) expected += "{\"n\":" + std::to_string(n) + "}\n";
    EXPECT_THAT(result_text(rows, expected.size(), anchor),
                ::testing::AllOf(::testing::StartsWith("5 rows. TRUNCATED"),
                                 ::testing::EndsWith(expected)));
  }
}

TEST(McpResultText, CountsTheFieldsThatDoNotFit) {
  Rows rows;
  event::EventBatch& batch = rows.batches.emplace_back(1);
  batch.set("a", event::Column::constant(event::Value::string(std::string(200, 'x')), 1));
  batch.set("b", event::Column::ints({1}));
  EXPECT_THAT(result_text(rows, 100),
              ::testing::HasSubstr("{\"b\":1,\"_omitted_fields\":1}\nTRUNCATED"));
}

}  // namespace
}  // namespace lynxdb::mcp
