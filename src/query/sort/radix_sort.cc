#include "query/sort/radix_sort.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

namespace lynxdb::query {

// By the lowest byte first, and only by those in which words differ.
Result<> radix_sort(std::span<WordOfRow> rows, std::vector<WordOfRow>& scratch,
                    const Cancellation& cancellation) {
  constexpr std::size_t kComparedMax = 256;
  constexpr std::size_t kLookedAfterMin = 1U << 14U;
  if (std::ranges::is_sorted(rows, {}, &WordOfRow::word)) return {};
  if (rows.size() <= kComparedMax) {
    std::ranges::sort(rows, {},
                      [](const WordOfRow& each) { return std::pair(each.word, each.row); });
    return {};
  }
  std::uint64_t differing = 0;
  for (const WordOfRow& each : rows) differing |= each.word ^ rows[0].word;
  if (scratch.size() < rows.size()) scratch.resize(rows.size());
  std::span<WordOfRow> from = rows;
  std::span<WordOfRow> to = std::span(scratch).first(rows.size());
  for (unsigned shift = 0; shift < 64; shift += 8) {
    if ((differing >> shift & 0xffU) == 0) continue;
    if (rows.size() >= kLookedAfterMin) TRY(cancellation.check());
    std::array<std::uint32_t, 256> next{};
    for (const WordOfRow& each : from) ++next[each.word >> shift & 0xffU];
    std::exclusive_scan(next.begin(), next.end(), next.begin(), 0U);
    for (const WordOfRow& each : from) to[next[each.word >> shift & 0xffU]++] = each;
    std::swap(from, to);
  }
  if (from.data() != rows.data()) std::ranges::copy(from, rows.begin());
  return {};
}

}  // namespace lynxdb::query
