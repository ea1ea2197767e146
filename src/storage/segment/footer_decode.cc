#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "data/event/value_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/footer.h"
#include "storage/segment/footer_format.h"
#include "storage/segment/stripes.h"

namespace lynxdb::segment {

namespace {

// Of the magic: what stands before the version.
constexpr std::size_t kMagicNameBytes = 7;

Error damaged(std::string what) { return {ErrorCode::kCorruption, "footer: " + std::move(what)}; }

// Reads one footer; every count is checked against the bytes left before room is made for it.
class FooterDecoder {
 public:
  // Parts lie between the file's magic and the footer.
  FooterDecoder(std::string_view body, std::uint64_t parts_end, Footer& footer)
      : in_(body), parts_end_(parts_end), footer_(footer) {}

  // The body is a footer of version 1 to 3, a head, or one description of a page.
  Result<> decode(bool is_grouped, bool is_head);
  Result<> decode_description(RowGroup& group);

 private:
  // A count of things of at least `bytes_each` bytes; 0, and a failed reader, when they cannot be
  // there.
  std::size_t count(std::size_t bytes_each) {
    const std::uint64_t n = in_.varint();
    if (n <= in_.remaining() / bytes_each) return static_cast<std::size_t>(n);
    in_.fail();
    return 0;
  }
  std::uint32_t number() {
    const std::uint64_t n = in_.varint();
    if (n <= std::numeric_limits<std::uint32_t>::max()) return static_cast<std::uint32_t>(n);
    in_.fail();
    return 0;
  }

  Result<> read_facts();
  Result<ByteRange> read_range();
  Result<ColumnChunk> read_chunk(std::uint64_t rows, std::uint64_t origin_ns);
  Result<RowGroup> read_group(bool is_grouped);
  Result<> read_description(RowGroup& group, std::uint64_t origin_ns);
  Result<RowGroup> read_outline();
  Result<> read_pages();
  Result<> check_outline(const RowGroup& group) const;
  Result<> check_needs(const RowGroup& group) const;
  Result<> check_totals() const;
  Result<> check_stripes() const;

