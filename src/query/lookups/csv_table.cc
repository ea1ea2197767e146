#include "query/lookups/csv_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/input/converter.h"
#include "data/input/encoding.h"
#include "query/lookups/cells.h"
#include "query/lookups/csv_text.h"
#include "query/lookups/local_numbers.h"

namespace lynxdb::lookups {
namespace {

constexpr std::size_t kCsvBlockBytes = std::size_t{256} << 10U;
constexpr std::size_t kCsvCellsPerByteMax = 16;

// The length of the complete records at the start of `text`. Only lines with quotes need parsing.
std::size_t whole_records(std::string_view text, const input::RecordSyntax& syntax, bool is_end) {
  std::vector<input::TableCell> cells;
  for (std::size_t at = 0;;) {
    const std::size_t quote = text.find('"', at);
    if (quote == input::kNone && is_end) return text.size();
    at = std::max(at, text.rfind('\n', quote) + 1);
    if (quote == input::kNone) return at;
    const std::size_t bytes = input::read_record(text.substr(at), syntax, is_end, cells);
    if (bytes == input::kNone) return at;
    at += bytes;
  }
}

class CsvTable final : public Table {
 public:
  CsvTable(CsvInput input, CsvHeader header)
      : input_(std::move(input)), header_(std::move(header)) {}

  Result<> find_blocks() {
    starts_ = {header_.bytes};
    for (std::size_t wanted = kCsvBlockBytes; starts_.back() < input_.size_bytes;) {
      const std::uint64_t left = input_.size_bytes - starts_.back();
      const bool is_end = left <= wanted;
      const std::string text = TRY(input_.read(starts_.back(), is_end ? left : wanted));
      const std::size_t bytes = whole_records(text, header_.syntax, is_end);
      if (bytes == 0 && (is_end || wanted >= input::kRecordBytesMax))
        return row_error(
            starts_.back(), "",
            is_end ? "has an unclosed quote" : "has an unclosed quote or exceeds 16 MB");
      wanted = bytes == 0 ? 2 * wanted : kCsvBlockBytes;
      if (bytes > 0) starts_.push_back(starts_.back() + bytes);
    }
    return {};
  }

  const std::vector<std::string>& columns() const override { return header_.names; }
  std::size_t blocks() const override { return starts_.size() - 1; }

  Result<event::EventBatch> read(std::size_t block,
                                 std::span<const std::size_t> columns) const override {
    std::string text = TRY(input_.read(starts_[block], starts_[block + 1] - starts_[block]));
    if (auto converted = input::lines_in_utf8(text)) text = *std::move(converted);
    std::vector<event::ColumnBuilder> values(columns.size());
    event::EventBatch batch(TRY(parse(block, text, columns, values)));
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const std::string& name = header_.names[columns[i]];
      batch.set(name, with_times(name, values[i].finish()), true);
    }
    batch.set_ordered(true);
    return batch;
  }

 private:
  // Gives the number of rows.
  Result<std::size_t> parse(std::size_t block, std::string_view text,
                            std::span<const std::size_t> columns,
                            std::vector<event::ColumnBuilder>& values) const {
    std::vector<input::TableCell> cells;
    std::string scratch;
    std::size_t rows = 0;
    const std::size_t cells_max = kCsvCellsPerByteMax * std::max(text.size(), kCsvBlockBytes);
    for (std::size_t at = 0, bytes = 0; at < text.size(); at += bytes) {
      bytes = input::read_record(text.substr(at), header_.syntax, true, cells);
      if (bytes == input::kNone)
        return row_error(starts_[block], text.substr(0, at), "has an unclosed quote");
      if (input::is_blank(cells)) continue;
      while (cells.size() > header_.names.size() && cells.back().text.empty()) cells.pop_back();
      if (cells.size() > header_.names.size())
        return row_error(
            starts_[block], text.substr(0, at),
            fmt::format("has {} cells, but the header has {}", cells.size(), header_.names.size()));
      if (input_.limits_padding && (rows + 1) * header_.names.size() > cells_max)
        return padding_error(starts_[block], text.substr(0, at));
      cells.resize(header_.names.size());
      for (std::size_t i = 0; i < columns.size(); ++i)
        append_cell(text_of(cells[columns[i]], columns[i], scratch), values[i]);
      ++rows;
    }
    return rows;
  }

  std::string_view text_of(const input::TableCell& cell, std::size_t column,
                           std::string& scratch) const {
    if (header_.has_decimal_commas) {
      const NumberStyle style = header_.has_grouping_dots ? NumberStyle::kDecimalCommaAndGroups
                                                          : NumberStyle::kDecimalComma;
      if (read_local_number(cell.text, style, scratch)) return scratch;
    } else if (header_.groups_digits[column]) {
      if (read_local_number(cell.text, NumberStyle::kDecimalPoint, scratch)) return scratch;
    }
    return unescaped_cell(cell, scratch);
  }

  // For the row that follows `offset` bytes of the input and then `before`.
  Error row_error(std::uint64_t offset, std::string_view before, std::string_view what) const {
    std::ptrdiff_t line = 1 + std::ranges::count(before, '\n');
    for (std::uint64_t at = 0; at < offset; at += kCsvBlockBytes) {
      const auto text = input_.read(at, std::min<std::uint64_t>(kCsvBlockBytes, offset - at));
      if (!text) return text.error();
      line += std::ranges::count(*text, '\n');
    }
    return {ErrorCode::kInvalidArgument, fmt::format("{}: line {} {}", input_.label, line, what),
            "put quotes around values that contain the delimiter, and double the quotes in them"};
  }

  Error padding_error(std::uint64_t offset, std::string_view before) const {
    Error error = row_error(
        offset, before,
        fmt::format(
            "and the rows before it are too short for {} columns: the limit is {} cells per byte",
            header_.names.size(), kCsvCellsPerByteMax));
    error.suggestion = "remove unused columns, or write the delimiters of empty cells";
    return error;
  }

  const CsvInput input_;
  const CsvHeader header_;
  std::vector<std::uint64_t> starts_;  // Of each block, then the end.
};

}  // namespace

Result<TablePtr> open_csv(CsvInput input) {
  const bool is_all = input.size_bytes <= kCsvBlockBytes;
  const std::string start = TRY(input.read(0, is_all ? input.size_bytes : kCsvBlockBytes));
  Result<CsvHeader> header = read_csv_header(start, is_all);
  if (!header) return std::move(header).error().in(input.label);
  auto table = std::make_shared<CsvTable>(std::move(input), *std::move(header));
  TRY(table->find_blocks());
  return TablePtr(std::move(table));
}

Result<TablePtr> open_csv_text(std::string label, std::string_view text,
                               std::shared_ptr<const void> owner, bool limits_padding) {
  if (needs_recoding(text.substr(0, kCsvBlockBytes))) {
    const auto recoded = std::make_shared<const std::string>(recode_csv(text));
    text = *recoded;
    owner = recoded;
  }
  const auto read = [text, owner](std::uint64_t offset, std::size_t size) -> Result<std::string> {
    return std::string(text.substr(offset, size));
  };
  return open_csv({std::move(label), text.size(), read, limits_padding});
}

}  // namespace lynxdb::lookups
