// Conditions on levels become lists that every node understands, and all nodes of a cluster follow
// one rule. The answers are in tests/query/data_level_order.test.
#include <gtest/gtest.h>

#include "query/spl2/test_parsing.h"

namespace lynxdb::spl2 {
namespace {

TEST(LevelConditions, AreSpelledOutOnce) {
  const std::pair<const char*, const char*> cases[] = {
      {"_level>=warn", "search _level IN (warn, error, fatal)"},
      {"_level>fatal", "search NOT *"},
      {"_level=WARN", "search _level=WARN"},
      {"_level!=warning", "search _level NOT IN (warning, warn)"},
      {"where \"debug\">=_level", R"(where _level IN ("trace", "debug"))"},
      {"where _level NOT BETWEEN info AND warn", R"(where _level NOT IN ("info", "warn"))"},
  };
  for (const auto& [query, list] : cases) {
    EXPECT_EQ(canonical(query), list);
    EXPECT_EQ(canonical(list), list);
  }
}

TEST(LevelConditions, WhatANodeAsksIsTakenAsItStands) {
  for (const char* text : {"search _level>=warn | search earliest=-1h", "search _time>12:30",
                           R"(where _level = "WARN")"})
    EXPECT_EQ(to_text(std::get<Query>(parse(text, {.is_from_node = true}))), text);
}

TEST(LevelConditions, MaxFollowsTheScaleOnOtherNodesToo) {
  const Query query = std::get<Query>(parse("stats max(_level)", {.is_from_node = true}));
  EXPECT_TRUE(std::get<StatsCommand>(query.main->commands[0].node).aggregates[0].of_levels);
}

}  // namespace
}  // namespace lynxdb::spl2
