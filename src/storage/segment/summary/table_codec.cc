#include "storage/segment/summary/table_codec.h"

#include <algorithm>
#include <array>
#include <utility>

#include "data/event/attached_fields.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/summary/label_kinds.h"

namespace lynxdb::segment::summary {
namespace {

constexpr std::uint64_t kSummaryVersion = 1;
constexpr std::uint64_t kVersionWithCopies = 2;
constexpr std::size_t kStreamTimesBytesMax = std::size_t{2} << 20U;
constexpr std::size_t kTablesMax = 16;
constexpr std::size_t kPageCells = 16'384;
constexpr std::size_t kVarintBytesMax = 10;
constexpr std::size_t kValuesBytesMax = std::size_t{64} << 20U;

Error damaged_summary(std::string_view what) {
  return {ErrorCode::kCorruption, "the summary has " + std::string(what)};
}

// Differences wrap around, so that no input can overflow.
void put_difference(std::uint64_t value, std::uint64_t from, std::string& out) {
  const std::uint64_t difference = value - from;
  base::put_varint((difference << 1U) ^ (0 - (difference >> 63U)), out);
}

std::uint64_t take_difference(base::ByteReader& in, std::uint64_t from) {
  const std::uint64_t zigzag = in.varint();
  return from + ((zigzag >> 1U) ^ (0 - (zigzag & 1U)));
}

// The lines of a set have similar lengths from one minute to the next.
std::uint64_t expected_bytes(const Cell& cell, const Cell& before) {
  return before.events == 0 ? 0 : before.bytes * cell.events / before.events;
}

void put_block(std::string_view content, std::string& part) {
  std::string block;
  put_compressed(content, Compression::kZstd, block);
  base::put_string(block, part);
  base::put_fixed(base::crc32c(block), part);
}

// Removes it from the front of `part`.
Result<std::string> take_block(std::string_view& part, std::size_t bytes_max) {
  base::ByteReader in(part);
  const std::string_view bytes = in.string();
  if (in.fixed<std::uint32_t>() != base::crc32c(bytes) || in.failed())
    return damaged_summary("a wrong checksum");
  part.remove_prefix(part.size() - in.remaining());
  base::ByteReader block_in(bytes);
  const CompressedBlock block = TRY(take_compressed(block_in, bytes_max));
  std::string content(block.size, '\0');
  TRY(decompress(block, content.data()));
  return content;
}

void put_part(std::string_view part, EncodedSummary& out) {
  base::put_varint(part.size(), out.directory);
  out.bytes += part;
}

void put_label(const Label& label, EncodedSummary& out) {
  std::string values;
  for (const std::string& value : label.values) base::put_string(value, values);
  std::string codes;
  std::uint32_t before = 0;
  for (const std::uint32_t code : label.codes)
    put_difference(code, std::exchange(before, code), codes);
  std::string part;
  put_block(values, part);
  put_block(codes, part);
  put_part(part, out);
}

void put_cells(const Table& table, std::int32_t last_slot, EncodedSummary& out) {
  std::array<std::string, 3> parts;
  for (std::span<const Cell> rest = table.cells; !rest.empty();) {
    const std::span<const Cell> page = rest.first(std::min(kPageCells, rest.size()));
    rest = rest.subspan(page.size());
    std::array<std::string, 5> columns;
    auto& [sets, slots, events, bytes, row_groups] = columns;
    Cell before{.slot = last_slot};
    for (const Cell& cell : page) {
      put_difference(cell.set, before.set, sets);
      put_difference(static_cast<std::uint64_t>(cell.slot), static_cast<std::uint64_t>(before.slot),
                     slots);
      base::put_varint(cell.events, events);
      put_difference(cell.bytes, expected_bytes(cell, before), bytes);
      put_difference(cell.row_group, before.row_group, row_groups);
      before = cell;
    }
    for (const std::string* column : {&sets, &slots, &events}) put_block(*column, parts[0]);
    put_block(bytes, parts[1]);
    put_block(row_groups, parts[2]);
  }
  for (const std::string& part : parts) put_part(part, out);
}

void put_columns(const NameSet& names, const Footer& footer, std::string& out) {
  std::string gaps;
  for (std::size_t column = 0, next = 0; column < footer.columns.size(); ++column)
    if (names.contains(footer.columns[column]))
      base::put_varint(column - std::exchange(next, column + 1), gaps);
  base::put_string(gaps, out);
}

std::string encoded_times(const event::StreamTimes& times, const Footer& footer) {
  std::string out;
  std::uint32_t stream = 0;
  for (const event::StreamRange& range : times) {
    const auto first = static_cast<std::uint64_t>(std::max(range.first_ns, footer.time_min_ns));
    const auto last = static_cast<std::uint64_t>(std::min(range.last_ns, footer.time_max_ns));
    base::put_varint(range.stream - std::exchange(stream, range.stream), out);
    base::put_varint(first - static_cast<std::uint64_t>(footer.time_min_ns), out);
    base::put_varint(last - first, out);
  }
  return out;
}

Result<event::StreamTimes> decoded_times(std::string_view bytes, const Footer& footer) {
  event::StreamTimes times;
  event::StreamRange range;
  for (base::ByteReader in(bytes); in.remaining() > 0; times.push_back(range)) {
    if (__builtin_add_overflow(range.stream, in.varint(), &range.stream) ||
        __builtin_add_overflow(footer.time_min_ns, in.varint(), &range.first_ns) ||
        __builtin_add_overflow(range.first_ns, in.varint(), &range.last_ns) || in.failed() ||
        range.last_ns > footer.time_max_ns)
      return damaged_summary("invalid times");
  }
  return times;
}

// A segment with nearly as many streams as events is taken to have any stream at any time.
void put_copies(const CopyTimes& copies, const Footer& footer, EncodedSummary& out) {
  base::put_string(encoded_times(copies.marked, footer), out.directory);
  base::put_string(encoded_times(copies.unchecked, footer), out.directory);
  const std::size_t affordable = 64 + (footer.rows / 32);
  event::StreamTimes streams = copies.streams;
  event::join_ranges(streams, 0, affordable / 4);
  std::string part;
  if (!streams.empty() && streams.size() <= affordable)
    put_block(encoded_times(streams, footer), part);
  put_part(part, out);
}

class DirectoryParser {
 public:
  explicit DirectoryParser(const Footer& footer)
      : footer_(footer), in_(footer.summary.directory), rest_(footer.summary.bytes) {}

