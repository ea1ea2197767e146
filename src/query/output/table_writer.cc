// Header, dashes, aligned columns: numbers to the right, everything else to the left. A table is
// for reading: computed numbers are rounded, other formats have all their digits.
#include <algorithm>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "query/output/number_text.h"
#include "query/output/row_buffer.h"
#include "query/output/terminal_text.h"
#include "query/output/utf8.h"
#include "query/output/writer.h"

namespace lynxdb::output {
namespace {

constexpr std::string_view kGap = "  ";
constexpr std::size_t kWidthMin = 8;  // Columns are not cut below this.
// Cells are not padded beyond this: one value of a megabyte among a million would make a terabyte
// of spaces. What is wider stands out of its column.
constexpr std::size_t kPaddedWidthMax = 200;

// The longest time: "2026-01-15T10:00:00.123456789+02:00".
constexpr std::size_t kTimeWidthMax = 35;

// A UUID. An id is there to be copied.
constexpr std::size_t kIdWidthMax = 36;

// Names that people gave are shorter.
constexpr std::size_t kHeaderWidthMax = 60;

// A value in one line.
void append_cell_text(event::ValueView value, std::string& scratch, std::string& out) {
  if (value.type() == event::Type::kList) {
    for (std::size_t i = 0; i < value.list_size(); ++i) {
      if (i > 0) out += ", ";
      append_cell_text(value.list_at(i), scratch, out);
    }
    return;
  }
  scratch.clear();
  event::append_text(value, scratch);
  if (value.type() == event::Type::kString)
    append_visible_text(scratch, "", out);
  else
    out += scratch;
}

bool is_number(event::ValueView value) {
  return value.type() == event::Type::kInt || value.type() == event::Type::kFloat;
}

struct TableColumn {
  std::string name;
  std::size_t header_width = 0;
  std::size_t exact_width = 0;    // Of its cells...
  std::size_t rounded_width = 0;  // ...with their floats rounded.
  bool numbers = true;            // Every value so far is one.
  bool has_times = false;
  bool values = false;
  // One computed number is enough, so that all of them look alike.
  bool is_rounded = false;
  std::size_t width = 0;      // As it is printed.
  std::size_t width_min = 0;  // A terminal's width cuts no more: what is cut here would mislead.

  void lay_out() {
    width = std::max(header_width, is_rounded ? rounded_width : exact_width);
    width_min = std::clamp(header_width, kWidthMin, kHeaderWidthMax);
    if (numbers && values) width_min = width;
    if (has_times || name == event::kTime)
      width_min = std::max(width_min, std::min(width, kTimeWidthMax));
    if (name == "id" && width <= kIdWidthMax) width_min = width;
  }
};

class TableWriter final : public Writer {
 public:
  TableWriter(const WriterOptions& options, bool bare_single_value, OutputBuffer& out,
              query::SpillSpace& spill)
      : options_(options),
        bare_single_value_(bare_single_value),
        out_(out),
        rows_(spill, options.buffer_bytes_max) {}

  Result<> write(const event::EventBatch& batch) override {
    seen_.add(batch);
    for (const event::Field& field : batch.fields()) measure(field);
    return rows_.append(batch);
  }

  Result<> finish() override {
    if (rows_.rows() == 0) return {};
    const std::vector<TableColumn> columns = layout();
    TRY(rows_.finish());
    const bool bare = bare_single_value_ && rows_.rows() == 1 && columns.size() == 1;
    if (!bare) write_header(columns);
    while (const std::optional<event::EventBatch> batch = TRY(rows_.next()))
      TRY(bare ? write_bare(*batch, columns.front().name) : write_rows(*batch, columns));
    return {};
  }

 private:
  void set_text(event::ValueView value) {
    text_.clear();
    append_cell_text(value, scratch_, text_);
  }

  void measure(const event::Field& field) {
    TableColumn& column = measured(field.name);
    for (std::size_t row = 0; row < field.column->size(); ++row) {
      if (field.column->is_null(row)) continue;
      const event::ValueView value = field.column->view(row);
      set_text(value);
      const std::size_t width = display_width(text_);
      column.exact_width = std::max(column.exact_width, width);
      column.values = true;
      if (!is_number(value)) column.numbers = false;
      if (value.type() == event::Type::kTimestamp) column.has_times = true;
      if (value.type() != event::Type::kFloat) {
        column.rounded_width = std::max(column.rounded_width, width);
        continue;
      }
      column.rounded_width = std::max(column.rounded_width, rounded_number(text_).size());
      if (has_long_fraction(text_)) column.is_rounded = true;
    }
  }

