// Tools validate their arguments before they query, quote them, and pass the backend's errors on.
// What the queries answer is tested on real servers.
#include "services/mcp/tools.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "data/event/json_object.h"
#include "platform/base/result_testing.h"

namespace lynxdb::mcp {
namespace {

using base::testing::outcome_of;
using ::testing::HasSubstr;

constexpr std::int64_t kMinuteNs = 60'000'000'000;

struct RecordingBackend final : Backend {
  std::int64_t now_ns() const override { return 100 * kMinuteNs; }
  Result<std::vector<std::string>> indexes() override {
    return std::vector<std::string>(51, "web");
  }
  Result<Rows> query(const Search& search) override {
    searches.push_back(search);
    if (is_down) return Error{ErrorCode::kUnavailable, "down"};
    return Rows{.batches = {}, .total = 0, .hints = {}};
  }
  Result<Rows> fields(const Search& search, const std::string& /*prefix*/) override {
    return query(search);
  }

  std::vector<Search> searches;
  bool is_down = false;
};

TEST(McpTools, RefuseInvalidArgumentsWithoutQuerying) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"query", "{", "parse"},
      {"query", R"({"query":""})", "query is required"},
      {"query", R"({"query":["a"]})", "query must be a single value"},
      {"query", R"({"query":"a","size":1})", "unknown argument 'size'"},
      {"query", R"({"query":"a","limit":1001})", "from 1 to 1000"},
      {"query", R"({"query":"a","limit":1.5})", "from 1 to 1000"},
      {"fields", R"({"from":"soon"})", "from: "},
      {"fields", R"({"from":"-1m","to":"-1m"})", "from must be before to"},
      {"fields", R"({"tz":"Mars/Base"})", "Mars/Base"},
      {"patterns", R"({"field":"a` | head 1"})", "invalid field name"},
      {"what_changed", R"({"from":"-1h"})", "before 1970"},
      {"context", R"({"id":"a","index":"a\" | head 1"})", "invalid index name"}};
  for (const auto& [tool, arguments, expected] : cases) {
    RecordingBackend backend;
    EXPECT_THAT(outcome_of(run_tool(tool, arguments, backend)), HasSubstr(expected)) << arguments;
    EXPECT_TRUE(backend.searches.empty());
  }
}

TEST(McpTools, TurnArgumentsIntoBoundedSearches) {
  RecordingBackend backend;
  EXPECT_THAT(*run_tool("query", R"({"query":"a","limit":"7","from":"-5m","to":null})", backend),
              HasSubstr("web, TRUNCATED at 50 of 51"));
  EXPECT_EQ(backend.searches.back().rows_max, 7U);
  EXPECT_EQ(backend.searches.back().from_ns, 95 * kMinuteNs);
  EXPECT_EQ(backend.searches.back().to_ns, std::nullopt);

  EXPECT_THAT(outcome_of(run_tool("context", R"({"id":"a\" OR \\"})", backend)),
              HasSubstr("not found"));
  EXPECT_THAT(backend.searches.back().text, HasSubstr(R"(where _id="a\" OR \\" |)"));

  EXPECT_THAT(*run_tool("what_changed", R"({"from":"-10m"})", backend),
              HasSubstr("baseline: 1970-01-01T01:20:00Z to 1970-01-01T01:30:00Z"));
  EXPECT_EQ(backend.searches.back().from_ns, 80 * kMinuteNs);
}

TEST(McpTools, AreAllListedAndPassOnTheBackendsError) {
  const std::string listed = tools_json();
  EXPECT_TRUE(
      event::read_json_object("{\"tools\":" + listed + "}", event::RepeatedMember::kRefused));
  const std::pair<std::string, const char*> calls[] = {{"query", R"({"query":"a"})"},
                                                       {"fields", "{}"},
                                                       {"patterns", "{}"},
                                                       {"what_changed", R"({"from":"-1m"})"},
                                                       {"context", R"({"id":"a"})"}};
  for (const auto& [tool, arguments] : calls) {
    EXPECT_THAT(listed, HasSubstr("{\"name\":\"" + tool + "\""));
    RecordingBackend backend;
    backend.is_down = true;
    EXPECT_EQ(outcome_of(run_tool(tool, arguments, backend)), "unavailable: down");
  }
}

}  // namespace
}  // namespace lynxdb::mcp
