// csv (RFC 4180, LF) and tsv (escapes instead of quotes), both with a header row.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/bytes.h"
#include "query/output/row_buffer.h"
#include "query/output/utf8.h"
#include "query/output/writer.h"

namespace lynxdb::output {
namespace {

bool is_plain(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (byte > ',' && byte < 0x80 && byte != '\\') || byte == ' ';
}

// Until the last row has told the columns, a row is held as one string. It has the column's number
// and the finished text of each cell that is not null.
class DelimitedWriter final : public Writer {
 public:
  DelimitedWriter(const WriterOptions& options, OutputBuffer& out, query::SpillSpace& spill)
      : tsv_(options.format == OutputFormat::kTsv),
        columns_(options.columns),
        out_(out),
        held_(spill, options.buffer_bytes_max) {}

  Result<> write(const event::EventBatch& batch) override {
    std::vector<std::pair<std::size_t, const event::Column*>> columns;
    if (columns_) {
      for (std::size_t i = 0; i < columns_->size(); ++i)
        if (const event::ColumnPtr* column = batch.find((*columns_)[i]))
          columns.emplace_back(i, column->get());
      write_header();
    } else {
      seen_.add(batch);
      for (const event::Field& field : batch.fields())
        if (field.column->null_count() < batch.rows())
          columns.emplace_back(seen_.number_of(field.name), field.column.get());
    }
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      for (const auto& [number, column] : columns)
        if (!column->is_null(row)) add_cell(number, column->view(row));
      TRY(end_row());
    }
    return {};
  }

  bool takes_rows() const override { return !columns_; }

  Result<> write_row(std::span<const Cell> cells, bool is_event) override {
    const std::size_t known = seen_.size();
    std::size_t least = 0;
    if (last_names_.size() < cells.size()) last_names_.resize(cells.size());
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const Cell& cell = cells[i];
      auto& [name, number] = last_names_[i];
      if (name.empty() || name != cell.name)
        last_names_[i] = {std::string(cell.name), seen_.number_of(cell.name)};
      // A row of a table may happen to look like an event. Then it fits the columns so far.
      if (is_event && (number >= known || number < least)) seen_.set_unordered();
      least = number;
      if (!cell.value.is_null()) add_cell(number, cell.value);
    }
    return end_row();
  }

  Result<> finish() override {
    if (columns_) return {};
    TRY(hold_rows());
    if (held_.rows() == 0) return {};
    columns_ = seen_.names();
    std::vector<std::size_t> places(columns_->size());
    for (std::size_t i = 0; i < places.size(); ++i) places[seen_.number_of((*columns_)[i])] = i;
    write_header();
    TRY(held_.finish());
    while (const std::optional<event::EventBatch> batch = TRY(held_.next()))
      for (std::size_t row = 0; row < batch->rows(); ++row)
        TRY(write_held(batch->fields().front().column->view(row).as_string(), places));
    return {};
  }

 private:
  void add_cell(std::size_t number, event::ValueView value) {
    if (columns_) return write_cell(number, cell_text(value));
    base::put_varint(number, row_);
    base::put_string(cell_text(value), row_);
  }

  Result<> end_row() {
    if (columns_) return end_line();
    constexpr std::size_t kBatchBytes = std::size_t{256} << 10U;
    rows_.append(event::ValueView::string(row_));
    rows_bytes_ += row_.size() + sizeof(std::string_view);
    row_.clear();
    return rows_bytes_ < kBatchBytes ? Result<>() : hold_rows();
  }

  Result<> hold_rows() {
    if (std::exchange(rows_bytes_, 0) == 0) return {};
    event::EventBatch batch(rows_.size());
    batch.set("row", rows_.finish());
    return held_.append(batch);
  }

  Result<> write_held(std::string_view row, const std::vector<std::size_t>& places) {
    cells_.clear();
    for (base::ByteReader in(row); in.remaining() > 0;) {
      const std::size_t place = places[in.varint()];
      cells_.emplace_back(place, in.string());
    }
    std::ranges::sort(cells_, {}, &std::pair<std::size_t, std::string_view>::first);
    for (const auto& [place, text] : cells_) write_cell(place, text);
    return end_line();
  }

  void write_header() {
    if (std::exchange(has_header_, true)) return;
    for (std::size_t i = 0; i < columns_->size(); ++i)
      write_cell(i, cell_text(event::ValueView::string((*columns_)[i])));
    out_.append('\n');
    place_ = 0;
    is_line_empty_ = true;
  }

  void write_cell(std::size_t place, std::string_view text) {
    const std::size_t gap = place - std::exchange(place_, place);
    out_.advance_to(std::fill_n(out_.reserve(gap), gap, tsv_ ? '\t' : ','));
    out_.append(text);
    is_line_empty_ = is_line_empty_ && text.empty();
  }

  Result<> end_line() {
    // Readers of CSV take an empty line for no row at all.
    const bool needs_quotes = !tsv_ && columns_->size() == 1 && is_line_empty_;
    write_cell(std::max<std::size_t>(columns_->size(), 1) - 1, needs_quotes ? "\"\"\n" : "\n");
    place_ = 0;
    is_line_empty_ = true;
    return out_.flush_if_full();
  }

  // Valid until the next call.
  std::string_view cell_text(event::ValueView value) {
    if (value.type() == event::Type::kString) {
      const std::string_view text = value.as_string();
      if (std::ranges::all_of(text, is_plain)) return text;
      return escaped(as_valid_utf8(text, valid_));
    }
    text_.clear();
    // A list of one is an array here, too, so that a column's cells can be told apart.
    if (value.type() == event::Type::kList)
      event::append_json(value, text_);
    else
      event::append_text(value, text_);
    return escaped(as_valid_utf8(text_, valid_));
  }

  std::string_view escaped(std::string_view text) {
    const auto is_special = [this](char c) {
      return c == '\n' || (tsv_ ? c == '\t' || c == '\\' : c == ',' || c == '"' || c == '\r');
    };
    if (std::ranges::none_of(text, is_special)) return text;
    escaped_.resize(2 * text.size() + 2);
    char* out = escaped_.data();
    if (tsv_) {
      for (const char c : text) {
        if (c == '\t' || c == '\n' || c == '\\') *out++ = '\\';
        const char letter = c == '\t' ? 't' : 'n';
        *out++ = c == '\t' || c == '\n' ? letter : c;
      }
    } else {
      *out++ = '"';
      for (const char c : text) {
        *out++ = c;
        *out = '"';
        out += c == '"' ? 1 : 0;
      }
      *out++ = '"';
    }
    return {escaped_.data(), out};
  }

  const bool tsv_;
  std::optional<std::vector<std::string>> columns_;  // Unknown until all rows were seen.
  OutputBuffer& out_;
  bool has_header_ = false;
  std::size_t place_ = 0;  // The column that the line has reached.
  bool is_line_empty_ = true;
  SeenColumns seen_;
  std::vector<std::pair<std::string, std::size_t>> last_names_;  // And numbers, by place in a row.
  std::string row_;
  event::ColumnBuilder rows_;
  std::size_t rows_bytes_ = 0;
  RowBuffer held_;
  std::vector<std::pair<std::size_t, std::string_view>> cells_;
  std::string text_;
  std::string valid_;
  std::string escaped_;
};

}  // namespace

std::unique_ptr<Writer> make_delimited_writer(const WriterOptions& options, OutputBuffer& out,
                                              query::SpillSpace& spill) {
  return std::make_unique<DelimitedWriter>(options, out, spill);
}

}  // namespace lynxdb::output
