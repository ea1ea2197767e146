// Runs of NUL bytes in a log. A file system leaves them where data was not yet written at a power
// cut, and so does a writer whose file was truncated. The next line begins right after them.
//
// NULs at the start of a line are dropped. Within a line, a run ends the line if it is long, or if
// it has at least four bytes and an event or the line's end follows. Other NULs are part of the
// text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "data/input/converter.h"

namespace lynxdb::input {

// All runs of this length or more mean the same.
inline constexpr std::size_t kLongNulRunBytes = 64;

// For a stream. It holds back less than 200 bytes, however long a run is.
class NulRunConverter final : public RecordConverter {
 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;

  bool is_line_start_ = true;
};

// For text that begins with a line. Nullopt if nothing changes.
std::optional<std::string> without_nul_runs(std::string_view lines);

// That after lines_in_utf8() (encoding.h), in one pass if the lines are ASCII and have no NUL.
std::optional<std::string> repaired_lines(std::string_view lines, bool* met_invalid = nullptr);

// How many NULs a reader may drop from the end of an unfinished line, so that a run does not count
// towards the limit of its length.
std::size_t spare_nuls(std::string_view unfinished);

}  // namespace lynxdb::input
