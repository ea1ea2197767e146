#include "storage/segment/segment_writer.h"

#include <algorithm>
#include <limits>
#include <map>
#include <span>
#include <unordered_map>
#include <utility>

#include "data/event/line_fields.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/band.h"
#include "storage/segment/encoding/distinct_texts.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/row_group_encoder.h"
#include "storage/segment/section_writer.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/sparse_events.h"
#include "storage/segment/stripes.h"

namespace lynxdb::segment {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;
using event::Kind;

struct SegmentWriter::Impl final : ByteSink {
  Impl(ByteSink& to, WriterOptions with) : sink(to), options(std::move(with)) {
    footer.segment_id = options.segment_id;
    footer.index = options.index;
    footer.level = options.level;
    if (options.records_attached) column_number(std::string(kAttachedRecorded));
    if (options.key_index) sections.push_back({options.key_index.get(), &footer.key_index});
    if (options.summary) sections.push_back({options.summary.get(), &footer.summary});
  }

  Result<> check_order(const EventBatch& batch);
  Result<> append(std::string_view bytes) override;
  // Of the row group that add_group() is given next.
  void add_part(BandPart::Kind kind, std::uint32_t column, std::string bytes);
  Result<> add_chunk(std::uint32_t column, std::string whole);
  Result<> write_band();
  Result<> copy_to_sections(const std::shared_ptr<const SegmentReader>& input,
                            std::size_t row_group);
  std::uint32_t column_number(const std::string& name);
  Result<> write_row_group();
  Result<> write_parts(const EventBatch& batch, RowGroup& group);
  Result<> copy_parts(const SegmentReader& input, std::size_t row_group, RowGroup& group);
  Result<> put_tie_breaks(const Column& tie_breaks, RowGroup& group);
  Result<> add_group(RowGroup group);
  // How many rows the next row group may have if some are of `batch`.
  std::size_t rows_max_with(const EventBatch& batch, std::size_t bytes_each);

