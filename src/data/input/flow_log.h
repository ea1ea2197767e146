// Flow logs of a network in AWS (VPC Flow Logs) as lines of JSON.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "data/input/converter.h"
#include "data/input/row_writer.h"
#include "data/input/table_record.h"

namespace lynxdb::input {

// Files have a header of their own; lines without one have the fields of the default format.
// `account-id` becomes `account_id`; `start` is the time; `-` is no value.
class FlowLogLines final : public LineConverter {
 public:
  FlowLogLines();

  // Most other logs are told by their first byte.
  static bool may_begin_with(char first) { return first == '2' || (first >= 'a' && first <= 'z'); }
  // Whether `line` is a header or a line of the default format.
  static bool is_first_line(std::string_view line);

 private:
  void take_line(std::string_view line, std::string& out) override;
  void set_names();

  RowWriter rows_{{.absent = "-", .time_name = "start"}};
  std::size_t columns_ = 0;
  std::vector<TableCell> cells_;
};

}  // namespace lynxdb::input
