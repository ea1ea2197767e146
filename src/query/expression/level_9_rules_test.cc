// Results that feature level 9 corrects. A delete that was stored at level 8 keeps the earlier
// ones (spl2/stored_rules.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>

#include "query/expression/testing/evaluate.h"

namespace lynxdb::query {
namespace {

std::string result_at(base::FeatureLevel level, const std::string& text) {
  const auto parsed = spl2::parse("| eval result=" + text, {.level = level});
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return errors->front().message;
  const auto& commands = std::get<spl2::Query>(parsed).main->commands;
  const auto& eval = std::get<spl2::EvalCommand>(commands.back().node);
  const ExpressionPtr expression = *compile(*eval.assignments.back().expr, kTestNow);
  return json(expression->evaluate(event::EventBatch(1))->view(0));
}

TEST(Level9Rules, ApplyOnlyFromThatLevelOn) {
  struct Change {
    std::string expression;
    std::string before;
    std::string after;
  };
  const Change changes[] = {{"now() - 1768472940", R"("1970-01-01T00:01:00Z")", "60"},
                            {R"(strftime(1768471207123 / 1000, "%3N"))", R"("122")", R"("123")"},
                            {R"(cidrmatch("10.0.0.0/8", "::ffff:10.1.2.3"))", "false", "true"},
                            {R"(cidrmatch("::ffff:10.0.0.0/104", "10.1.2.3"))", "false", "true"},
                            {R"(ipmask("255.0.0.0", "::ffff:10.1.2.3"))", "null", R"("10.0.0.0")"},
                            {R"(printf("%'d", 1234))", "null", R"("1,234")"},
                            {R"(spath("<a>x</a>", "a"))", "null", R"("x")"}};
  for (const auto& [expression, before, after] : changes) {
    EXPECT_EQ(result_at(base::FeatureLevel::kShipperEvents, expression), before) << expression;
    EXPECT_EQ(result_at(base::FeatureLevel::kLevel9, expression), after) << expression;
  }
}

TEST(Level9Rules, KeepEveryMillisecondOfAnEpochTime) {
  for (const char* text : {R"(strftime(ms / 1000, "%s%9N"))", R"(strftime(ms * 0.001, "%s%9N"))",
                           R"(strftime(time_bucket(ms / 1000, "1ms"), "%s%9N"))",
                           R"(strftime(relative_time(ms / 1000, "+0s"), "%s%9N"))"}) {
    const ExpressionPtr expression = compiled(text);
    for (std::int64_t ms = 1'768'471'207'000; ms < 1'768'471'208'000; ++ms) {
      event::EventBatch batch(1);
      batch.set("ms", event::Column::ints({ms}));
      ASSERT_EQ(json(expression->evaluate(batch)->view(0)), fmt::format("\"{}000000\"", ms))
          << text;
    }
  }
}

}  // namespace
}  // namespace lynxdb::query
