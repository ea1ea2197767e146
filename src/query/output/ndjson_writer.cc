// One compact JSON object per line. This is what pipes get, so it must keep up with the scan: what
// depends on the column alone (order, key text, kind) is settled once per batch.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "query/output/json_cells.h"
#include "query/output/writer.h"

namespace lynxdb::output {
namespace {

using event::Column;
using event::Kind;

struct PreparedColumn {
  const event::Field* field = nullptr;
  const Column* column = nullptr;
  Kind kind = Kind::kNull;
  bool is_sparse = false;  // Mostly null, and not printed there.
  std::string key;         // `,"name":`
  // JSON text of each entry of a dictionary.
  std::vector<std::string> entries;
};

class NdjsonWriter final : public Writer {
 public:
  explicit NdjsonWriter(OutputBuffer& out) : out_(out) {}

  Result<> write(const event::EventBatch& batch) override {
    prepare(batch);
    for (std::size_t first = 0; first < batch.rows(); first += kBlockRows) {
      const std::size_t rows = std::min(kBlockRows, batch.rows() - first);
      find_sparse_cells(first, rows);
      for (std::size_t i = 0; i < rows; ++i) {
        append_row(first + i, sparse_[i]);
        TRY(out_.flush_if_full());
      }
    }
    return {};
  }

 private:
  static constexpr std::size_t kBlockRows = 2048;
  struct Cell {
    const PreparedColumn* column = nullptr;
    event::ValueView value{};
  };

  // A row must cost only as much as it has values. Sparse ones are fetched column by column, as
  // each would otherwise miss the cache several times.
  void find_sparse_cells(std::size_t first, std::size_t rows) {
    if (sparse_.size() < rows) sparse_.resize(rows);
    for (std::size_t i = 0; i < rows; ++i) sparse_[i].clear();
    for (const PreparedColumn& column : columns_) {
      if (!column.is_sparse) continue;
      column.column->null_bitmap().for_each_present(first, rows, [&](std::size_t i) {
        if (const event::ValueView value = column.column->view(first + i); !value.is_null())
          sparse_[i].push_back({&column, value});
      });
    }
  }

  void prepare(const event::EventBatch& batch) {
    columns_.clear();
    for (const std::size_t i : event::print_order(batch)) {
      const event::Field& field = batch.fields()[i];
      const Column& column = *field.column;
      if (!field.named && column.kind() == Kind::kNull) continue;
      PreparedColumn& prepared = columns_.emplace_back();
      prepared.field = &field;
      prepared.column = &column;
      // Floats with digits of their own are written by value.
      prepared.kind = column.fraction_digits().empty() ? column.kind() : Kind::kMixed;
      prepared.key = ",";
      event::append_json_string(field.name, prepared.key);
      prepared.key += ':';
      prepared.is_sparse = !field.named && 2 * column.null_count() > column.size();
      if (column.kind() != Kind::kDictionary || prepared.is_sparse) continue;
      // Entries that are seldom used are not worth preparing.
      if (2 * column.dictionary()->size() <= column.size() - column.null_count())
        prepare_entries(column, prepared);
      else
        prepared.kind = Kind::kMixed;
    }
    dense_.clear();
    for (const PreparedColumn& column : columns_)
      if (!column.is_sparse) dense_.push_back(&column);
  }

  static void prepare_entries(const Column& column, PreparedColumn& prepared) {
    for (const std::string_view entry : column.dictionary()->string_values())
      event::append_json_string(entry, prepared.entries.emplace_back());
  }

  void append_row(std::size_t row, std::span<const Cell> sparse) {
    const std::size_t begin = out_.size();
    const auto append_sparse_before = [&](const PreparedColumn* end) {
      for (; !sparse.empty() && sparse.front().column < end; sparse = sparse.subspan(1)) {
        out_.append(sparse.front().column->key);
        cells_.append(sparse.front().value, out_);
      }
    };
    for (const PreparedColumn* column : dense_) {
      append_sparse_before(column);
      const bool is_null = column->column->is_null(row);
      if (is_null && !column->field->prints_null(row)) continue;
      out_.append(column->key);
      is_null ? out_.append("null") : append_cell(*column, row);
    }
    append_sparse_before(columns_.data() + columns_.size());
    // Every key starts with a comma; the first one's becomes the brace.
    if (out_.size() == begin)
      out_.append('{');
    else
      out_.data()[begin] = '{';
    out_.append("}\n");
  }

  void append_cell(const PreparedColumn& prepared, std::size_t row) {
    const Column& column = *prepared.column;
    switch (prepared.kind) {
      case Kind::kString:
        return append_json_string(column.string_values()[row], out_);
      case Kind::kDictionary:
        return out_.append(prepared.entries[column.codes()[row]]);
      case Kind::kInt:
        return JsonCells::append_int(column.int_values()[row], out_);
      case Kind::kTimestamp:
        return cells_.append_timestamp(column.int_values()[row], out_);
      case Kind::kFloat:
        return cells_.append_float(column.float_values()[row], out_);
      case Kind::kBool:
        return out_.append(column.bool_values()[row] != 0 ? "true" : "false");
      case Kind::kNull:
      case Kind::kList:
      case Kind::kMixed:
        return cells_.append(column.view(row), out_);
    }
  }

  OutputBuffer& out_;
  JsonCells cells_;
  std::vector<PreparedColumn> columns_;
  std::vector<const PreparedColumn*> dense_;
  std::vector<std::vector<Cell>> sparse_;  // For each row of a block.
};

}  // namespace

std::unique_ptr<Writer> make_ndjson_writer(OutputBuffer& out) {
  return std::make_unique<NdjsonWriter>(out);
}

}  // namespace lynxdb::output