  base::ByteReader in_;
  std::uint64_t parts_end_;
  Footer& footer_;
};

Result<> FooterDecoder::read_facts() {
  footer_.segment_id = in_.string();
  footer_.index = in_.string();
  footer_.level = number();
  footer_.rows = in_.varint();
  footer_.time_min_ns = in_.fixed<std::int64_t>();
  footer_.time_max_ns = in_.fixed<std::int64_t>();
  footer_.raw_bytes = in_.varint();
  if (in_.failed()) return damaged("cut short");
  const std::size_t sources = count(4);
  footer_.sources.reserve(sources);
  for (std::size_t i = 0; i < sources; ++i) {
    const OffsetRange source{
        .partition = number(), .begin = in_.varint(), .end = in_.varint(), .rows = in_.varint()};
    if (source.begin > source.end || source.rows > source.end - source.begin)
      return damaged("bad range of offsets");
    footer_.sources.push_back(source);
  }
  const std::size_t columns = count(1);
  footer_.columns.reserve(columns);
  for (std::size_t i = 0; i < columns; ++i) footer_.columns.emplace_back(in_.string());
  if (in_.failed()) return damaged("cut short");
  return {};
}

Result<ByteRange> FooterDecoder::read_range() {
  const ByteRange range{in_.varint(), in_.varint()};
  const bool inside = range.offset <= parts_end_ && range.size <= parts_end_ - range.offset &&
                      (range.size == 0 || range.offset >= kSegmentMagic.size());
  if (in_.failed() || !inside) return damaged("a part lies outside of the file");
  return range;
}

Result<ColumnChunk> FooterDecoder::read_chunk(std::uint64_t rows, std::uint64_t origin_ns) {
  ColumnChunk chunk;
  chunk.column = number();
  chunk.bytes = TRY(read_range());
  const auto type = in_.fixed<std::uint8_t>();
  chunk.mixed = (type & kMixedFlag) != 0;
  chunk.null_count = in_.varint();
  chunk.distinct = in_.varint();
  if ((type & kTypeBits) > static_cast<unsigned>(event::Type::kList)) return damaged("bad type");
  chunk.type = static_cast<event::Type>(type & kTypeBits);
  if ((type & kBoundsFlag) != 0) {
    chunk.min = shifted_bound(TRY(event::decode_value(in_, false)), origin_ns);
    chunk.max = shifted_bound(TRY(event::decode_value(in_, false)), origin_ns);
  }
  const std::size_t needs = count(1);
  chunk.needs.reserve(needs);
  for (std::size_t i = 0; i < needs; ++i) chunk.needs.push_back(number());
  if (in_.failed()) return damaged("cut short");
  if ((type & kIndexedFlag) != 0) TRY(read_range());  // Old indexes are not used.
  if ((type & kSplitFlag) != 0) chunk.body = TRY(read_range());
  if (chunk.column >= footer_.columns.size() || chunk.null_count > rows || chunk.bytes.size == 0)
    return damaged("bad column");
  return chunk;
}

Result<> FooterDecoder::check_needs(const RowGroup& group) const {
  for (const ColumnChunk& chunk : group.columns)
    for (const std::uint32_t need : chunk.needs)
      if (need == chunk.column || group.find(need) == nullptr)
        return damaged("a column needs one that is not there");
  return {};
}

Result<> FooterDecoder::check_outline(const RowGroup& group) const {
  if (group.continues_stripe && footer_.row_groups.empty())
    return damaged("invalid row group flags");
  if (group.rows == 0 || group.rows > kRowGroupRowsMax || group.time_min_ns > group.time_max_ns)
    return damaged("bad row group");
  return {};
}

Result<RowGroup> FooterDecoder::read_group(bool is_grouped) {
  RowGroup group;
  const std::uint8_t flags = is_grouped ? in_.fixed<std::uint8_t>() : std::uint8_t{0};
  group.continues_stripe = flags == kContinuesStripeFlag;
  if (flags != 0 && !group.continues_stripe) return damaged("invalid row group flags");
  group.rows = in_.varint();
  group.time_min_ns = in_.fixed<std::int64_t>();
  group.time_max_ns = in_.fixed<std::int64_t>();
  TRY(check_outline(group));
  TRY(read_description(group, 0));
  return group;
}

Result<> FooterDecoder::read_description(RowGroup& group, std::uint64_t origin_ns) {
  TRY(read_range());  // Of a text index.
  group.columns = ChunkList();
  std::vector<ColumnChunk>& chunks = group.columns.all();
  const std::size_t columns = count(7);
  chunks.reserve(columns);
  for (std::size_t i = 0; i < columns; ++i) {
    ColumnChunk chunk = TRY(read_chunk(group.rows, origin_ns));
    if (!chunks.empty() && chunks.back().column >= chunk.column)
      return damaged("columns out of order");
    chunks.push_back(std::move(chunk));
  }
  if (in_.failed()) return damaged("cut short");
  return check_needs(group);
}

Result<RowGroup> FooterDecoder::read_outline() {
  RowGroup group;
  const std::uint64_t rows_and_flag = in_.varint();
  group.rows = rows_and_flag / 2;
  group.continues_stripe = rows_and_flag % 2 != 0;
  const std::uint64_t max_ns = static_cast<std::uint64_t>(footer_.time_max_ns) - in_.varint();
  group.time_max_ns = static_cast<std::int64_t>(max_ns);
  group.time_min_ns = static_cast<std::int64_t>(max_ns - in_.varint());
  group.columns = ChunkList::not_loaded();
  TRY(check_outline(group));
  return group;
}

// The pages end where the head begins, and all other parts lie before them.
Result<> FooterDecoder::read_pages() {
  const std::uint64_t head = std::exchange(parts_end_, in_.varint());
  if (parts_end_ < kSegmentMagic.size() || parts_end_ > head) return damaged("bad list of pages");
  std::uint64_t offset = parts_end_;
  for (std::size_t begin = 0; begin < footer_.row_groups.size();) {
    const DescriptionPage page{.begin = begin,
                               .end = begin + number(),
                               .chunks = number(),
                               .data_bytes = in_.varint(),
                               .bytes = {offset, in_.varint()}};
    if (page.end == begin || page.end > footer_.row_groups.size() ||
        page.bytes.size <= sizeof(std::uint32_t) || page.bytes.size > head - offset)
      return damaged("bad list of pages");
    footer_.pages.push_back(page);
    begin = page.end;
    offset += page.bytes.size;
  }
  if (offset != head) return damaged("bad list of pages");
  return {};
}

Result<> FooterDecoder::check_totals() const {
  std::uint64_t rows = 0;
  for (const RowGroup& group : footer_.row_groups) {
    rows += group.rows;  // Cannot wrap: each group costs bytes, and has at most kRowGroupRowsMax.
    if (group.time_min_ns < footer_.time_min_ns || group.time_max_ns > footer_.time_max_ns)
      return damaged("a row group lies outside of the segment's time");
  }
  if (rows != footer_.rows) return damaged("row counts do not add up");
  return {};
}

Result<> FooterDecoder::check_stripes() const {
  const std::vector<Stripe> stripes = stripes_of(footer_);
  for (std::size_t i = 1; i < stripes.size(); ++i)
    if (stripes[i].time_max_ns > stripes[i - 1].time_min_ns) return damaged("stripes overlap");
  return {};
}

Result<> FooterDecoder::decode(bool is_grouped, bool is_head) {
  TRY(read_facts());
  const std::size_t groups = count(is_head ? 3 : 20);
  footer_.row_groups.reserve(groups);
  for (std::size_t i = 0; i < groups; ++i)
    footer_.row_groups.push_back(TRY(is_head ? read_outline() : read_group(is_grouped)));
  if (is_head) {
    TRY(read_pages());
    for (Section* section : {&footer_.key_index, &footer_.summary}) {
      section->bytes = TRY(read_range());
      section->directory = in_.string();
    }
  }
  if (in_.failed() || in_.remaining() > 0) return damaged("wrong length");
  TRY(check_totals());
  return is_grouped || is_head ? check_stripes() : Result<>();
}

Result<> FooterDecoder::decode_description(RowGroup& group) {
  TRY(read_description(group, static_cast<std::uint64_t>(group.time_max_ns)));
  if (in_.remaining() > 0) return damaged("wrong length");
  return {};
}

Result<std::string> unpack_page(std::string_view bytes) {
  if (!base::take_crc32c(bytes)) return Error{ErrorCode::kCorruption, "bad checksum"};
  base::ByteReader in(bytes);
  const CompressedBlock block = TRY(take_compressed(in, bytes.size() * kDescriptionRatioMax));
  if (in.remaining() > 0) return Error{ErrorCode::kCorruption, "wrong length"};
  std::string descriptions(block.size, '\0');
  TRY(decompress(block, descriptions.data()));
  return descriptions;
}

}  // namespace

Result<> decode_description_page(std::string_view bytes, const DescriptionPage& page,
                                 std::span<const std::size_t> row_groups, Footer& footer) {
  const Result<std::string> descriptions = unpack_page(bytes);
  if (!descriptions) {
    return damaged(fmt::format("page of row groups {} to {}: {}", page.begin, page.end - 1,
                               descriptions.error().message));
  }
  base::ByteReader in(*descriptions);
  for (std::size_t i = page.begin; i < page.end; ++i) {
    FooterDecoder decoder(in.string(), footer.pages.front().bytes.offset, footer);
    if (std::ranges::binary_search(row_groups, i))
      TRY(decoder.decode_description(footer.row_groups[i]));
  }
  if (in.failed() || in.remaining() > 0) return damaged("wrong length");
  return {};
}

Result<std::uint64_t> footer_bytes(std::string_view trailer, std::uint64_t file_bytes) {
  base::ByteReader in(trailer);
  const auto body_bytes = in.fixed<std::uint32_t>();
  in.fixed<std::uint32_t>();
  const std::string_view magic = in.take(kSegmentMagic.size());
  if (magic.substr(0, kMagicNameBytes) != kSegmentMagic.substr(0, kMagicNameBytes))
    return Error{ErrorCode::kCorruption, "not a segment"};
  if (magic != kSegmentMagic && magic != kIndexedSegmentMagic && magic != kGroupedSegmentMagic &&
      magic != kPagedSegmentMagic && magic != kSplitSegmentMagic)
    return Error{ErrorCode::kCorruption,
                 fmt::format("segment of unknown version {}", int{magic.back()} - '0')};
  const std::uint64_t bytes = std::uint64_t{body_bytes} + kTrailerBytes;
  if (file_bytes < kSegmentMagic.size() || bytes > file_bytes - kSegmentMagic.size())
    return damaged("longer than the file");
  return bytes;
}

Result<Footer> decode_footer(std::string_view bytes, std::uint64_t file_bytes) {
  if (bytes.size() < kTrailerBytes) return damaged("cut short");
  const std::string_view trailer = bytes.substr(bytes.size() - kTrailerBytes);
  if (TRY(footer_bytes(trailer, file_bytes)) != bytes.size()) return damaged("wrong length");
  base::ByteReader in(trailer);
  in.fixed<std::uint32_t>();
  const auto crc = in.fixed<std::uint32_t>();
  const std::string_view body = bytes.substr(0, bytes.size() - kTrailerBytes);
  if (crc != base::crc32c(body)) return damaged("bad checksum");
  Footer footer;
  FooterDecoder decoder(body, file_bytes - bytes.size(), footer);
  const bool is_head =
      trailer.ends_with(kPagedSegmentMagic) || trailer.ends_with(kSplitSegmentMagic);
  TRY(decoder.decode(trailer.ends_with(kGroupedSegmentMagic), is_head));
  return footer;
}

}  // namespace lynxdb::segment
