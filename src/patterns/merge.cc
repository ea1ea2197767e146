#include "patterns/merge.h"

#include <algorithm>
#include <tuple>

#include "patterns/merge_steps.h"

namespace lynxdb::patterns {
namespace {

// A pattern, and the templates that it stands for.
struct Cluster {
  Words words;
  std::uint64_t count = 0;
  std::vector<Template*> members;
};

using Clusters = std::vector<Cluster>;

// Makes one of those that have become equal.
Patterns unite(Clusters& clusters) {
  std::ranges::sort(clusters, {}, &Cluster::words);
  Clusters united;
  for (Cluster& cluster : clusters) {
    if (united.empty() || united.back().words != cluster.words) {
      united.push_back(std::move(cluster));
      continue;
    }
    united.back().count += cluster.count;
    std::ranges::copy(cluster.members, std::back_inserter(united.back().members));
  }
  clusters = std::move(united);
  Patterns patterns;
  for (Cluster& cluster : clusters) patterns.push_back(&cluster.words);
  return patterns;
}

// The one-word step is too slow for all patterns, so it takes the most frequent ones, again while
// that makes room.
Result<> merge_most_frequent(Clusters& clusters, Merging& merging) {
  constexpr std::size_t kPortion = 10'000;
  constexpr int kPortionsMax = 10;
  for (int portion = 0; portion < kPortionsMax; ++portion) {
    unite(clusters);
    std::ranges::sort(clusters, [](const Cluster& a, const Cluster& b) {
      return std::tie(b.count, a.words) < std::tie(a.count, b.words);
    });
    Clusters rest;
    for (; clusters.size() > kPortion; clusters.pop_back())
      rest.push_back(std::move(clusters.back()));
    while (merge_one_word(unite(clusters), merging)) TRY(merging.check());
    const bool is_last = rest.empty() || clusters.size() == kPortion;
    std::ranges::move(rest, std::back_inserter(clusters));
    if (is_last) break;
  }
  return {};
}

}  // namespace

Result<> merge(Templates& templates, std::size_t similar, const std::function<Result<>()>& check) {
  Merging merging{similar, check};
  Clusters clusters;
  for (auto& [text, each] : templates) clusters.push_back({words_of(text), each.count, {&each}});
  if (similar > 0) {
    TRY(merge_digits(unite(clusters), merging));
    TRY(merge_outlines(unite(clusters), merging));
    TRY(merge_most_frequent(clusters, merging));
  }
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
