#include "storage/segment/segment_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <span>
#include <unordered_map>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/row_group_encoder.h"
#include "storage/segment/sparse_events.h"
#include "storage/segment/stripes.h"
#include "storage/segment/text_index.h"
#include "storage/segment/value_index.h"

namespace lynxdb::segment {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;
using event::Kind;

struct SegmentWriter::Impl {
  Impl(ByteSink& to, WriterOptions with) : sink(to), options(std::move(with)) {
    footer.segment_id = options.segment_id;
    footer.index = options.index;
    footer.level = options.level;
    if (options.records_attached) column_number(std::string(kAttachedRecorded));
  }

  Result<> check_order(const EventBatch& batch);
  Result<> put(std::string_view bytes);
  Result<ByteRange> put_part(std::string_view bytes);
  std::uint32_t column_number(const std::string& name);
  Result<> write_row_group();
  Result<> write_parts(const EventBatch& batch, RowGroup& group);
  std::string make_text_index(const EventBatch& batch);
  Result<> copy_chunks(std::string_view bytes, const Footer& from, RowGroup& group);
  Result<> put_tie_breaks(const Column& tie_breaks, RowGroup& group);
  void add_group(RowGroup group);
  // How many rows the next row group may have if some are of `batch`.
  std::size_t rows_max_with(const EventBatch& batch, std::size_t bytes_each);
  SegmentInfo info() const;

  ByteSink& sink;
  const WriterOptions options;
  TextIndexBuilder text_index;
  TemplateMemories template_memories;
  Footer footer;
  std::unordered_map<std::string, std::uint32_t> numbers;  // Of footer.columns.
  std::vector<EventBatch> pending;                         // Rows of the next row group.
  FieldNames pending_names;
  std::size_t pending_rows = 0;
  std::size_t pending_bytes = 0;
  // The next row must not be later than this; nor the first row behind a cut in an open stripe
  // later than the stripe's bound.
  std::int64_t last_time_ns = std::numeric_limits<std::int64_t>::max();
  struct OpenStripe {
    std::size_t first_group = 0;
    std::int64_t time_max_ns = 0;
  };
  std::optional<OpenStripe> stripe;
  std::uint64_t rows = 0;        // Given.
  std::uint64_t size_bytes = 0;  // Written.
  std::uint32_t crc = 0;
};

namespace {

const Column* times_of(const EventBatch& batch) {
  const ColumnPtr* column = batch.find(event::kTime);
  const bool usable =
      column != nullptr && (*column)->kind() == Kind::kTimestamp && !(*column)->has_nulls();
  return usable ? column->get() : nullptr;
}

ColumnChunk chunk_of(const ChunkStats& stats, std::uint32_t column, ByteRange bytes) {
  ColumnChunk chunk;
  chunk.column = column;
  chunk.bytes = bytes;
  chunk.type = stats.type;
  chunk.mixed = stats.mixed;
  chunk.null_count = stats.null_count;
  chunk.distinct = stats.distinct;
  chunk.min = stats.min;
  chunk.max = stats.max;
  return chunk;
}

}  // namespace

Result<> SegmentWriter::Impl::check_order(const EventBatch& batch) {
  const Column* times = times_of(batch);
  if (times == nullptr)
    return Error{ErrorCode::kInvalidArgument, "a batch has rows without a time"};
  std::int64_t before = last_time_ns;
  for (const std::int64_t time : times->int_values()) {
    if (time > before)
      return Error{ErrorCode::kInvalidArgument, "rows are not in descending order of time"};
    before = time;
  }
  last_time_ns = before;
  return {};
}

Result<> SegmentWriter::Impl::put(std::string_view bytes) {
  TRY(sink.append(bytes));
  crc = base::crc32c(bytes, crc);
  size_bytes += bytes.size();
  return {};
}

Result<ByteRange> SegmentWriter::Impl::put_part(std::string_view bytes) {
  if (size_bytes == 0) TRY(put(kSegmentMagic));
  const ByteRange range{size_bytes, bytes.size()};
  TRY(put(bytes));
  return range;
}

std::uint32_t SegmentWriter::Impl::column_number(const std::string& name) {
  const auto [place, is_new] =
      numbers.try_emplace(name, static_cast<std::uint32_t>(footer.columns.size()));
  if (is_new) footer.columns.push_back(name);
  return place->second;
}

Result<> SegmentWriter::Impl::write_parts(const EventBatch& batch, RowGroup& group) {
  EventBatch packed = batch;
  pack_log_offsets(packed);
  std::string index;
  const std::vector<EncodedField> fields =
      encode_fields(packed,
                    {.compression = options.compression,
                     .version_max = options.chunk_version_max,
                     .indexes_values = options.indexes_values,
                     .threads = options.threads ? options.threads() : 1,
                     .memories = &template_memories},
                    [&] { index = make_text_index(batch); });
  LYNXDB_CHECK(fields.size() == batch.field_count());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const EncodedChunk& encoded = fields[i].chunk;
    const std::uint32_t column = column_number(batch.fields()[i].name);
    ColumnChunk chunk = chunk_of(encoded.stats, column, TRY(put_part(encoded.bytes)));
    for (const std::string& need : encoded.needs) chunk.needs.push_back(column_number(need));
    group.columns.push_back(std::move(chunk));
  }
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (!fields[i].value_index.empty())
      group.columns[i].value_index = TRY(put_part(fields[i].value_index));
  }
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  if (!index.empty()) group.text_index = TRY(put_part(index));
  return {};
}