  Result<Directory> run() {
    Directory directory;
    directory.may_have_pushed = footer_.column_named(event::kAttachedNames).has_value();
    // A summary of a later version is ignored, as nothing depends on having one.
    const std::uint64_t version = in_.varint();
    if (version != kSummaryVersion && version != kVersionWithCopies) return directory;
    const bool has_pushed = at_most(1) != 0;
    directory.attached = columns();
    directory.stream_labels = columns();
    directory.tables.resize(at_most(kTablesMax));
    for (StoredTable& table : directory.tables) read_table(table);
    if (version == kVersionWithCopies) {
      directory.copies.emplace().marked = TRY(decoded_times(in_.string(), footer_));
      directory.copies->unchecked = TRY(decoded_times(in_.string(), footer_));
      directory.streams = {rest_.offset, at_most(rest_.size)};
      rest_.size -= directory.streams.size;
    }
    if (directory.copies || (!directory.tables.empty() &&
                             std::ranges::count(directory.tables[0].labels, event::kAttachedNames,
                                                &StoredTable::StoredLabel::name) > 0))
      directory.may_have_pushed = has_pushed;
    if (in_.failed() || in_.remaining() != 0 || rest_.size != 0)
      return damaged_summary("an invalid directory");
    return directory;
  }

 private:
  std::uint64_t at_most(std::uint64_t limit) {
    const std::uint64_t number = in_.varint();
    if (number > limit) in_.fail();
    return in_.failed() ? 0 : number;
  }

