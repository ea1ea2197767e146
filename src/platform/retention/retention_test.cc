// Rules match and merge exactly, and no sequence of changes shortens retention early.
#include <gtest/gtest.h>

#include <random>

#include "platform/retention/history.h"
#include "platform/retention/lowerings.h"
#include "platform/retention/period.h"

namespace lynxdb::retention {
namespace {

using namespace std::chrono_literals;
using std::chrono::seconds;

// One character longer than any key, so that every pattern has a name of its own.
std::vector<std::string> probe_names() {
  std::vector<std::string> names{"a", "b", "_", "z"};
  for (std::size_t i = 0; names[i].size() < 4; ++i)
    for (const char next : {'a', '-', 'z'}) names.push_back(names[i] + next);
  return names;
}

std::string random_key(std::mt19937& random) {
  std::string key;
  for (auto left = random() % 4; left > 0; --left)
    key += key.empty() ? "ab_"[random() % 3] : "a-"[random() % 2];
  return key.empty() || random() % 2 == 0 ? key + "*" : key;
}

Rules random_rules(std::mt19937& random) {
  Rules rules{.all = seconds(random() % 9)};
  for (auto left = random() % 9; left > 0; --left)
    rules.by_index[random_key(random)] = seconds(random() % 9);
  return rules;
}

seconds comparable(seconds period) { return period == 0s ? seconds::max() : period; }

seconds slow_lookup(const Rules& rules, std::string name) {
  if (rules.by_index.contains(name)) return comparable(rules.by_index.at(name));
  const bool is_internal = name[0] == '_';
  for (; !name.empty(); name.pop_back())
    if (rules.by_index.contains(name + "*")) return comparable(rules.by_index.at(name + "*"));
  return comparable(!is_internal && rules.by_index.contains("*") ? rules.by_index.at("*")
                                                                 : rules.all);
}

Rules parsed(std::string_view text) { return parse_rules(text).value(); }
Wanted alone(std::string_view text) { return {.nodes = {{"", parsed(text)}}}; }

TEST(Period, HasMonthsAndYears) {
  EXPECT_EQ(parse_period("6mon").value(), 186 * 24h);
  EXPECT_EQ(parse_period(" 1 year 2months 3d").value(), (365 + 62 + 3) * 24h);
  EXPECT_EQ(parse_period("6m").value(), 6min);
  EXPECT_EQ(parse_period("0").value(), 0s);
  for (const char* wrong : {"", "6", "6M", "-1y", "1.5y", "1mon1y", "300y", "4000000000y", "y"})
    EXPECT_FALSE(parse_period(wrong).has_value()) << wrong;
}

TEST(Period, WarnsOnlyOfMinutesThatLookLikeMonths) {
  for (const char* text : {"6m", "12 m", "1y6m"}) EXPECT_NE(period_warning(text), "") << text;
  for (const char* text : {"6min", "6mon", "1h30m", "5m30s", "6ms", "0m"})
    EXPECT_EQ(period_warning(text), "") << text;
}

TEST(Rules, MatchAndMergeLikeASlowLookup) {
  std::mt19937 random(1);
  const auto names = probe_names();
  for (int round = 0; round < 60; ++round) {
    const Rules a = random_rules(random);
    const Rules b = random_rules(random);
    const std::string key = random_key(random);
    SCOPED_TRACE(rules_text(a) + " / " + rules_text(b) + " / " + key);
    const Rules merged = longest(a, b);
    const Rules replaced = replace_matching(a, key, b);
    for (const std::string& name : names) {
      ASSERT_EQ(comparable(a.period_of(name)), slow_lookup(a, name)) << name;
      ASSERT_EQ(slow_lookup(merged, name), std::max(slow_lookup(a, name), slow_lookup(b, name)));
      ASSERT_EQ(slow_lookup(replaced, name), slow_lookup(matches(key, name) ? b : a, name));
      if (slow_lookup(a, name) < slow_lookup(b, name)) ASSERT_FALSE(covers(a, b));
    }
    EXPECT_TRUE(covers(merged, a) && covers(merged, b));
    EXPECT_EQ(parsed(rules_text(a)), a);
  }
}

TEST(History, EnforcesEveryRuleOfTheLastGracePeriod) {
  constexpr std::size_t kGrace = 12;  // More changes than there are holds.
  std::mt19937 random(2);
  const auto names = probe_names();
  std::vector<Rules> past;
  History history;
  Wanted wanted;
  for (std::int64_t now = 0; now < 60; ++now) {
    wanted.nodes["a"] = past.emplace_back(random_rules(random));
    history = advance(history, wanted, now, std::chrono::nanoseconds(kGrace));
    ASSERT_EQ(decode_history(encode_history(history)).value(), history);
    const Rules enforced = policy_of(history, wanted).enforced;
    if (past.size() > kGrace + 1) past.erase(past.begin());
    for (const Rules& rules : past)
      for (const std::string& name : names)
        ASSERT_GE(slow_lookup(enforced, name), slow_lookup(rules, name));
  }
  history = advance(history, wanted, 59 + kGrace, 1h);
  EXPECT_TRUE(covers(past.back(), policy_of(history, wanted).enforced));
}

TEST(History, ProtectsAgainstAChangeBeforeItIsRecorded) {
  const History history = advance({}, alone("30d"), 0, 0s);
  EXPECT_EQ(policy_of(history, alone("6m, size 1kb")).enforced, parsed("30d"));
  EXPECT_EQ(advance(advance(history, alone("6m"), 1, 24h), alone("30d"), 2, 24h), history);
}

TEST(History, SkipsTheGracePeriodOfMatchingIndexesOnly) {
  const Wanted wanted = alone("1d, size 1tb, size of web-* 1gb");
  const History history = advance({.latest = parsed("30d")}, wanted, 0, 24h);
  EXPECT_EQ(policy_of(skip_grace(history, "web-1"), wanted).enforced,
            parsed("30d, of web-1 1d, size of web-1 1gb"));
  EXPECT_EQ(policy_of(skip_grace(history, ""), wanted).enforced, wanted.nodes.at(""));
}

TEST(History, UsesTheLongestOfAllNodesUnlessADefinitionOverridesIt) {
  const Wanted wanted{.nodes = {{"a", parsed("1d, of x 9d, of y 9d")}, {"b", parsed("2d")}},
                      .definitions = parsed("0, of y 1h")};
  EXPECT_EQ(policy_of(advance({}, wanted, 0, 0s), wanted).enforced, parsed("2d, of x 9d, of y 1h"));
}

TEST(Lowerings, NameTheHighestEarlierLimitAndItsEnd) {
  History history = advance({}, alone("7d, of web 90d, of db 30d"), 0, 0s);
  std::int64_t now_ns = 0;
  for (const std::string web : {"9d", "6m", "9d"})
    history = advance(history, alone("7d, of db 30d, of web " + web), ++now_ns, 100ns);
  history = advance(history, alone("7d, of web 9d"), 50, 100ns);
  const std::vector<Lowering> all = lowerings_of(history);
  std::vector<std::string> texts;
  for (const Lowering& each : all)
    texts.push_back(each.pattern + " " + each.earlier + " " + each.current + " " +
                    std::to_string(each.at_ns));
  EXPECT_EQ(texts, (std::vector<std::string>{"db 30d 7d 150", "web 90d 9d 101"}));
  EXPECT_EQ(lowering_for(all, "web", false), &all.back());
  EXPECT_EQ(lowering_for(all, "web", true), nullptr);
}

TEST(History, StartsAGracePeriodWhenAPauseEnds) {
  Wanted wanted = alone("1d");
  History history = advance({}, wanted, 0, 0s);
  wanted.is_paused = true;
  EXPECT_EQ(policy_of(history, wanted).enforced, Rules{});
  history = advance(advance(history, wanted, 1, 5ns), alone("1d"), 100, 5ns);
  EXPECT_EQ(history.holds, (std::vector<Hold>{{Rules{}, 105}}));
}

}  // namespace
}  // namespace lynxdb::retention
