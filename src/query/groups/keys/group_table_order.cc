// The order in which groups are printed.
#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "query/execution/event_names.h"
#include "query/execution/execution.h"
#include "query/execution/interrupted.h"
#include "query/execution/interruptible_sort.h"
#include "query/groups/keys/group_table.h"
#include "query/sort/sort_keys.h"

namespace lynxdb::query {

namespace {

constexpr std::uint32_t kNoRank = 0xffffffffU;
constexpr std::size_t kRanksAhead = 8;

// Whether ranks decide alone: no two texts of the key share one.
bool ranks_decide(const GroupTable& table, std::size_t key, std::span<const std::uint32_t> ranks,
                  std::span<const std::uint32_t> groups) {
  std::vector<std::uint32_t> code_of_rank(groups.size(), kNoCode);
  return std::ranges::all_of(groups, [&](std::uint32_t group) {
    if (ranks[group] >= code_of_rank.size()) return false;
    const std::uint32_t code = table.code(key, group);
    const std::uint32_t before = std::exchange(code_of_rank[ranks[group]], code);
    return before == kNoCode || before == code;
  });
}

// Stable. Ranks are below the number of groups.
void count_sort(std::span<const std::uint32_t> ranks, std::vector<std::uint32_t>& groups) {
  std::vector<std::uint32_t> next(groups.size() + 1);
  for (const std::uint32_t group : groups) ++next[ranks[group] + 1];
  std::partial_sum(next.begin(), next.end(), next.begin());
  std::vector<std::uint32_t> placed(groups.size());
  for (const std::uint32_t group : groups) placed[next[ranks[group]]++] = group;
  groups = std::move(placed);
}

}  // namespace

// The place of each group's value among those of the groups named, equal for values that sort as
// equal; by group.
std::vector<std::uint32_t> GroupTable::ranks(std::size_t key, bool by_text,
                                             std::span<const std::uint32_t> groups) const {
  // Values are per code while one type was seen; else the same text may stand in two places.
  const bool per_code = by_text || std::popcount(keys_[key].types_seen &
                                                 ~(1U << static_cast<unsigned>(Type::kNull))) < 2;
  Type type = Type::kString;
  for (unsigned t = 0; !by_text && t < 32; ++t)
    if (t != static_cast<unsigned>(Type::kNull) && ((keys_[key].types_seen >> t) & 1U) != 0)
      type = static_cast<Type>(t);

  // What is sorted: codes, or the groups themselves.
  std::vector<std::uint32_t> rank_of(per_code ? keys_[key].interner.size() : size_, kNoRank);
  std::vector<std::uint32_t> owners;
  event::ColumnBuilder values;
  values.reserve(std::min(groups.size(), rank_of.size()));
  std::string scratch;
  for (const std::uint32_t group : groups) {
    if (interrupted()) break;
    const std::uint32_t owner = per_code ? code(key, group) : group;
    if (std::exchange(rank_of[owner], 0) != kNoRank) continue;
    const ValueView v =
        per_code ? keys_[key].interner.value(owner, type, scratch) : value(key, group, scratch);
    owners.push_back(owner);
    if (v.type() == Type::kString && v.as_string().data() != scratch.data())
      values.append_borrowed_string(v.as_string());
    else
      values.append(v);
  }
  const ColumnPtr column = values.finish();
  const SortKeys sort_keys(column);
  const Result<std::vector<std::uint32_t>> sorted = sort_keys.sorted_rows(current_cancellation());
  const auto order = sorted ? std::span(*sorted) : std::span<const std::uint32_t>();

  std::uint32_t rank = 0;
  const std::span<const std::string_view> texts = column->string_values();
  for (std::size_t i = 0; i < order.size(); ++i) {
    if (!texts.empty() && i + 2 * kRanksAhead < order.size()) {
      __builtin_prefetch(&texts[order[i + 2 * kRanksAhead]]);
      __builtin_prefetch(texts[order[i + kRanksAhead]].data());
    }
    if (i > 0 && SortKeys::compare(sort_keys, order[i - 1], sort_keys, order[i]) != 0) ++rank;
    rank_of[owners[order[i]]] = rank;
  }
  if (!per_code || keys_.size() == 1) return rank_of;
  std::vector<std::uint32_t> result(size_);
  for (const std::uint32_t group : groups) result[group] = rank_of[code(key, group)];
  return result;
}

std::vector<std::uint32_t> GroupTable::sorted(std::size_t keys_by_text) const {
  return sorted(row_numbers(size_), keys_by_text);
}

std::vector<std::uint32_t> GroupTable::sorted(std::vector<std::uint32_t> groups,
                                              std::size_t keys_by_text) const {
  std::vector<std::vector<std::uint32_t>> rank;
  for (std::size_t k = 0; k < keys_.size(); ++k) rank.push_back(ranks(k, k < keys_by_text, groups));
  bool by_ranks = true;
  for (std::size_t k = 0; k < keys_.size(); ++k)
    by_ranks = by_ranks && !interrupted_now() && ranks_decide(*this, k, rank[k], groups);
  if (by_ranks) {
    for (std::size_t k = keys_.size(); k-- > 0 && !interrupted_now();) count_sort(rank[k], groups);
    return groups;
  }
  const auto less = [&](std::uint32_t a, std::uint32_t b) {
    for (std::size_t k = 0; k < keys_.size(); ++k) {
      if (rank[k][a] != rank[k][b]) return rank[k][a] < rank[k][b];
      // Of equal value, but not of equal text: rows of one text must stay together.
      if (code(k, a) != code(k, b)) return text(k, a) < text(k, b);
    }
    return false;
  };
  (void)interruptible_sort(groups.begin(), groups.end(), current_cancellation(), less);
  return groups;
}

}  // namespace lynxdb::query