  ByteSink& sink;
  WriterOptions options;
  TemplateMemories template_memories;
  Footer footer;
  struct OpenSection {
    SectionWriter* writer;
    Section* place;  // In `footer`.
  };
  std::vector<OpenSection> sections;
  std::vector<BandPart> band;
  std::size_t band_bytes = 0;
  bool is_sealed = false;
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

std::uint64_t text_form_bytes(const Column& column) {
  std::uint64_t bytes = 0;
  for (std::size_t row = 0; row < column.size(); ++row) {
    const event::ValueView value = column.view(row);
    bytes +=
        value.type() == event::Type::kString ? value.as_string().size() : event::text(value).size();
  }
  return bytes;
}

// The encoder and each section would otherwise hash every row of a label anew.
void code_labels(EventBatch& batch) {
  constexpr std::size_t kProbeRows = 512;
  constexpr std::size_t kLabelValuesMax = 512;
  for (const event::Field& field : batch.fields()) {
    const Column& column = *field.column;
    if (column.kind() != Kind::kString || column.has_nulls() || column.size() < kProbeRows ||
        field.name == event::kRaw)
      continue;
    std::optional<DistinctTexts> found = distinct_texts(column.string_values().first(kProbeRows));
    if (!found || found->entries.size() > kProbeRows / 4) continue;
    found = distinct_texts(column.string_values());
    if (!found || found->entries.size() > std::min(kLabelValuesMax, column.size() / 16)) continue;
    // Setting a field that exists moves none of them.
    batch.set(field.name,
              Column::dictionary(std::move(found->codes),
                                 Column::strings(std::move(found->entries), column.owners())));
  }
}

ColumnChunk chunk_of(const ChunkStats& stats, std::uint32_t column) {
  ColumnChunk chunk;
  chunk.column = column;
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

Result<> SegmentWriter::Impl::append(std::string_view bytes) {
  TRY(sink.append(bytes));
  crc = base::crc32c(bytes, crc);
  size_bytes += bytes.size();
  return {};
}

void SegmentWriter::Impl::add_part(BandPart::Kind kind, std::uint32_t column, std::string bytes) {
  if (bytes.empty()) return;
  band_bytes += bytes.size();
  band.push_back({kind, footer.row_groups.size(), column, std::move(bytes)});
}

Result<> SegmentWriter::Impl::add_chunk(std::uint32_t column, std::string whole) {
  SplitChunk split{std::move(whole), {}};
  if (options.feature_level >= base::FeatureLevel::kLevel11)
    split = TRY(split_chunk(std::move(split.head)));
  add_part(BandPart::Kind::kHead, column, std::move(split.head));
  add_part(BandPart::Kind::kBody, column, std::move(split.body));
  return {};
}

Result<> SegmentWriter::Impl::write_band() {
  if (size_bytes == 0) TRY(append(kSegmentMagic));
  arrange_band(footer, band);
  // Columns often repeat each other, such as a source and the label that it was taken from.
  std::map<std::pair<std::size_t, std::string_view>, std::uint64_t> bodies;  // By row group.
  for (const BandPart& part : band) {
    std::uint64_t offset = size_bytes;
    if (part.kind == BandPart::Kind::kBody)
      offset = bodies.try_emplace({part.row_group, part.bytes}, offset).first->second;
    place_band_part(part, offset, footer);
    if (offset == size_bytes) TRY(append(part.bytes));
  }
  band.clear();
  band_bytes = 0;
  return {};
}

Result<> SegmentWriter::Impl::copy_to_sections(const std::shared_ptr<const SegmentReader>& input,
                                               std::size_t row_group) {
  std::optional<EventBatch> batch;
  for (const OpenSection& section : sections) {
    if (TRY(section.writer->copy(footer.row_groups.size(), input, row_group))) continue;
    if (!batch) batch = TRY(input->read(row_group, input->field_names(row_group)));
    TRY(section.writer->add(footer.row_groups.size(), *batch));
  }
  return {};
}

std::uint32_t SegmentWriter::Impl::column_number(const std::string& name) {
  const auto [place, is_new] =
      numbers.try_emplace(name, static_cast<std::uint32_t>(footer.columns.size()));
  if (is_new) footer.columns.push_back(name);
  return place->second;
}

Result<> SegmentWriter::Impl::write_parts(const EventBatch& batch, RowGroup& group) {
  EventBatch packed = batch;
  const bool offsets_use_ids =
      pack_log_offsets(packed, options.feature_level >= base::FeatureLevel::kLevel11);
  Result<> added;
  std::vector<EncodedChunk> fields =
      encode_fields(packed,
                    {.compression = options.compression,
                     .threads = options.threads ? options.threads() : 1,
                     .memories = &template_memories},
                    [&] {
                      for (const OpenSection& section : sections)
                        if (added) added = section.writer->add(footer.row_groups.size(), batch);
                    });
  TRY(std::move(added));
  LYNXDB_CHECK(fields.size() == batch.field_count());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    EncodedChunk& encoded = fields[i];
    const std::uint32_t column = column_number(batch.fields()[i].name);
    ColumnChunk chunk = chunk_of(encoded.stats, column);
    TRY(add_chunk(column, std::move(encoded.bytes)));
    if (offsets_use_ids && batch.fields()[i].name == kLogOffset)
      encoded.needs.emplace_back(event::kId);
    for (const std::string& need : encoded.needs) chunk.needs.push_back(column_number(need));
    group.columns.push_back(std::move(chunk));
  }
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  if (const ColumnPtr* raw = batch.find(event::kRaw)) footer.raw_bytes += text_form_bytes(**raw);
  return {};
}

Result<> SegmentWriter::Impl::write_row_group() {
  if (pending_rows == 0) return {};
  // Columns without any value are not stored.
  EventBatch batch = without_empty_columns(event::concat(pending));
  // A stop can leave columns empty without an error.
  if (base::must_stop()) return Error{ErrorCode::kCancelled, "the writing was stopped"};
  // Like the summary, the notes are only for segments of events.
  if (options.summary && options.feature_level >= base::FeatureLevel::kLevel11)
    if (ColumnPtr notes = event::compare_lines_with_fields(batch))
      batch.set(event::kLineFields, std::move(notes));
  code_labels(batch);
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
  return add_group(std::move(group));
}

Result<> SegmentWriter::Impl::add_group(RowGroup group) {
  LYNXDB_CHECK(!is_sealed);
  if (footer.row_groups.empty()) footer.time_min_ns = footer.time_max_ns = group.time_max_ns;
  footer.time_min_ns = std::min(footer.time_min_ns, group.time_min_ns);
  footer.time_max_ns = std::max(footer.time_max_ns, group.time_max_ns);
  group.continues_stripe = stripe && footer.row_groups.size() > stripe->first_group;
  footer.rows += group.rows;
  footer.row_groups.push_back(std::move(group));
  if (!stripe)
    for (const OpenSection& section : sections) section.writer->begin_stripe();
  if (band_bytes >= options.band_bytes) return write_band();
  return {};
}

// `group` is one of `input`, and gets this segment's column numbers.
Result<> SegmentWriter::Impl::copy_parts(const SegmentReader& input, std::size_t row_group,
                                         RowGroup& group) {
  const Footer& from = input.footer();
  const std::vector<SharedBytes> parts = TRY(input.source()->read_many(stored_ranges(group)));
  auto part = parts.begin();
  for (ColumnChunk& chunk : group.columns) {
    const SharedBytes& head = *part++;
    const SharedBytes body = chunk.body.size > 0 ? *part++ : SharedBytes();
    const std::string& name = from.columns[chunk.column];
    Result<> copied = input.check_chunk(row_group, chunk, head, body);
    chunk.column = column_number(name);
    if (copied && body.view.empty()) {
      copied = add_chunk(chunk.column, std::string(head.view));
    } else if (copied) {
      add_part(BandPart::Kind::kHead, chunk.column, std::string(head.view));
      add_part(BandPart::Kind::kBody, chunk.column, std::string(body.view));
    }
    if (!copied) return std::move(copied).error().in("column " + name);
    for (std::uint32_t& need : chunk.needs) need = column_number(from.columns[need]);
  }
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  return {};
}

Result<> SegmentWriter::Impl::put_tie_breaks(const Column& tie_breaks, RowGroup& group) {
  LYNXDB_CHECK(tie_breaks.size() == group.rows);
  EncodedChunk encoded = encode_chunk(tie_breaks, {.compression = options.compression});
  const std::uint32_t column = column_number(std::string(kTieBreak));
  group.columns.push_back(chunk_of(encoded.stats, column));
  TRY(add_chunk(column, std::move(encoded.bytes)));
  std::ranges::sort(group.columns, {}, &ColumnChunk::column);
  return {};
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
  for (const Impl::OpenSection& section : impl_->sections) section.writer->begin_stripe();
  if (!impl_->footer.row_groups.empty()) impl_->last_time_ns = impl_->footer.time_min_ns;
  return {};
}

Result<> SegmentWriter::copy_row_group(const std::shared_ptr<const SegmentReader>& input,
                                       std::size_t row_group, const Column* tie_breaks) {
  Impl& writer = *impl_;
  const Footer& from = input->footer();
  RowGroup group = from.row_groups[row_group];
  TRY(cut());
  if (group.time_max_ns > writer.last_time_ns)
    return Error{ErrorCode::kInvalidArgument, "rows are not in descending order of time"};
  // No chunk needs that of the tie-breaks.
  std::erase_if(group.columns.all(), [&](const ColumnChunk& chunk) {
    return tie_breaks != nullptr && from.columns[chunk.column] == kTieBreak;
  });
  TRY(writer.copy_parts(*input, row_group, group));
  if (tie_breaks != nullptr) TRY(writer.put_tie_breaks(*tie_breaks, group));
  TRY(writer.copy_to_sections(input, row_group));
  TRY(input->check_source());
  writer.rows += group.rows;
  writer.last_time_ns = group.time_min_ns;
  TRY(writer.add_group(std::move(group)));
  return cut();
}

Result<> SegmentWriter::seal() {
  Impl& writer = *impl_;
  TRY(writer.write_row_group());
  if (std::exchange(writer.is_sealed, true)) return {};
  TRY(writer.write_band());
  writer.footer.raw_bytes = writer.options.raw_bytes.value_or(writer.footer.raw_bytes);
  const std::uint64_t data_bytes = writer.size_bytes - kSegmentMagic.size();
  for (const Impl::OpenSection& section : writer.sections) {
    const std::uint64_t begin = writer.size_bytes;
    section.place->directory = TRY(section.writer->finish(writer, writer.footer, data_bytes));
    if (writer.size_bytes > begin) section.place->bytes = {begin, writer.size_bytes - begin};
  }
  // They may hold the inputs, which need not stay in memory during the upload.
  writer.sections.clear();
  writer.options.key_index.reset();
  writer.options.summary.reset();
  return {};
}

Result<SegmentInfo> SegmentWriter::finish(std::vector<OffsetRange> sources) {
  Impl& writer = *impl_;
  TRY(seal());
  writer.footer.sources = std::move(sources);
  TRY(writer.append(encode_paged_footer(writer.footer, writer.size_bytes)));
  const Footer& footer = writer.footer;
  return SegmentInfo{.rows = footer.rows,
                     .size_bytes = writer.size_bytes,
                     .crc32c = writer.crc,
                     .time_min_ns = footer.time_min_ns,
                     .time_max_ns = footer.time_max_ns,
                     .raw_bytes = footer.raw_bytes,
                     .row_groups = footer.row_groups.size()};
}

std::uint64_t SegmentWriter::rows() const { return impl_->rows; }
std::uint64_t SegmentWriter::size_bytes() const { return impl_->size_bytes + impl_->band_bytes; }

}  // namespace lynxdb::segment
