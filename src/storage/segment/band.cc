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
      shape_bytes_[shape_of_[part.row_group]] += part.bytes.size();
      bytes_ += part.bytes.size();
    }
  }

  // The heads of a large shape lie together. Among those of the others they would be many small
  // ranges, which cost a request each or the bytes between them.
  auto key(const BandPart& part) const {
    constexpr std::size_t kLargeShapesMax = 8;
    const std::size_t shape = shape_of_.at(part.row_group);
    const bool is_apart =
        part.kind == BandPart::Kind::kHead && shape_bytes_.at(shape) * kLargeShapesMax >= bytes_;
    return std::tuple(part.kind, is_apart ? shape : SIZE_MAX, columns_.at(part.column).rank(),
                      part.column, shape, part.row_group);
  }

 private:
  // Row groups with the same columns tend to come from the same programs, so a query needs either
  // most of them or none. A rare field would only scatter the row groups of one program.
  void add_row_group(const Footer& footer, std::size_t row_group) {
    std::vector<std::uint32_t> shape;
    for (const ColumnChunk& chunk : footer.row_groups[row_group].columns) {
      if (2 * chunk.null_count < footer.row_groups[row_group].rows) shape.push_back(chunk.column);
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
  std::unordered_map<std::size_t, std::size_t> shape_bytes_;
  std::size_t bytes_ = 0;
};

}  // namespace

void arrange_band(const Footer& footer, std::vector<BandPart>& parts) {
  const BandOrder order(footer, parts);
  std::ranges::sort(parts, {}, [&](const BandPart& part) { return order.key(part); });
}

bool share_a_band(const RowGroup& a, const RowGroup& b) {
  const auto span_of = [](const RowGroup& group) {
    std::pair<std::uint64_t, std::uint64_t> span{UINT64_MAX, 0};
    for (const ColumnChunk& chunk : group.columns)
      span = {std::min(span.first, (chunk.body.size > 0 ? chunk.body : chunk.bytes).offset),
              std::max(span.second, chunk.bytes.offset)};
    return span;
  };
  // The chunks of a band's row groups are interleaved, and all its bodies come before its heads.
  return span_of(a).first <= span_of(b).second && span_of(b).first <= span_of(a).second;
}

void place_band_part(const BandPart& part, std::uint64_t offset, Footer& footer) {
  const ByteRange range{offset, part.bytes.size()};
  RowGroup& group = footer.row_groups[part.row_group];
  ColumnChunk& chunk =
      *std::ranges::lower_bound(group.columns, part.column, {}, &ColumnChunk::column);
  (part.kind == BandPart::Kind::kHead ? chunk.bytes : chunk.body) = range;
}

}  // namespace lynxdb::segment
