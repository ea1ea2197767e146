// Windows events as text, from Event Viewer, `wevtutil qe /f:text` or PowerShell's Format-List.
#pragma once

#include <string>
#include <string_view>

#include "data/input/converter.h"

namespace lynxdb::input {

// A record begins with the same label as the first one. It becomes a line of JSON with its text as
// `_raw`, and a field for each `Label: value` above its description. Memory: kRecordBytesMax; a
// longer record is split.
class EventText final : public LineConverter {
 public:
  static bool begins(std::string_view text);

 private:
  void take_line(std::string_view line, std::string& out) override;
  void end_lines(std::string& out) override;

  std::string first_label_;
  std::string record_;
};

}  // namespace lynxdb::input
