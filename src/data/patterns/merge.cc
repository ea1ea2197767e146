#include "data/patterns/merge.h"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "data/patterns/merge_steps.h"

namespace lynxdb::patterns {
namespace {

// A pattern, and the templates that it stands for.
struct Cluster {
  Words words;
  std::uint64_t count = 0;
  std::vector<Template*> members;
};

using Clusters = std::vector<Cluster>;

// Sorts by words, and makes one of those that have become equal. `sorted` are added.
Patterns unite(Clusters& clusters, Clusters sorted = {}) {
  // They are nearly in order, which a merge sort finds with fewer of these long comparisons.
  std::ranges::stable_sort(clusters, {}, &Cluster::words);
  Clusters united;
  united.reserve(clusters.size() + sorted.size());
  const auto add = [&](Cluster& cluster) {
    if (united.empty() || united.back().words != cluster.words)
      return united.push_back(std::move(cluster));
    united.back().count += cluster.count;
    std::ranges::copy(cluster.members, std::back_inserter(united.back().members));
  };
  auto next = sorted.begin();
  for (Cluster& cluster : clusters) {
    for (; next != sorted.end() && next->words < cluster.words; ++next) add(*next);
    add(cluster);
  }
  std::for_each(next, sorted.end(), add);
  clusters = std::move(united);
  Patterns patterns;
  for (Cluster& cluster : clusters) patterns.push_back(&cluster.words);
  return patterns;
}

// Leaves the `count` most frequent ones, of equally frequent ones the first, and gives the others.
// Both keep their order.
Clusters split_off_rare(Clusters& clusters, std::size_t count) {
  if (clusters.size() <= count) return {};
  std::vector<std::size_t> order(clusters.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::nth_element(order, order.begin() + static_cast<std::ptrdiff_t>(count),
                           [&](std::size_t a, std::size_t b) {
                             return std::tie(clusters[b].count, a) < std::tie(clusters[a].count, b);
                           });
  std::vector<bool> is_frequent(clusters.size());
  for (const std::size_t i : std::span(order).first(count)) is_frequent[i] = true;
  Clusters frequent;
  Clusters rare;
  for (std::size_t i = 0; i < clusters.size(); ++i)
    (is_frequent[i] ? frequent : rare).push_back(std::move(clusters[i]));
  clusters = std::move(frequent);
  return rare;
}

// The one-word step is too slow for all patterns, so it takes the most frequent ones, again while
// that makes room.
Result<> merge_most_frequent(Clusters& clusters, Merging& merging) {
  constexpr std::size_t kPortion = 10'000;
  constexpr int kPortionsMax = 10;
  unite(clusters);
  for (int portion = 0; portion < kPortionsMax; ++portion) {
    Clusters rest = split_off_rare(clusters, kPortion);
    while (merge_one_word(unite(clusters), merging)) TRY(merging.check());
    const bool is_last = rest.empty() || clusters.size() == kPortion;
    unite(clusters, std::move(rest));
    if (is_last) break;
  }
  return {};
}

}  // namespace

Result<> merge(Templates& templates, std::size_t similar, const std::function<Result<>()>& check) {
  if (similar == 0) {
    for (auto& [text, each] : templates) each.pattern = text;
    return {};
  }
  Merging merging{similar, check};
  Clusters clusters;
  for (auto& [text, each] : templates) clusters.push_back({words_of(text), each.count, {&each}});
  TRY(merge_digits(unite(clusters), merging));
  TRY(merge_outlines(unite(clusters), merging));
  TRY(merge_most_frequent(clusters, merging));
  for (const Cluster& cluster : clusters) {
    std::string pattern;
    for (const std::string_view word : cluster.words) pattern += word;
    for (Template* member : cluster.members) member->pattern = pattern;
  }
  return {};
}

std::size_t merge_bytes(std::string_view text) {
  return 400 + 3 * text.size() + 24 * words_of(text).size();
}

}  // namespace lynxdb::patterns
