// Whether a record is the header of a table: names of columns, and no line of a log.
#pragma once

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

// What is a value wherever it stands, and no name: digits without letters, or a time.
bool is_value(std::string_view text);

}  // namespace lynxdb::input
