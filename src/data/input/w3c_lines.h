// Logs that name their columns in a comment, as lines of JSON: the W3C extended format of IIS,
// Exchange and CloudFront, and that of Zeek.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "data/input/converter.h"
#include "data/input/row_writer.h"
#include "data/input/table_record.h"

namespace lynxdb::input {

// `#Fields:` may come again with other columns. `cs-method` becomes `cs_method`, `cs(User-Agent)`
// `cs_User_Agent`; `date` and `time` make up `_time`, which is in UTC; `-` is no value. Other
// comments are left out.
class W3cLines final : public LineConverter {
 public:
  // Whether `line` names columns.
  static bool names_columns(std::string_view line);

 private:
  void take_line(std::string_view line, std::string& out) override;
  void take_comment(std::string_view line);
  void split(std::string_view line);

  RowWriter rows_{{.absent = "-", .zone = "Z"}};
  std::size_t columns_ = 0;
  bool has_commas_ = false;  // Between names and cells, as Exchange writes them.
  std::vector<TableCell> cells_;
};

}  // namespace lynxdb::input
