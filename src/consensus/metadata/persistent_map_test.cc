// A PersistentMap is a std::map in all that it answers, and no change shows in copies made before.
#include "consensus/metadata/persistent_map.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

namespace lynxdb::metadata {
namespace {

using Map = PersistentMap<int, std::string>;
using PlainMap = std::map<int, std::string>;

void expect_same(const Map& map, const PlainMap& model) {
  ASSERT_EQ(map.size(), model.size());
  ASSERT_EQ(map.empty(), model.empty());
  auto expected = model.begin();
  for (const auto& [key, value] : map) {
    ASSERT_EQ(key, expected->first);
    ASSERT_EQ(value, expected->second);
    ++expected;
  }
}

// Keys grow, as ids do, or come in any order.
int next_key(bool grows, int step, std::mt19937& random) {
  return grows ? step : static_cast<int>(random() % 2000);
}

TEST(PersistentMap, IsWhatAStdMapIsAndCopiesStayAsTheyWere) {
  for (const bool grows : {true, false}) {
    std::mt19937 random(7);
    Map map;
    PlainMap model;
    std::vector<std::pair<Map, PlainMap>> copies;
    for (int step = 0; step < 6000; ++step) {
      const int key = next_key(grows, step, random);
      const auto victim = model.lower_bound(static_cast<int>(random() % 6000));
      switch (random() % 4) {
        case 0:
          if (victim != model.end()) {
            EXPECT_EQ(map.erase(victim->first), 1U);
            model.erase(victim);
          }
          break;
        case 1:
          if (std::string* const value = map.edit(key)) *value += "+";
          if (const auto found = model.find(key); found != model.end()) found->second += "+";
          break;
        default:
          map[key] = std::to_string(step);
          model[key] = std::to_string(step);
      }
      EXPECT_EQ(map.contains(key), model.contains(key));
      if (step % 500 == 0) copies.emplace_back(map, model);
    }
    expect_same(map, model);
    for (const auto& [copy, then] : copies) expect_same(copy, then);
    map.edit_all([](int /*key*/, std::string& value) { value = "all"; });
    for (auto& [key, value] : model) value = "all";
    expect_same(map, model);
    for (const auto& [copy, then] : copies) expect_same(copy, then);
  }
}

TEST(PersistentMap, FindsWhatIsThereAndNothingElse) {
  const Map map{{3, "c"}, {1, "a"}};
  EXPECT_EQ(map.begin()->first, 1);
  EXPECT_EQ(map.at(3), "c");
  for (const int key : {0, 2, 4}) EXPECT_EQ(map.find(key), map.end()) << key;
  EXPECT_EQ(Map().begin(), Map().end());
}

// Who had the entries for itself has them no more once there is a copy, on either side.
TEST(PersistentMap, NeitherTheOriginalNorTheCopyChangesTheOther) {
  Map original{{1, "a"}, {2, "b"}};
  Map copy = original;
  original[1] = "original";
  copy[2] = "copy";
  expect_same(original, {{1, "original"}, {2, "b"}});
  expect_same(copy, {{1, "a"}, {2, "copy"}});
  Map moved = std::move(copy);
  const Map again = moved;
  moved.erase(1);
  expect_same(moved, {{2, "copy"}});
  expect_same(again, {{1, "a"}, {2, "copy"}});
}

}  // namespace
}  // namespace lynxdb::metadata