// Empty without a `_raw`.
std::string SegmentWriter::Impl::make_text_index(const EventBatch& batch) {
  const ColumnPtr* raw = batch.find(event::kRaw);
  if (raw == nullptr) return {};
  // A `_raw` that is no text in some row has a text form, which a search would look into.
  const std::span<const std::string_view> texts = (*raw)->string_values();
  const bool is_plain = !texts.empty() && !(*raw)->has_nulls();
  std::string other;
  const auto text_of = [&](event::ValueView value) -> std::string_view {
    return value.type() == event::Type::kString ? value.as_string() : other = event::text(value);
  };
  std::optional<AttachedIndexer> attached;
  if (const ColumnPtr* names = batch.find(event::kAttachedNames)) attached.emplace(**names, batch);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    prefetch_text(texts, row);
    const std::string_view text = is_plain ? texts[row] : text_of((*raw)->view(row));
    text_index.add(text);
    if (attached) attached->add(row, text_index);
    footer.raw_bytes += text.size();
  }
  return text_index.finish();
}

Result<> SegmentWriter::Impl::write_row_group() {
  if (pending_rows == 0) return {};
  // Columns without any value are not stored.
  const EventBatch batch = without_empty_columns(event::concat(pending));
  pending.clear();
  pending_names.clear();
  pending_rows = 0;
  pending_bytes = 0;

  RowGroup group;
  group.rows = batch.rows();
  const std::span<const std::int64_t> times = times_of(batch)->int_values();
  group.time_max_ns = times.front();
  group.time_min_ns = times.back();
  TRY(write_parts(batch, group));
  add_group(std::move(group));
  return {};
}

void SegmentWriter::Impl::add_group(RowGroup group) {
  if (footer.row_groups.empty()) footer.time_min_ns = footer.time_max_ns = group.time_max_ns;
  footer.time_min_ns = std::min(footer.time_min_ns, group.time_min_ns);
  footer.time_max_ns = std::max(footer.time_max_ns, group.time_max_ns);
  group.continues_stripe = stripe && footer.row_groups.size() > stripe->first_group;
  footer.rows += group.rows;
  footer.row_groups.push_back(std::move(group));
}