  std::vector<std::uint32_t> columns() {
    std::vector<std::uint32_t> found;
    for (base::ByteReader gaps(in_.string()); gaps.remaining() > 0 && !in_.failed();) {
      const std::uint64_t next = found.empty() ? 0 : found.back() + 1;
      const std::uint64_t gap = gaps.varint();
      if (gaps.failed() || gap >= footer_.columns.size() - next) in_.fail();
      found.push_back(static_cast<std::uint32_t>(next + gap));
    }
    return found;
  }

  ByteRange part() {
    const ByteRange range{rest_.offset, at_most(rest_.size)};
    if (range.size == 0) in_.fail();
    rest_ = {range.offset + range.size, rest_.size - range.size};
    return range;
  }

  void read_table(StoredTable& table) {
    table.minutes = kPeriodMinutes[at_most(kPeriodMinutes.size() - 1)];
    table.first_slot = slot_of(footer_.time_min_ns, table.minutes);
    table.last_slot = slot_of(footer_.time_max_ns, table.minutes);
    table.cells = at_most(std::min<std::uint64_t>(kCellsMax, footer_.rows));
    table.sets = static_cast<std::uint32_t>(at_most(std::min(kSetsMax, table.cells)));
    NameSet seen;
    for (std::size_t left = at_most(kLabelsMax); left > 0 && !in_.failed(); --left) {
      const std::uint64_t column = in_.varint();
      if (column < footer_.columns.size() && seen.insert(footer_.columns[column]).second)
        table.labels.push_back({footer_.columns[column], part()});
      else
        in_.fail();
    }
    table.counts = part();
    table.line_bytes = part();
    table.row_groups = part();
  }

