#include "query/groups/keys/explode_lists.h"

#include <algorithm>
#include <utility>

#include "query/execution/event_names.h"
#include "query/execution/expression_memory.h"
#include "query/groups/keys/group_table_interner.h"
#include "query/groups/keys/view_keys.h"

namespace lynxdb::query {
namespace {

// What a key takes in one row, and then in the table of groups.
constexpr double kExplodedKeyBytes = 64;

// The values of one key: at least one for each event.
struct KeyElements {
  std::uint32_t first(std::uint32_t row) const { return offsets.empty() ? row : offsets[row]; }
  std::uint32_t count(std::uint32_t row) const { return first(row + 1) - first(row); }

  ColumnPtr values;
  std::vector<std::uint32_t> offsets{};  // Empty if the key holds no list.
};

KeyElements elements_of_mixed(const event::Column& column, bool keeps_repeats) {
  std::vector<std::uint32_t> offsets{0};
  std::uint32_t size = 0;
  event::ColumnBuilder values;
  const auto add = [&](ValueView value) {
    values.append(value);
    ++size;
  };
  for (std::size_t row = 0; row < column.size(); ++row) {
    const ValueView value = column.view(row);
    if (value.type() == event::Type::kList) {
      KeyInterner seen;
      for (std::size_t i = 0; i < value.list_size(); ++i) {
        const std::uint32_t next_code = seen.size();
        if (keeps_repeats || seen.intern(value.list_at(i)) == next_code) add(value.list_at(i));
      }
    }
    if (size == offsets.back()) add(value.type() == event::Type::kList ? ValueView() : value);
    offsets.push_back(size);
  }
  return {values.finish(), std::move(offsets)};
}

// Numbers the elements of all rows at once, and keeps their dictionary.
KeyElements elements_of_lists(const event::Column& column, bool keeps_repeats) {
  const std::span<const std::uint32_t> lists = column.offsets();
  const std::uint32_t first = lists.front();
  std::vector<std::uint32_t> codes(lists.back() - first);
  KeyInterner interner;
  interner.encode(*column.elements(), first, codes.size(), codes.data());
  std::vector<std::uint32_t> last_rows(interner.size(), event::kNoRow);  // Of each code.
  std::vector<std::uint32_t> picks(codes.size() + column.size());
  std::vector<std::uint32_t> offsets(column.size() + 1);
  std::uint32_t size = 0;
  for (std::uint32_t row = 0; row < column.size(); ++row) {
    picks[size] = event::kNoRow;
    for (std::uint32_t at = lists[row]; at < lists[row + 1]; ++at) {
      picks[size] = at;
      size += std::exchange(last_rows[codes[at - first]], row) != row || keeps_repeats ? 1 : 0;
    }
    offsets[row + 1] = size = std::max(size, offsets[row] + 1);
  }
  picks.resize(size);
  return {codes.empty() ? event::Column::nulls(size) : event::take(column.elements(), picks),
          std::move(offsets)};
}

KeyElements elements_of_key(const ColumnPtr& key, bool keeps_repeats) {
  if (!event::holds_lists(key)) return {key};
  return key->kind() == event::Kind::kList ? elements_of_lists(*key, keeps_repeats)
                                           : elements_of_mixed(*key, keeps_repeats);
}

// Sizes are doubles, because their products can exceed any integer.
double carried_bytes(std::span<const ColumnPtr> carried, std::size_t row) {
  std::size_t bytes = 0;
  for (const ColumnPtr& column : carried)
    if (column != nullptr) bytes += made_bytes(column->view(row));
  return static_cast<double>(bytes);
}

double mean_element_bytes(const KeyElements& key, std::uint32_t row) {
  std::size_t bytes = 0;
  for (std::uint32_t at = key.first(row); at < key.first(row + 1); ++at)
    bytes += made_bytes(key.values->view(at));
  return static_cast<double>(bytes) / key.count(row);
}

// Depends on the event alone, so that every node and every rebuild decides alike.
bool exceeds_view_limits(std::span<const KeyElements> keys, std::span<const ColumnPtr> carried,
                         std::uint32_t row, double combinations) {
  double bytes = carried_bytes(carried, row);
  std::size_t lists = 0;
  for (const KeyElements& key : keys) {
    bytes += mean_element_bytes(key, row);
    lists += key.count(row) > 1 ? 1 : 0;
  }
  return (lists > 1 && combinations > kViewCombinationsMax) ||
         combinations * bytes > kViewEventBytesMax;
}

struct Combinations {
  std::vector<std::uint32_t> counts;  // Of each event.
  std::vector<std::uint32_t> overflowed{};
  double rows = 0;
  double bytes = 0;
};

Combinations count_combinations(std::span<const KeyElements> keys, std::size_t events,
                                const ExplodeOptions& options) {
  Combinations all{.counts = std::vector<std::uint32_t>(events, 1),
                   .rows = static_cast<double>(events)};
  for (std::uint32_t row = 0; row < events; ++row) {
    double count = 1;
    for (const KeyElements& key : keys) count *= key.count(row);
    if (count == 1) continue;
    if (options.overflows && exceeds_view_limits(keys, options.carried, row, count)) {
      all.overflowed.push_back(row);
      continue;
    }
    double bytes = carried_bytes(options.carried, row);
    for (const KeyElements& key : keys) {
      // Other kinds of column share their texts.
      const bool is_copied = key.values->kind() == event::Kind::kMixed;
      bytes += kExplodedKeyBytes + (is_copied ? mean_element_bytes(key, row) : 0);
    }
    all.counts[row] = static_cast<std::uint32_t>(std::min<double>(count, event::kNoRow));
    all.rows += count - 1;
    all.bytes += count * bytes;
  }
  return all;
}

// Leaves each of the `overflowed` events with one value: kOverflowKey, or else its first.
KeyElements with_overflow(const KeyElements& key, const Combinations& all, bool is_replaced) {
  event::ColumnBuilder values;
  std::vector<std::uint32_t> offsets{0};
  for (std::uint32_t row = 0; row < all.counts.size(); ++row) {
    const bool overflows = std::ranges::binary_search(all.overflowed, row);
    const std::uint32_t count = overflows ? 1 : key.count(row);
    for (std::uint32_t i = 0; i < count; ++i)
      values.append(overflows && is_replaced ? ValueView::string(kOverflowKey)
                                             : key.values->view(key.first(row) + i));
    offsets.push_back(offsets.back() + count);
  }
  return {values.finish(), std::move(offsets)};
}

// Later keys vary faster. `runs` has each event's combinations of this key and the later ones, and
// is left with those of the later ones.
ColumnPtr exploded_column(const KeyElements& key, std::span<const std::uint32_t> rows,
                          std::span<std::uint32_t> runs) {
  // Then no other key has several values in any event.
  if (key.values->size() == rows.size()) return key.values;
  if (key.values->size() == runs.size()) return event::take(key.values, rows);
  std::vector<std::uint32_t> picks;
  picks.reserve(rows.size());
  for (std::uint32_t row = 0; row < runs.size(); ++row) {
    runs[row] /= key.count(row);
    while (picks.size() < rows.size() && rows[picks.size()] == row)
      for (std::uint32_t at = key.first(row); at < key.first(row + 1); ++at)
        picks.insert(picks.end(), runs[row], at);
  }
  return event::take(key.values, picks);
}

std::vector<bool> repeats_of(const KeyElements& last_key, std::span<const std::uint32_t> rows) {
  std::vector<bool> repeats(last_key.offsets.empty() ? 0 : rows.size(), true);
  for (std::size_t i = 0; i < repeats.size(); i += last_key.count(rows[i])) repeats[i] = false;
  return repeats;
}

}  // namespace

bool may_explode(std::span<const ColumnPtr> keys) {
  return std::ranges::any_of(keys, event::holds_lists);
}

ExplodedKeys explode_lists(std::vector<ColumnPtr> keys, const ExplodeOptions& options) {
  ExplodedKeys result;
  result.exploded = may_explode(keys);
  result.columns = std::move(keys);
  if (!result.exploded) return result;

  std::vector<KeyElements> elements;
  elements.reserve(result.columns.size());
  for (const ColumnPtr& key : result.columns)
    elements.push_back(elements_of_key(key, options.keeps_repeats));
  Combinations all = count_combinations(elements, result.columns.front()->size(), options);
  constexpr std::size_t kImpossibleBytes = std::size_t{1} << 62U;
  const bool is_addressable = all.rows < event::kNoRow;
  if (!take_expression_memory(is_addressable ? static_cast<std::size_t>(all.bytes)
                                             : kImpossibleBytes) ||
      !is_addressable) {
    std::ranges::fill(result.columns, event::Column::nulls(0));
    return result;
  }

  result.rows.resize(static_cast<std::size_t>(all.rows));
  auto next = result.rows.begin();
  for (std::uint32_t row = 0; row < all.counts.size(); ++row)
    next = std::fill_n(next, all.counts[row], row);
  for (std::size_t k = 0; k < elements.size(); ++k) {
    if (!all.overflowed.empty()) elements[k] = with_overflow(elements[k], all, k > 0);
    result.columns[k] = exploded_column(elements[k], result.rows, all.counts);
  }
  result.repeats = repeats_of(elements.back(), result.rows);
  return result;
}

std::size_t explodable_end(std::span<const ColumnPtr> keys, std::span<const ColumnPtr> carried,
                           std::size_t begin, std::size_t bytes) {
  auto left = static_cast<double>(bytes);
  for (std::size_t row = begin; row < keys.front()->size(); ++row) {
    double count = 1;
    double each = kExplodedKeyBytes * static_cast<double>(keys.size());
    for (const ColumnPtr& key : keys) {
      if (key->kind() == event::Kind::kList) {
        count *= std::max(key->offsets()[row + 1] - key->offsets()[row], 1U);
      } else if (key->kind() == event::Kind::kMixed) {
        const ValueView value = key->view(row);
        const bool is_list = value.type() == event::Type::kList;
        const double size = std::max(is_list ? static_cast<double>(value.list_size()) : 1, 1.0);
        count *= size;
        each += static_cast<double>(made_bytes(value)) / size;
      }
    }
    if (count > 1) left -= count * (each + carried_bytes(carried, row));
    if (left < 0) return std::max(row, begin + 1);
  }
  return keys.front()->size();
}

}  // namespace lynxdb::query