namespace {

// From the first byte of a row group's parts to the last.
ByteRange range_of(const RowGroup& group) {
  std::uint64_t begin = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t end = 0;
  const auto cover = [&](ByteRange part) {
    if (part.size == 0) return;
    begin = std::min(begin, part.offset);
    end = std::max(end, part.offset + part.size);
  };
  for (const ColumnChunk& chunk : group.columns) {
    cover(chunk.bytes);
    cover(chunk.value_index);
  }
  cover(group.text_index);
  return end == 0 ? ByteRange{} : ByteRange{begin, end - begin};
}

}  // namespace

// `bytes`: of the file that `from` belongs to, from where the row group begins; `group` is as
// there, with ranges that count from that place.
Result<> SegmentWriter::Impl::copy_chunks(std::string_view bytes, const Footer& from,
                                          RowGroup& group) {
  for (ColumnChunk& chunk : group.columns) {
    const std::string_view content = bytes.substr(chunk.bytes.offset, chunk.bytes.size);
    const std::string& name = from.columns[chunk.column];
    auto checked = ChunkReader::open(content, nullptr);
    if (!checked) return std::move(checked).error().in("column " + name);
    if (checked->rows() != group.rows)
      return Error{ErrorCode::kCorruption, "column " + name + " has another number of rows"};
    chunk.column = column_number(name);
    chunk.bytes = TRY(put_part(content));
    for (std::uint32_t& need : chunk.needs) need = column_number(from.columns[need]);
    if (chunk.value_index.size == 0) continue;
    const std::string_view index = bytes.substr(chunk.value_index.offset, chunk.value_index.size);
    TRY(check_value_index(index));
    chunk.value_index = TRY(put_part(index));
  }
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  if (group.text_index.size == 0) return {};
  const ByteRange index = group.text_index;
  MemoryByteSource own(std::string(bytes.substr(index.offset, index.size)));
  TRY(check_text_index(own, {0, index.size}, group.rows));
  group.text_index = TRY(put_part(bytes.substr(index.offset, index.size)));
  return {};
}

Result<> SegmentWriter::Impl::put_tie_breaks(const Column& tie_breaks, RowGroup& group) {
  LYNXDB_CHECK(tie_breaks.size() == group.rows);
  const EncodedChunk encoded = encode_chunk(
      tie_breaks, {.compression = options.compression, .version_max = options.chunk_version_max});
  const std::uint32_t column = column_number(std::string(kTieBreak));
  group.columns.push_back(chunk_of(encoded.stats, column, TRY(put_part(encoded.bytes))));
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  return {};
}

SegmentInfo SegmentWriter::Impl::info() const {
  SegmentInfo info;
  info.rows = footer.rows;
  info.size_bytes = size_bytes;
  info.crc32c = crc;
  info.time_min_ns = footer.time_min_ns;
  info.time_max_ns = footer.time_max_ns;
  info.raw_bytes = footer.raw_bytes;
  info.row_groups = footer.row_groups.size();
  return info;
}

SegmentWriter::SegmentWriter(ByteSink& sink, WriterOptions options)
    : impl_(std::make_unique<Impl>(sink, std::move(options))) {
  LYNXDB_CHECK(impl_->options.row_group_rows > 0 &&
               impl_->options.row_group_rows <= kRowGroupRowsMax);
}

SegmentWriter::~SegmentWriter() = default;

std::size_t SegmentWriter::Impl::rows_max_with(const EventBatch& batch, std::size_t bytes_each) {
  pending_names.add(batch);
  const std::size_t most =
      std::min(options.row_group_rows, pending_names.rows_max(options.row_group_cells));
  const std::size_t fit = std::clamp<std::size_t>(options.row_group_bytes / bytes_each, 1, most);
  if (stripe || options.rows_expected <= footer.rows + fit) return most;
  // Only the last two share their rows: full row groups are read fastest.
  const std::uint64_t left = options.rows_expected - footer.rows;
  return left < fit + fit / 2 ? static_cast<std::size_t>(left + 1) / 2 : most;
}

