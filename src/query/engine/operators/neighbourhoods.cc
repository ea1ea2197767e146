#include "query/engine/operators/neighbourhoods.h"

#include <algorithm>
#include <iterator>

#include "query/engine/rows/row_spool.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// One more than is shown, which tells whether two chunks touch.
void keep_nearest(std::vector<std::int64_t>& heap, std::uint64_t shown, std::int64_t distance) {
  if (heap.size() > shown) {
    if (distance >= heap.front()) return;
    std::ranges::pop_heap(heap);
    heap.pop_back();
  }
  heap.push_back(distance);
  std::ranges::push_heap(heap);
}

}  // namespace

std::int64_t shifted_time(std::int64_t ns, std::int64_t by_ns) {
  return static_cast<std::int64_t>(
      std::clamp<__int128>(__int128{ns} + by_ns, INT64_MIN, INT64_MAX));
}

template <typename Visit>
void Neighbourhoods::for_each_event(const event::EventBatch& batch, Visit visit) const {
  const auto keys = resolve_fields(batch, command_.by);
  const event::ColumnPtr times = resolve_field(batch, event::kTime);
  std::string origin;
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    row_key(keys, row, origin);
    visit(row, origin, times->view(row).as_int());
  }
}

void Neighbourhoods::add_matches(const event::EventBatch& batch) {
  for_each_event(batch, [&](std::uint32_t, const std::string& origin, std::int64_t ns) {
    origins_[origin][ns].stretch = {shifted_time(ns, -command_.within_ns),
                                    shifted_time(shifted_time(ns, 1), command_.within_ns)};
  });
}

void Neighbourhoods::add_events(const event::EventBatch& batch) {
  for_each_event(batch, [&](std::uint32_t, const std::string& origin, std::int64_t ns) {
    const auto found = origins_.find(origin);
    if (found == origins_.end()) return;
    auto match = found->second.lower_bound(ns);
    if (match != found->second.end() && match->first == ns) return;
    if (match != found->second.end() && ns >= match->second.stretch.from_ns)
      keep_nearest(match->second.before, command_.before, match->first - ns);
    if (match != found->second.begin() && ns < (--match)->second.stretch.to_ns)
      keep_nearest(match->second.after, command_.after, ns - match->first);
  });
}

void Neighbourhoods::narrow() {
  const auto farthest = [](const std::vector<std::int64_t>& heap) {
    return heap.empty() ? 0 : heap.front();
  };
  for (auto& [origin, matches] : origins_)
    for (auto& [ns, around] : matches)
      around = {{ns - farthest(around.before), shifted_time(ns + farthest(around.after), 1)}};
}

std::vector<Stretch> Neighbourhoods::stretches(std::size_t count) const {
  std::vector<Stretch> all;
  for (const auto& [origin, matches] : origins_)
    for (const auto& [ns, around] : matches) all.push_back(around.stretch);
  std::ranges::sort(all, std::greater<>(), &Stretch::to_ns);
  const auto gap_behind = [&](std::size_t i) {
    return __int128{all[i].from_ns} - all[i + 1].to_ns;
  };
  while (all.size() > 1) {
    std::size_t least = 0;
    for (std::size_t i = 1; i + 1 < all.size(); ++i)
      if (gap_behind(i) < gap_behind(least)) least = i;
    if (all.size() <= count && gap_behind(least) > 0) break;
    all[least].from_ns = std::min(all[least].from_ns, all[least + 1].from_ns);
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(least) + 1);
  }
  return all;
}

Result<event::EventBatch> Neighbourhoods::apply(event::EventBatch batch) const {
  std::vector<std::uint32_t> kept;
  for_each_event(batch, [&](std::uint32_t row, const std::string& origin, std::int64_t ns) {
    const auto found = origins_.find(origin);
    if (found == origins_.end()) return;
    const auto match = found->second.lower_bound(ns);
    if ((match != found->second.end() && ns >= match->second.stretch.from_ns) ||
        (match != found->second.begin() && ns < std::prev(match)->second.stretch.to_ns))
      kept.push_back(row);
  });
  return batch.take(kept);
}

}  // namespace lynxdb::query
