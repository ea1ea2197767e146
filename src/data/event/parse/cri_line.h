// Lines of Kubernetes' container files, as its runtimes write them (CRI):
//
//   2026-01-05T10:00:00.123456789+01:00 stdout F text
//
// Long lines come in pieces: all but the last have P instead of F.
#pragma once

#include <optional>
#include <string_view>

namespace lynxdb::event {

// Borrowed from the line.
struct CriLine {
  std::string_view time;
  std::string_view stream;  // stdout or stderr
  std::string_view text;
  bool is_partial = false;  // The text goes on in the next line of the stream.
};

// Nullopt for every other kind of line, mostly after a look at one byte. The time is only seen to
// look like one. Reads one line: `text` ends at its line break.
std::optional<CriLine> read_cri_line(std::string_view line);

}  // namespace lynxdb::event
