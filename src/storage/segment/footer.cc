#include "storage/segment/footer.h"

#include <algorithm>

#include "data/event/value_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/footer_format.h"

namespace lynxdb::segment {

namespace {

// About 25 ordinary row groups, in 10 KB.
constexpr std::uint64_t kChunksPerDescriptionPage = 512;

void put_range(ByteRange range, std::string& out) {
  base::FieldWriter{out}(range.offset, range.size);
}

bool is_split(const ColumnChunk& chunk) { return chunk.body.size != 0; }

// The only ints that need a column are log offsets (log_positions.h).
bool needs_version_5(const ColumnChunk& chunk) {
  return is_split(chunk) || (chunk.type == event::Type::kInt && !chunk.needs.empty());
}

void put_column(const ColumnChunk& chunk, std::uint64_t origin_ns, std::string& out) {
  const bool bounded = !chunk.min.is_null() || !chunk.max.is_null();
  base::FieldWriter io{out};
  io(chunk.column, chunk.bytes.offset, chunk.bytes.size);
  io.fixed(static_cast<std::uint8_t>(static_cast<unsigned>(chunk.type) |
                                     (chunk.mixed ? kMixedFlag : 0) | (bounded ? kBoundsFlag : 0) |
                                     (is_split(chunk) ? kSplitFlag : 0)));
  io(chunk.null_count, chunk.distinct);
  if (bounded) {
    event::encode_value(shifted_bound(chunk.min, -origin_ns), out);
    event::encode_value(shifted_bound(chunk.max, -origin_ns), out);
  }
  io(chunk.needs);
  if (is_split(chunk)) put_range(chunk.body, out);
}

// Bounds that are timestamps count from `origin_ns`.
void put_description(const RowGroup& group, std::uint64_t origin_ns, std::string& out) {
  put_range({}, out);  // No text index.
  base::put_varint(group.columns.size(), out);
  for (const ColumnChunk& chunk : group.columns) put_column(chunk, origin_ns, out);
}

void put_segment_facts(const Footer& footer, std::string& out) {
  base::FieldWriter io{out};
  io(footer.segment_id, footer.index, footer.level, footer.rows);
  io.fixed(footer.time_min_ns, footer.time_max_ns);
  io(footer.raw_bytes, footer.sources.size());
  for (const OffsetRange& from : footer.sources)
    io(from.partition, from.begin, from.end, from.rows);
  io(footer.columns, footer.row_groups.size());
}

// The trailer up to its magic.
void put_footer_checksum(std::string& out) {
  const std::uint32_t crc = base::crc32c(out);
  base::put_fixed(static_cast<std::uint32_t>(out.size()), out);
  base::put_fixed(crc, out);
}

void put_row_group_outline(const RowGroup& group, std::uint64_t newest_ns, std::string& out) {
  const auto max_ns = static_cast<std::uint64_t>(group.time_max_ns);
  base::put_varint((group.rows * 2) + (group.continues_stripe ? 1 : 0), out);
  base::put_varint(newest_ns - max_ns, out);
  base::put_varint(max_ns - static_cast<std::uint64_t>(group.time_min_ns), out);
}

std::string sealed_description_page(std::string_view descriptions) {
  std::string page;
  put_compressed(descriptions, Compression::kZstd, page);
  if (descriptions.size() > page.size() * kDescriptionRatioMax) {
    page.clear();
    put_compressed(descriptions, Compression::kNone, page);
  }
  base::put_fixed(base::crc32c(page), page);
  return page;
}

// Appends a page for the first of `groups` to `pages`, and its entry to `head`. Returns how many
// it describes.
std::size_t put_description_page(std::span<const RowGroup> groups, std::string& pages,
                                 std::string& head) {
  std::string descriptions;
  std::size_t count = 0;
  std::uint64_t chunks = 0;
  std::uint64_t data_bytes = 0;
  while (count < groups.size() && chunks < kChunksPerDescriptionPage) {
    const RowGroup& group = groups[count++];
    std::string description;
    put_description(group, static_cast<std::uint64_t>(group.time_max_ns), description);
    base::put_string(description, descriptions);
    chunks += group.columns.size();
    for (const ColumnChunk& chunk : group.columns) data_bytes += chunk.bytes.size + chunk.body.size;
  }
  const std::string page = sealed_description_page(descriptions);
  pages += page;
  base::FieldWriter{head}(count, chunks, data_bytes, page.size());
  return count;
}

// With the allocator's overhead.
std::size_t allocated_bytes(std::size_t size) { return size == 0 ? 0 : size + 24; }

std::size_t allocated_bytes(const std::string& text) {
  return text.capacity() > std::string().capacity() ? allocated_bytes(text.capacity()) : 0;
}

}  // namespace

event::Value shifted_bound(event::Value bound, std::uint64_t ns) {
  if (bound.type() != event::Type::kTimestamp) return bound;
  return event::Value::timestamp(
      static_cast<std::int64_t>(static_cast<std::uint64_t>(bound.as_int()) + ns));
}

const ColumnChunk* RowGroup::find(std::uint32_t column) const {
  const auto place = std::ranges::lower_bound(columns, column, {}, &ColumnChunk::column);
  return place != columns.end() && place->column == column ? &*place : nullptr;
}

std::vector<ByteRange> stored_ranges(const RowGroup& group) {
  std::vector<ByteRange> ranges;
  for (const ColumnChunk& chunk : group.columns) {
    ranges.push_back(chunk.bytes);
    if (chunk.body.size > 0) ranges.push_back(chunk.body);
  }
  return ranges;
}

std::optional<std::uint32_t> Footer::column_named(std::string_view name) const {
  const auto place = std::ranges::find(columns, name);
  if (place == columns.end()) return std::nullopt;
  return static_cast<std::uint32_t>(place - columns.begin());
}

std::size_t Footer::memory_bytes() const {
  std::size_t bytes = sizeof(Footer) + key_index.directory.size() + summary.directory.size() +
                      std::span(sources).size_bytes() + std::span(columns).size_bytes() +
                      std::span(row_groups).size_bytes() + std::span(pages).size_bytes();
  for (const std::string& name : columns) bytes += allocated_bytes(name);
  for (const RowGroup& group : row_groups) {
    if (!group.is_loaded()) continue;
    for (const ColumnChunk& chunk : group.columns) {
      bytes += sizeof(ColumnChunk) + allocated_bytes(std::span(chunk.needs).size_bytes()) +
               allocated_bytes(chunk.min.as_string()) + allocated_bytes(chunk.max.as_string());
    }
  }
  return bytes;
}

std::string encode_paged_footer(const Footer& footer, std::uint64_t offset) {
  std::string head;
  put_segment_facts(footer, head);
  for (const RowGroup& group : footer.row_groups)
    put_row_group_outline(group, static_cast<std::uint64_t>(footer.time_max_ns), head);
  base::put_varint(offset, head);
  std::string pages;
  for (std::span rest(footer.row_groups); !rest.empty();)
    rest = rest.subspan(put_description_page(rest, pages, head));
  for (const Section* section : {&footer.key_index, &footer.summary}) {
    put_range(section->bytes, head);
    base::put_string(section->directory, head);
  }
  put_footer_checksum(head);
  const bool is_version_5 = std::ranges::any_of(footer.row_groups, [](const RowGroup& group) {
    return std::ranges::any_of(group.columns, needs_version_5);
  });
  return pages.append(head).append(is_version_5 ? kSplitSegmentMagic : kPagedSegmentMagic);
}

}  // namespace lynxdb::segment
