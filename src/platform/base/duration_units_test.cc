// Each syntax knows exactly its released names, and they are as long as std::chrono says.
#include "platform/base/duration_units.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <sstream>
#include <string>

namespace lynxdb::base {
namespace {

TEST(DurationUnits, AreThoseThatEachSyntaxHasAlwaysHad) {
  using std::chrono::days;
  const auto fixed = [](std::chrono::nanoseconds ns) { return DurationUnit{ns.count(), 0}; };
  const std::map<std::string, DurationUnit> meanings = {
      {"ns", fixed(std::chrono::nanoseconds(1))},
      {"us \u00b5s \u03bcs", fixed(std::chrono::microseconds(1))},
      {"ms", fixed(std::chrono::milliseconds(1))},
      {"s sec secs second seconds", fixed(std::chrono::seconds(1))},
      {"m min mins minute minutes", fixed(std::chrono::minutes(1))},
      {"h H hr hrs hour hours", fixed(std::chrono::hours(1))},
      {"d day days", fixed(days(1))},
      {"w week weeks", fixed(std::chrono::weeks(1))},
      {"M mo mon month months", {0, 1}},
      {"q qtr quarter", {0, 3}},
      {"y yr yrs year years", {0, 12}},
      {"S D Y MS mons quarters x", {}}};
  const std::map<DurationSyntax, std::string> names_of = {
      {DurationSyntax::kPlain,
       "ns us ms s sec secs second seconds m min mins minute minutes h hr hrs hour hours d day "
       "days "
       "w week weeks"},
      {DurationSyntax::kPeriod, "mo mon month months y yr yrs year years"},
      {DurationSyntax::kSpan, "mon month months"},
      {DurationSyntax::kWrittenSpan, "mon month months q qtr quarter y yr year"},
      {DurationSyntax::kGo, "ns us \u00b5s \u03bcs ms s m h"},
      {DurationSyntax::kPrometheus, "ns us \u00b5s \u03bcs ms s m h d w y"},
      {DurationSyntax::kElastic, "ms s m h H d w M y"}};
  for (const auto& [syntax, known] : names_of) {
    EXPECT_EQ(duration_unit("", syntax), nullptr);
    for (const auto& [names, meaning] : meanings) {
      std::istringstream words(names);
      for (std::string name; words >> name;) {
        SCOPED_TRACE(name + " among " + known);
        const DurationUnit* unit = duration_unit(name, syntax);
        ASSERT_EQ(unit != nullptr, (" " + known + " ").find(" " + name + " ") != std::string::npos);
        if (unit == nullptr) continue;
        const bool is_fixed_year = name == "y" && syntax == DurationSyntax::kPrometheus;
        const DurationUnit expected = is_fixed_year ? fixed(days(365)) : meaning;
        EXPECT_EQ(unit->ns, expected.ns);
        EXPECT_EQ(unit->months, expected.months);
      }
    }
  }
}

}  // namespace
}  // namespace lynxdb::base