  const Footer& footer_;
  base::ByteReader in_;
  ByteRange rest_;  // Of the section.
};

// Calls `read(in, cell, cell before it)` for each cell, with the next block of `part`.
Result<> read_cell_column(std::string_view& part, std::span<Cell> page, const Cell& start,
                          const auto& read) {
  const std::string block = TRY(take_block(part, kVarintBytesMax * page.size()));
  base::ByteReader in(block);
  const Cell* before = &start;
  for (Cell& cell : page) read(in, cell, *std::exchange(before, &cell));
  if (in.failed() || in.remaining() != 0) return damaged_summary("invalid cells");
  return {};
}

}  // namespace

std::vector<ByteRange> StoredTable::ranges() const {
  std::vector<ByteRange> all;
  all.reserve(labels.size() + 3);
  for (const StoredLabel& label : labels) all.push_back(label.bytes);
  for (const ByteRange& part : {counts, line_bytes, row_groups})
    if (part.size != 0) all.push_back(part);
  return all;
}

std::uint64_t StoredTable::size_bytes() const {
  std::uint64_t bytes = counts.size + line_bytes.size + row_groups.size;
  for (const StoredLabel& label : labels) bytes += label.bytes.size;
  return bytes;
}

EncodedSummary encode_summary(std::span<const Table> tables, const Footer& footer,
                              const std::optional<CopyTimes>& copies) {
  EncodedSummary out;
  base::FieldWriter put{out.directory};
  const ListedNames listed(tables.empty() ? nullptr : tables.front().find(event::kAttachedNames));
  put(copies ? kVersionWithCopies : kSummaryVersion);
  put(copies ? !copies->streams.empty() : listed.has_pushed);
  put_columns(listed.attached, footer, out.directory);
  put_columns(listed.stream_labels, footer, out.directory);
  put(tables.size());
  for (const Table& table : tables) {
    put(std::ranges::find(kPeriodMinutes, table.minutes) - kPeriodMinutes.begin());
    put(table.cells.size(), table.sets, table.labels.size());
    for (const Label& label : table.labels) {
      put(std::ranges::find(footer.columns, label.name) - footer.columns.begin());
      put_label(label, out);
    }
    put_cells(table, slot_of(footer.time_max_ns, table.minutes), out);
  }
  if (copies) put_copies(*copies, footer, out);
  return out;
}

Result<Directory> decode_directory(const Footer& footer) { return DirectoryParser(footer).run(); }

Result<event::StreamTimes> read_stream_times(ByteRange streams, const Footer& footer,
                                             ByteSource& source) {
  const std::vector<SharedBytes> parts = TRY(source.read_many(std::vector{streams}));
  std::string_view part = parts.front().view;
  return decoded_times(TRY(take_block(part, kStreamTimesBytesMax)), footer);
}

TableReader::TableReader(StoredTable stored, std::vector<SharedBytes> parts)
    : stored_(std::move(stored)), parts_(std::move(parts)) {}

Result<TableReader> TableReader::fetch(StoredTable stored, ByteSource& source) {
  std::vector<SharedBytes> parts = TRY(source.read_many(stored.ranges()));
  return TableReader(std::move(stored), std::move(parts));
}

Result<Label> TableReader::label(std::size_t index) const {
  std::string_view part = parts_[index].view;
  const std::string values = TRY(take_block(part, kValuesBytesMax));
  const std::string codes = TRY(take_block(part, kVarintBytesMax * stored_.sets));
  Label label{stored_.labels[index].name, {}, std::vector<std::uint32_t>(stored_.sets)};
  base::ByteReader values_in(values);
  while (values_in.remaining() > 0 && label.values.size() < stored_.sets)
    label.values.emplace_back(values_in.string());
  base::ByteReader in(codes);
  std::uint32_t before = 0;
  for (std::uint32_t& code : label.codes) {
    before = code = static_cast<std::uint32_t>(take_difference(in, before));
    if (code >= label.values.size()) in.fail();
  }
  if (values_in.failed() || in.failed()) return damaged_summary("an invalid label");
  return label;
}

Result<> TableReader::read_cells(std::vector<Cell>& cells) {
  const std::size_t count = std::min(kPageCells, stored_.cells - cells_read_);
  cells_read_ += count;
  cells.resize(cells.size() + count);
  const auto column = [&](std::size_t part, const auto& read) {
    return read_cell_column(parts_[stored_.labels.size() + part].view, std::span(cells).last(count),
                            {.slot = stored_.last_slot}, read);
  };
  TRY(column(0, [&](base::ByteReader& in, Cell& cell, const Cell& before) {
    cell.set = static_cast<std::uint32_t>(take_difference(in, before.set));
    if (cell.set >= stored_.sets) in.fail();
  }));
  TRY(column(0, [&](base::ByteReader& in, Cell& cell, const Cell& before) {
    cell.slot =
        static_cast<std::int32_t>(take_difference(in, static_cast<std::uint64_t>(before.slot)));
    if (cell.slot < stored_.first_slot || cell.slot > stored_.last_slot) in.fail();
  }));
  TRY(column(0, [](base::ByteReader& in, Cell& cell, const Cell& /*before*/) {
    cell.events = static_cast<std::uint32_t>(in.varint());
    if (cell.events == 0) in.fail();
  }));
  if (stored_.line_bytes.size != 0) {
    TRY(column(1, [](base::ByteReader& in, Cell& cell, const Cell& before) {
      cell.bytes = take_difference(in, expected_bytes(cell, before));
    }));
  }
  if (stored_.row_groups.size == 0) return {};
  return column(2, [](base::ByteReader& in, Cell& cell, const Cell& before) {
    cell.row_group = static_cast<std::uint32_t>(take_difference(in, before.row_group));
  });
}

Result<Table> TableReader::read_table() {
  Table table{stored_.minutes, stored_.sets};
  for (std::size_t i = 0; i < stored_.labels.size(); ++i) table.labels.push_back(TRY(label(i)));
  while (has_cells()) TRY(read_cells(table.cells));
  return table;
}

}  // namespace lynxdb::segment::summary
