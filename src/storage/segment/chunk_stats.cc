#include "storage/segment/chunk_stats.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <span>
#include <string>
#include <string_view>

#include "platform/base/byte_block.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/encoding/row_strings.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::Kind;
using event::Value;

template <typename T>
struct Bounds {
  T min;
  T max;
};

// Of the rows that are not null, of which there is at least one.
template <typename T, typename At>
Bounds<T> bounds(const Column& column, At at) {
  Bounds<T> found{std::numeric_limits<T>::max(), std::numeric_limits<T>::lowest()};
  column.null_bitmap().for_each_present(column.size(), [&](std::size_t row) {
    const T value = at(row);
    found = {std::min(found.min, value), std::max(found.max, value)};
  });
  return found;
}

Value lower_bound_of(std::string_view text) {
  if (text.size() <= ChunkStats::kWholeBoundBytesMax) return Value::string(std::string(text));
  return Value::string(std::string(text.substr(0, ChunkStats::kCutBoundBytes)));
}

// Of a long text, the first string of at most kCutBoundBytes that is above it; null when there is
// none.
Value upper_bound_of(std::string_view text) {
  if (text.size() <= ChunkStats::kWholeBoundBytesMax) return Value::string(std::string(text));
  std::string bound(text.substr(0, ChunkStats::kCutBoundBytes));
  while (!bound.empty() && static_cast<unsigned char>(bound.back()) == 0xff) bound.pop_back();
  if (bound.empty()) return {};
  bound.back() = static_cast<char>(bound.back() + 1);
  return Value::string(std::move(bound));
}

// Without a call: most strings differ early.
LYNXDB_INLINE bool sorts_before(std::string_view a, std::string_view b) {
  const std::size_t both = std::min(a.size(), b.size());
  const auto is_less_at = [&](std::size_t at) {
    return static_cast<unsigned char>(a[at]) < static_cast<unsigned char>(b[at]);
  };
  std::size_t at = 0;
  for (; at + base::kShortBlockBytes <= both; at += base::kShortBlockBytes) {
    if (const std::uint32_t different = base::short_different(&a[at], &b[at]); different != 0)
      return is_less_at(at + static_cast<std::size_t>(std::countr_zero(different)));
  }
  for (; at < both; ++at)
    if (a[at] != b[at]) return is_less_at(at);
  return a.size() < b.size();
}

// Cut behind the first byte that no bound has.
TextBounds text_bounds(const Column& column) {
  const RowStrings strings(column);
  const std::span<const std::string_view> texts = column.string_values();
  const auto text_at = [&](std::size_t row) {
    return strings.at(row).substr(0, ChunkStats::kWholeBoundBytesMax + 1);
  };
  std::size_t first = 0;
  while (column.null_bitmap().test(first)) ++first;
  TextBounds found{text_at(first), text_at(first)};
  for (std::size_t row = first; row < column.size(); ++row) {
    if (column.null_bitmap().test(row)) continue;
    prefetch_begin(texts, row, ChunkStats::kCutBoundBytes);
    const std::string_view text = text_at(row);
    if (sorts_before(text, found.min)) {
      found.min = text;
    } else if (sorts_before(found.max, text)) {
      found.max = text;
    }
  }
  return found;
}

void set_bounds(const Column& column, const std::optional<TextBounds>& texts, ChunkStats& stats) {
  switch (column.kind()) {
    case Kind::kBool: {
      const auto found =
          bounds<bool>(column, [&](std::size_t row) { return column.bool_values()[row] != 0; });
      stats.type = event::Type::kBool;
      stats.min = Value::boolean(found.min);
      stats.max = Value::boolean(found.max);
      return;
    }
    case Kind::kInt:
    case Kind::kTimestamp: {
      const auto found =
          bounds<std::int64_t>(column, [&](std::size_t row) { return column.int_values()[row]; });
      const bool is_int = column.kind() == Kind::kInt;
      stats.type = is_int ? event::Type::kInt : event::Type::kTimestamp;
      stats.min = is_int ? Value::integer(found.min) : Value::timestamp(found.min);
      stats.max = is_int ? Value::integer(found.max) : Value::timestamp(found.max);
      return;
    }
    case Kind::kFloat: {
      const auto found =
          bounds<double>(column, [&](std::size_t row) { return column.float_values()[row]; });
      stats.type = event::Type::kFloat;
      stats.min = Value::floating(found.min);
      stats.max = Value::floating(found.max);
      return;
    }
    case Kind::kString:
    case Kind::kDictionary: {
      const TextBounds found = texts ? *texts : text_bounds(column);
      stats.type = event::Type::kString;
      stats.min = lower_bound_of(found.min);
      stats.max = upper_bound_of(found.max);
      return;
    }
    case Kind::kList:
      stats.type = event::Type::kList;
      return;
    case Kind::kMixed:
      stats.mixed = true;
      return;
    case Kind::kNull:
      return;
  }
}

}  // namespace

ChunkStats chunk_stats(const Column& column, const std::optional<TextBounds>& texts) {
  ChunkStats stats;
  stats.rows = column.size();
  stats.null_count = column.null_count();
  if (stats.null_count < stats.rows) set_bounds(column, texts, stats);
  return stats;
}

}  // namespace lynxdb::segment