Result<> SegmentWriter::add(const EventBatch& batch) {
  if (batch.rows() == 0) return {};
  Impl& writer = *impl_;
  TRY(writer.check_order(batch));
  const std::size_t bytes_each = batch.memory_bytes() / batch.rows() + 1;
  for (std::size_t begin = 0; begin < batch.rows();) {
    const std::size_t rows_max = writer.rows_max_with(batch, bytes_each);
    if (writer.pending_rows >= rows_max) {
      TRY(writer.write_row_group());
      continue;
    }
    const std::size_t room_rows = rows_max - writer.pending_rows;
    const std::size_t room_bytes = writer.options.row_group_bytes -
                                   std::min(writer.options.row_group_bytes, writer.pending_bytes);
    const std::size_t rows = std::min(
        {batch.rows() - begin, room_rows, std::max<std::size_t>(room_bytes / bytes_each, 1)});
    writer.pending.push_back(batch.slice(begin, rows));
    writer.pending_rows += rows;
    writer.pending_bytes += rows * bytes_each;
    begin += rows;
    if (writer.pending_rows == rows_max ||
        writer.pending_bytes + bytes_each > writer.options.row_group_bytes)
      TRY(writer.write_row_group());
  }
  writer.rows += batch.rows();
  return {};
}

Result<> SegmentWriter::cut() {
  if (impl_->stripe) impl_->last_time_ns = impl_->stripe->time_max_ns;
  return impl_->write_row_group();
}

Result<> SegmentWriter::begin_stripe() {
  TRY(end_stripe());
  impl_->stripe = {impl_->footer.row_groups.size(), impl_->last_time_ns};
  return {};
}

Result<> SegmentWriter::end_stripe() {
  TRY(cut());
  impl_->stripe.reset();
  if (!impl_->footer.row_groups.empty()) impl_->last_time_ns = impl_->footer.time_min_ns;
  return {};
}

Result<> SegmentWriter::copy_row_group(ByteSource& source, const Footer& from,
                                       std::size_t row_group, const Column* tie_breaks) {
  Impl& writer = *impl_;
  RowGroup group = from.row_groups[row_group];
  TRY(cut());
  if (group.time_max_ns > writer.last_time_ns)
    return Error{ErrorCode::kInvalidArgument, "rows are not in descending order of time"};
  // No chunk needs that of the tie-breaks.
  std::erase_if(group.columns, [&](const ColumnChunk& chunk) {
    return tie_breaks != nullptr && from.columns[chunk.column] == kTieBreak;
  });
  const ByteRange range = range_of(group);
  for (ColumnChunk& chunk : group.columns) {
    chunk.bytes.offset -= range.offset;
    chunk.value_index.offset -= chunk.value_index.size == 0 ? 0 : range.offset;
  }
  group.text_index.offset -= group.text_index.size == 0 ? 0 : range.offset;
  const SharedBytes bytes = TRY(source.read(range.offset, range.size));
  TRY(writer.copy_chunks(bytes.view, from, group));
  if (tie_breaks != nullptr) TRY(writer.put_tie_breaks(*tie_breaks, group));
  TRY(source.check());
  writer.rows += group.rows;
  writer.last_time_ns = group.time_min_ns;
  writer.add_group(std::move(group));
  return cut();
}

Result<SegmentInfo> SegmentWriter::finish(std::vector<OffsetRange> sources) {
  Impl& writer = *impl_;
  TRY(writer.write_row_group());
  if (writer.size_bytes == 0) TRY(writer.put(kSegmentMagic));
  writer.footer.sources = std::move(sources);
  writer.footer.raw_bytes = writer.options.raw_bytes.value_or(writer.footer.raw_bytes);
  TRY(writer.put(encode_footer(writer.footer)));
  return writer.info();
}

std::uint64_t SegmentWriter::rows() const { return impl_->rows; }
std::uint64_t SegmentWriter::size_bytes() const { return impl_->size_bytes; }

}  // namespace lynxdb::segment
