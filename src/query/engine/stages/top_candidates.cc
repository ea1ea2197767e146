#include "query/engine/stages/top_candidates.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <numeric>
#include <span>
#include <vector>

#include "query/execution/interrupted.h"
#include "query/groups/keys/byte_codec.h"
#include "query/groups/keys/sortable.h"

namespace lynxdb::query {
namespace {

// Counts that have a value, side by side where all keys before the value agree.
struct Runs {
  std::vector<std::uint32_t> counts;
  std::vector<std::uint32_t> borders;
};

Runs runs_of(const GroupTable& table) {
  const std::size_t value_key = table.keys() - 1;
  std::vector<std::uint32_t> run_of(table.size());
  for (std::uint32_t i = 0; i < run_of.size(); ++i) run_of[i] = table.code(0, i);
  std::size_t runs = table.interner(0).size();
  for (std::size_t k = 1; k < value_key; ++k) {
    boost::unordered_flat_map<std::uint64_t, std::uint32_t> known;
    for (std::uint32_t i = 0; i < run_of.size(); ++i) {
      const std::uint64_t pair = std::uint64_t{run_of[i]} << 32U | table.code(k, i);
      run_of[i] = known.try_emplace(pair, static_cast<std::uint32_t>(known.size())).first->second;
    }
    runs = known.size();
  }
  const auto has_value = [&](std::uint32_t i) {
    return !table.interner(value_key).is_null(table.code(value_key, i));
  };
  Runs result{{}, std::vector<std::uint32_t>(runs + 1)};
  for (std::uint32_t i = 0; i < run_of.size(); ++i)
    result.borders[run_of[i] + 1] += has_value(i) ? 1 : 0;
  std::partial_sum(result.borders.begin(), result.borders.end(), result.borders.begin());
  result.counts.resize(result.borders.back());
  std::vector<std::uint32_t> next = result.borders;
  for (std::uint32_t i = 0; i < run_of.size(); ++i)
    if (has_value(i)) result.counts[next[run_of[i]]++] = i;
  return result;
}

// As GroupTable::sorted orders them.
bool has_smaller_value(const GroupTable& table, std::uint32_t a, std::uint32_t b) {
  const std::size_t key = table.keys() - 1;
  std::string of_a;
  std::string of_b;
  const int order =
      compare(Sortable(table.value(key, a, of_a)), Sortable(table.value(key, b, of_b)));
  return order != 0 ? order < 0 : table.text(key, a) < table.text(key, b);
}

// A group prints the lowest type that its key has in any count.
bool has_lower_type(const GroupTable& table, std::uint32_t count, std::span<event::Type> lowest) {
  std::string scratch;
  bool is_lower = false;
  for (std::size_t k = 0; k < lowest.size(); ++k) {
    const event::Type type = table.value(k, count, scratch).type();
    is_lower = is_lower || type < lowest[k];
    lowest[k] = std::min(lowest[k], type);
  }
  return is_lower;
}

}  // namespace

std::optional<std::string> top_candidates(const GroupSet& counts, std::size_t limit, bool rare,
                                          bool only_if_few) {
  const GroupTable& table = counts.table();
  Runs runs = runs_of(table);
  if (only_if_few && table.size() / 4 / limit < runs.borders.size() - 1) return std::nullopt;
  Hints unused;
  const event::ColumnPtr all = counts.states(0).finish(unused);
  const event::ColumnPtr repeated = counts.states(1).finish(unused);
  const std::span<const std::int64_t> values = all->int_values();
  const std::span<const std::int64_t> repeats = repeated->int_values();
  const auto is_better = [&](std::uint32_t a, std::uint32_t b) {
    return values[a] != values[b] ? (values[a] < values[b]) == rare
                                  : has_smaller_value(table, a, b);
  };
  std::string entries;
  const auto keep = [&](std::uint32_t count, std::int64_t events_of_others) {
    table.encode_key(count, entries);
    put_varint(static_cast<std::uint64_t>(values[count]), entries);
    put_varint(static_cast<std::uint64_t>(repeats[count] - events_of_others), entries);
  };
  std::vector<event::Type> lowest(table.keys() - 1);
  for (std::size_t r = 0; r + 1 < runs.borders.size() && !interrupted(); ++r) {
    const auto run =
        std::span(runs.counts).subspan(runs.borders[r], runs.borders[r + 1] - runs.borders[r]);
    if (run.empty()) continue;
    const std::size_t best = std::min(limit, run.size());
    if (best < run.size())
      std::ranges::partial_sort(run, run.begin() + static_cast<std::ptrdiff_t>(best), is_better);
    std::ranges::fill(lowest, event::Type::kList);
    has_lower_type(table, run.front(), lowest);
    std::int64_t left_out = 0;
    for (std::size_t i = 1; i < run.size(); ++i) {
      if (has_lower_type(table, run[i], lowest) || i < best)
        keep(run[i], 0);
      else
        left_out += values[run[i]] - repeats[run[i]];
    }
    keep(run.front(), left_out);
  }
  return entries;
}

}  // namespace lynxdb::query
