// Rows of named cells as lines of JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/record_fields.h"
#include "data/input/table_record.h"
#include "data/input/time_columns.h"
#include "platform/base/json.h"
#include "platform/base/text_search.h"

namespace lynxdb::input {

// Cells in quotes are strings, but for numbers that need them for their commas; others are numbers,
// true and false where they look so. Ids with leading zeros or more than 18 digits stay strings.
// Empty cells are left out. A cell without a name is `column7`.
class RowWriter {
 public:
  struct Options {
    bool has_decimal_commas = false;  // 1,5 is a number; else 1,234 is one above a thousand...
    bool has_grouping_dots = false;   // ...as is 1.234 among decimal commas.
    bool quotes_all = false;          // Cells in quotes are like others.
    std::string_view absent = {};     // How a cell says that it has no value.
    std::string_view zone = {};       // Of the times that are made of two columns.
    std::string_view time_name = {};  // Of the column with the time, if it is known.
    // Zones in names, Kibana's dash, and whole numbers with spaces.
    bool reads_exports = false;
  };

  RowWriter() = default;
  explicit RowWriter(Options options) : options_(options) {}

  void set_names(std::vector<std::string> names);
  bool has_names() const { return !names_.empty(); }
  void append(const std::vector<TableCell>& cells, std::string& out);
  // Whether the row has a time that begins with its year, and so needs no other row to be read.
  bool has_iso_time(const std::vector<TableCell>& cells) const;
  // Whether a line may have the word although no cell has it.
  bool adds_text(const base::SubstringFinder& word) const;
  // Whether Options::reads_exports has changed a row so far.
  bool has_read_export() const { return has_read_export_; }
  // Appends `text` as JSON if it is a number with a decimal comma or grouped digits.
  bool append_local_number(std::string_view text, std::string& out) const;

 private:
  void find_time(const std::vector<TableCell>& cells);
  std::string time_of(const std::vector<TableCell>& cells) const;
  void add_named_zone(std::string& time) const;
  bool append_spaced_number(std::string_view text, std::size_t column, std::string& out) const;
  void append_value(const TableCell& cell, std::string& out) const;
  bool append_with_minus_sign(std::string_view text, std::string& out) const;

  Options options_;
  std::vector<std::string> names_;
  std::vector<std::string> keys_;  // The names as JSON, with their colons.
  TimeColumns time_;
  std::string named_zone_;  // In the names of those columns.
  bool is_kibana_ = false;
  bool has_read_export_ = false;
  std::size_t rows_searched_ = 0;  // For it.
};

using base::is_json_number;

}  // namespace lynxdb::input
