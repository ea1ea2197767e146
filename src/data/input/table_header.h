// Whether a record is the header of a table: names of columns, and no line of a log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "data/input/table_record.h"

namespace lynxdb::input {

struct TableHeader {
  bool is_likely = false;
  bool has_all_names = false;    // Each its own; one may be missing, that of row numbers.
  bool has_plain_names = false;  // In the way of programs, or of people where a table is expected.
};

// `is_expected`: the name of the file says that it is a table.
TableHeader look_at_header(const std::vector<TableCell>& cells, const RecordSyntax& syntax,
                           bool is_expected);

// Tells the header of the next table from the rows of this one, as `cat a.csv b.csv` needs.
class HeaderChange {
 public:
  enum class Verdict : std::uint8_t { kRow, kHeader, kNextRowTells };

  HeaderChange() = default;
  explicit HeaderChange(const std::vector<TableCell>& header);

  // The first row shows which columns hold numbers or times.
  void note_row(const std::vector<TableCell>& cells);
  Verdict judge(const std::vector<TableCell>& cells) const;
  // For kNextRowTells.
  static bool confirms(std::size_t names, const std::vector<TableCell>& next_row);

 private:
  std::map<std::string, std::size_t, std::less<>> places_;
  std::size_t columns_ = 0;
  std::vector<bool> holds_values_;
};

// What is a value wherever it stands, and no name: digits without letters, or a time.
bool is_value(std::string_view text);

}  // namespace lynxdb::input
