// Events of Windows as XML, as `wevtutil qe ... /f:xml` and the event viewer write them, as lines
// of JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "data/input/converter.h"

namespace lynxdb::input {

// `<Event>` elements, one behind the other or in `<Events>`, in any number of lines. What stands in
// `<System>` and the data of an event are fields under their names. Memory: kRecordBytesMax for an
// event that did not end.
class EventXml final : public RecordConverter {
 public:
  static bool begins(std::string_view text);

  Trouble trouble() const override { return trouble_; }

 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;
  // How many bytes it took; npos when it takes more text to tell.
  std::size_t take_next(std::string_view text, bool is_end, std::string& out);
  std::size_t take_other(std::string_view text, bool is_end, std::string& out);
  void keep_as_text(std::string_view text, std::string& out);

  Trouble trouble_;
};

}  // namespace lynxdb::input
