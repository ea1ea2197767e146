#include "ingest/protocols/loki/line_marks.h"

#include <algorithm>
#include <array>

#include "data/event/json_spacing.h"
#include "data/event/parse/json_reader.h"
#include "data/event/stream_marks.h"

namespace lynxdb::protocols::loki {
namespace {

constexpr std::size_t kLineEndBytesMax = 64;

// Only these lose their spaces (ingest/core/records.cc).
bool is_one_object(std::string_view line) {
  event::JsonReader reader(line);
  return reader.skip_value() && reader.at_end();
}

bool has_only_bare_warn(std::string_view line) {
  constexpr std::array<std::string_view, 5> kDetected = {"WARN:", "WARNING", "=WARN", "=\"WARN",
                                                         "warn"};
  const auto has = [line](std::string_view text) { return line.find(text) != line.npos; };
  return has("WARN") && std::ranges::none_of(kDetected, has);
}

}  // namespace

void append_line_marks(std::string_view line, std::string& marks) {
  const std::size_t end = line.find_last_not_of("\r\n") + 1;
  if (end < line.size())
    event::append_mark(event::Mark::kLineEnd, line.substr(end, kLineEndBytesMax), marks);
  line = line.substr(0, end);
  if (!line.starts_with('{')) {
    if (has_only_bare_warn(line)) event::append_mark(event::Mark::kBareWarn, "", marks);
    return;
  }
  const std::string spacing = event::spacing_of(line);
  // A style changes nothing in a line that has kept its spaces.
  if (spacing.size() == 1 || (!spacing.empty() && is_one_object(line)))
    event::append_mark(event::Mark::kSpacing, spacing, marks);
}

}  // namespace lynxdb::protocols::loki
