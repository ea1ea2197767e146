// After any operations, an Lru holds what a table with a time of last use for each key would.
#include "platform/base/lru.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "platform/base/random.h"

namespace lynxdb::base {
namespace {

template <typename Cache>
void compare_with_times_of_use() {
  struct Noted {
    int value;
    std::size_t cost;
    int used_at;
  };
  std::map<std::string, Noted> model;
  const auto model_cost = [&] {
    std::size_t sum = 0;
    for (const auto& one : model) sum += one.second.cost;
    return sum;
  };
  const auto is_older = [](const auto& a, const auto& b) {
    return a.second.used_at < b.second.used_at;
  };
  Cache cache;
  Random random(1);
  for (int now = 0; now < 5000; ++now) {
    const std::string key =
        "a key that is too long to be inline " + std::to_string(random.below(12));
    const std::size_t cost = random.below(10);
    ASSERT_EQ(cache.contains(key), model.contains(key));
    ASSERT_EQ(cache.find(key) != cache.end(), model.contains(key));
    if (random.chance(50)) {
      ASSERT_EQ(cache.add(key, now, cost), now);
      model[key] = {now, cost, now};
    } else if (random.chance(60)) {
      const int* value = cache.use(key);
      ASSERT_EQ(value == nullptr ? -1 : *value, model.contains(key) ? model[key].value : -1);
      if (value != nullptr) model[key].used_at = now;
    } else if (random.chance(50)) {
      if (model.erase(key) > 0) cache.erase(cache.find(key));
    } else {
      cache.trim(6 * cost);
      while (model_cost() > 6 * cost)
        model.erase(std::min_element(model.begin(), model.end(), is_older));
    }
    ASSERT_EQ(cache.size(), model.size());
    ASSERT_EQ(cache.cost(), model_cost());
    int later = now + 1;
    for (const auto& entry : cache) {
      ASSERT_TRUE(model.contains(entry.key));
      ASSERT_LT(model[entry.key].used_at, later);
      later = model[entry.key].used_at;
    }
  }
}

TEST(LruCache, KeepsTheOrderOfUseWithATree) { compare_with_times_of_use<Lru<std::string, int>>(); }

TEST(LruCache, KeepsTheOrderOfUseWithAHashTable) {
  compare_with_times_of_use<Lru<std::string, int, std::hash<std::string>>>();
}

}  // namespace
}  // namespace lynxdb::base