  TableColumn& measured(const std::string& name) {
    const auto known = std::ranges::find(measured_, name, &TableColumn::name);
    if (known != measured_.end()) return *known;
    set_text(event::ValueView::string(name));
    TableColumn& column = measured_.emplace_back();
    column.name = name;
    column.header_width = display_width(text_);
    return column;
  }

  std::vector<TableColumn> layout() {
    std::vector<TableColumn> columns;
    for (const std::string& name : seen_.names()) columns.push_back(measured(name));
    for (TableColumn& column : columns) {
      column.lay_out();
      if (!options_.terminal) column.width = std::min(column.width, kPaddedWidthMax);
    }
    if (options_.terminal) fit(columns);
    return columns;
  }

  // Takes from the widest column that may be cut until the row fits the terminal.
  void fit(std::vector<TableColumn>& columns) const {
    std::size_t total = kGap.size() * (columns.size() - 1);
    for (const TableColumn& column : columns) total += column.width;
    while (total > options_.width) {
      TableColumn* widest = nullptr;
      std::size_t next_width = 0;
      for (TableColumn& column : columns) {
        if (column.width <= column.width_min) continue;
        if (widest != nullptr && column.width <= widest->width) {
          next_width = std::max(next_width, column.width);
          continue;
        }
        if (widest != nullptr) next_width = widest->width;
        widest = &column;
      }
      if (widest == nullptr) return;
      const std::size_t most = std::min(widest->width - widest->width_min, total - options_.width);
      const std::size_t step = std::clamp<std::size_t>(widest->width - next_width, 1, most);
      widest->width -= step;
      total -= step;
    }
  }

  void write_header(const std::vector<TableColumn>& columns) {
    for (std::size_t i = 0; i < columns.size(); ++i) {
      set_text(event::ValueView::string(columns[i].name));
      write_cell(columns[i], text_, i + 1 == columns.size());
    }
    out_.append('\n');
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (i > 0) out_.append(kGap);
      out_.append(std::string(columns[i].width, '-'));
    }
    out_.append('\n');
  }

  Result<> write_rows(const event::EventBatch& batch, const std::vector<TableColumn>& columns) {
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      for (std::size_t i = 0; i < columns.size(); ++i) {
        const event::ValueView value = batch.cell(columns[i].name, row);
        set_text(value);
        if (columns[i].is_rounded && value.type() == event::Type::kFloat)
          text_ = rounded_number(text_);
        write_cell(columns[i], text_, i + 1 == columns.size());
      }
      out_.append('\n');
      TRY(out_.flush_if_full());
    }
    return {};
  }

  Result<> write_bare(const event::EventBatch& batch, const std::string& name) {
    const event::ValueView value = (*batch.find(name))->view(0);
    set_text(value);
    if (has_long_fraction(text_) && value.type() == event::Type::kFloat)
      text_ = rounded_number(text_);
    if (is_number(value)) text_ = with_thousands_separators(text_);
    out_.append(value.is_null() ? "null" : text_);
    out_.append('\n');
    return {};
  }

  // The gap stands before every column but the first; the last one carries no trailing spaces.
  void write_cell(const TableColumn& column, std::string_view text, bool last) {
    std::string cut;
    if (options_.terminal && display_width(text) > column.width) {
      cut = std::string(prefix_of_width(text, column.width - 1)) + "…";
      text = cut;
    }
    const std::size_t width = display_width(text);
    const std::size_t padding = column.width > width ? column.width - width : 0;
    const bool right = column.numbers && column.values;
    if (right) out_.append(std::string(padding, ' '));
    out_.append(text);
    if (last) return;
    if (!right) out_.append(std::string(padding, ' '));
    out_.append(kGap);
  }

  const WriterOptions options_;
  const bool bare_single_value_;
  OutputBuffer& out_;
  RowBuffer rows_;
  SeenColumns seen_;
  std::vector<TableColumn> measured_;
  std::string text_;
  std::string scratch_;
};

}  // namespace

std::unique_ptr<Writer> make_table_writer(const WriterOptions& options, bool bare_single_value,
                                          OutputBuffer& out, query::SpillSpace& spill) {
  return std::make_unique<TableWriter>(options, bare_single_value, out, spill);
}

}  // namespace lynxdb::output
