#include "storage/segment/footer.h"

#include <algorithm>

#include "data/event/value_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/footer_format.h"
#include "storage/segment/stripes.h"

namespace lynxdb::segment {

namespace {

void put_range(ByteRange range, std::string& out) {
  base::put_varint(range.offset, out);
  base::put_varint(range.size, out);
}

bool is_indexed(const ColumnChunk& chunk) { return chunk.value_index.size != 0; }

void put_column(const ColumnChunk& chunk, std::string& out) {
  const bool bounded = !chunk.min.is_null() || !chunk.max.is_null();
  base::put_varint(chunk.column, out);
  put_range(chunk.bytes, out);
  base::put_fixed(static_cast<std::uint8_t>(
                      static_cast<unsigned>(chunk.type) | (chunk.mixed ? kMixedFlag : 0) |
                      (bounded ? kBoundsFlag : 0) | (is_indexed(chunk) ? kIndexedFlag : 0)),
                  out);
  base::put_varint(chunk.null_count, out);
  base::put_varint(chunk.distinct, out);
  if (bounded) {
    event::encode_value(chunk.min, out);
    event::encode_value(chunk.max, out);
  }
  base::put_varint(chunk.needs.size(), out);
  for (const std::uint32_t column : chunk.needs) base::put_varint(column, out);
  if (is_indexed(chunk)) put_range(chunk.value_index, out);
}

void put_row_group(const RowGroup& group, std::string& out) {
  base::put_varint(group.rows, out);
  base::put_fixed(group.time_min_ns, out);
  base::put_fixed(group.time_max_ns, out);
  put_range(group.text_index, out);
  base::put_varint(group.columns.size(), out);
  for (const ColumnChunk& chunk : group.columns) put_column(chunk, out);
}

void put_source(const OffsetRange& source, std::string& out) {
  base::put_varint(source.partition, out);
  base::put_varint(source.begin, out);
  base::put_varint(source.end, out);
  base::put_varint(source.rows, out);
}

}  // namespace

const ColumnChunk* RowGroup::find(std::uint32_t column) const {
  const auto place = std::ranges::lower_bound(columns, column, {}, &ColumnChunk::column);
  return place != columns.end() && place->column == column ? &*place : nullptr;
}

std::optional<std::uint32_t> Footer::column_named(std::string_view name) const {
  const auto place = std::ranges::find(columns, name);
  if (place == columns.end()) return std::nullopt;
  return static_cast<std::uint32_t>(place - columns.begin());
}

std::string encode_footer(const Footer& footer) {
  std::string out;
  base::put_string(footer.segment_id, out);
  base::put_string(footer.index, out);
  base::put_varint(footer.level, out);
  base::put_varint(footer.rows, out);
  base::put_fixed(footer.time_min_ns, out);
  base::put_fixed(footer.time_max_ns, out);
  base::put_varint(footer.raw_bytes, out);
  base::put_varint(footer.sources.size(), out);
  for (const OffsetRange& source : footer.sources) put_source(source, out);
  base::put_varint(footer.columns.size(), out);
  for (const std::string& name : footer.columns) base::put_string(name, out);
  base::put_varint(footer.row_groups.size(), out);
  const bool is_grouped = has_grouped_stripes(footer);
  for (const RowGroup& group : footer.row_groups) {
    if (is_grouped)
      base::put_fixed(group.continues_stripe ? kContinuesStripeFlag : std::uint8_t{0}, out);
    put_row_group(group, out);
  }

  const std::uint32_t crc = base::crc32c(out);
  base::put_fixed(static_cast<std::uint32_t>(out.size()), out);
  base::put_fixed(crc, out);
  if (is_grouped) return out += kGroupedSegmentMagic;
  const bool has_indexes = std::ranges::any_of(footer.row_groups, [](const RowGroup& group) {
    return std::ranges::any_of(group.columns, is_indexed);
  });
  return out += has_indexes ? kIndexedSegmentMagic : kSegmentMagic;
}

}  // namespace lynxdb::segment
