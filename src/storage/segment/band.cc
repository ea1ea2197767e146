#include "storage/segment/band.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "data/event/event_batch.h"

namespace lynxdb::segment {
namespace {

struct BandColumn {
  std::int64_t bytes = 0;
  bool is_time = false;
  bool is_text = false;  // It is `_raw`, or some text needs it.

  // What a text search reads comes last. Sizes fall and then rise, so that all small columns meet
  // in the middle, where one request gets them.
  std::int64_t rank() const {
    if (is_time) return INT64_MIN;
    return is_text ? bytes : -bytes;
  }
};

class BandOrder {
 public:
  BandOrder(const Footer& footer, const std::vector<BandPart>& parts) {
    for (const BandPart& part : parts) {
      if (!shape_of_.contains(part.row_group)) add_row_group(footer, part.row_group);
      columns_[part.column].bytes += std::ssize(part.bytes);
    }
  }

  auto key(const BandPart& part) const {
    return std::tuple(part.kind, columns_.at(part.column).rank(), part.column,
                      shape_of_.at(part.row_group), part.row_group);
  }

 private:
  // Row groups with the same columns tend to come from the same programs, so a query needs either
  // most of them or none.
  void add_row_group(const Footer& footer, std::size_t row_group) {
    std::vector<std::uint32_t> shape;
    for (const ColumnChunk& chunk : footer.row_groups[row_group].columns) {
      shape.push_back(chunk.column);
      if (footer.columns[chunk.column] == event::kTime) columns_[chunk.column].is_time = true;
      if (footer.columns[chunk.column] == event::kRaw) columns_[chunk.column].is_text = true;
      if (chunk.type != event::Type::kString) continue;
      for (const std::uint32_t need : chunk.needs) columns_[need].is_text = true;
    }
    shape_of_[row_group] = shapes_.try_emplace(std::move(shape), row_group).first->second;
  }

  std::unordered_map<std::uint32_t, BandColumn> columns_;
  // A shape is named by the first row group that has it.
  std::map<std::vector<std::uint32_t>, std::size_t> shapes_;
  std::unordered_map<std::size_t, std::size_t> shape_of_;
};

}  // namespace

void arrange_band(const Footer& footer, std::vector<BandPart>& parts) {
  const BandOrder order(footer, parts);
  std::ranges::sort(parts, {}, [&](const BandPart& part) { return order.key(part); });
}

bool share_a_band(const RowGroup& a, const RowGroup& b) {
  const auto span_of = [](const RowGroup& group) {
    const auto offset = [](const ColumnChunk& chunk) { return chunk.bytes.offset; };
    const auto [first, last] = std::ranges::minmax_element(group.columns, {}, offset);
    return std::pair(first->bytes.offset, last->bytes.offset);
  };
  // The chunks of a band's row groups are interleaved.
  return !a.columns.empty() && !b.columns.empty() && span_of(a).first <= span_of(b).second &&
         span_of(b).first <= span_of(a).second;
}

void place_band_part(const BandPart& part, std::uint64_t offset, Footer& footer) {
  const ByteRange range{offset, part.bytes.size()};
  RowGroup& group = footer.row_groups[part.row_group];
  ColumnChunk& chunk =
      *std::ranges::lower_bound(group.columns, part.column, {}, &ColumnChunk::column);
  (part.kind == BandPart::Kind::kHead ? chunk.bytes : chunk.body) = range;
}

}  // namespace lynxdb::segment
