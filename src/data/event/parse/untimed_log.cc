#include "data/event/parse/untimed_log.h"

#include <algorithm>

#include "data/event/parse/container_lines.h"
#include "data/event/parse/event_starts.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/trace_lines.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

// Lines that occur only in stack traces.
bool proves_stack_trace(std::string_view previous, std::string_view line) {
  if (line.starts_with("goroutine ")) return line.ends_with("]:");
  if (line.starts_with("Traceback (most recent call last):")) return true;
  if (!base::is_space(line.front())) return false;
  line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
  return line.starts_with("at ") && tells_exception(previous);
}

}  // namespace

std::string_view level_prefix(std::string_view line) {
  const std::size_t begin = line.starts_with('[') ? 1 : 0;
  std::size_t end = begin;
  while (end < line.size() && base::is_alpha(line[end])) ++end;
  if (end == begin || end + 1 >= line.size() || line[end] == '=') return {};
  // The marks after a word decide whether it is a level.
  constexpr std::size_t kMarkBytes = 4;
  const std::string_view level = level_of_text(line.substr(0, end + kMarkBytes), std::nullopt);
  return level.data() == line.data() + begin ? line.substr(0, end + 1) : std::string_view();
}

std::optional<UntimedLog> detect_untimed_log(std::string_view sample) {
  constexpr std::size_t kSampledLinesMax = 1'000;
  constexpr std::size_t kLeadingDocumentsMax = 8;
  UntimedLog log;
  std::size_t lines = 0;
  std::size_t levels = 0;
  std::size_t documents = 0;
  bool has_long_event = false;
  bool follows_level = false;
  std::string_view previous;
  while (!sample.empty() && lines < kSampledLinesMax) {
    const std::string_view line = base::take_line(sample);
    if (is_blank(line)) continue;
    ++lines;
    // JSON lines are faster to read without joining.
    if (line.front() == '{' && ++documents == lines && lines == kLeadingDocumentsMax) break;
    const bool is_known = std::ranges::any_of(
        log.level_prefixes, [line](std::string_view prefix) { return line.starts_with(prefix); });
    const std::string_view prefix = is_known ? std::string_view() : level_prefix(line);
    if (!prefix.empty()) log.level_prefixes.push_back(prefix);
    const bool has_level = is_known || !prefix.empty();
    levels += has_level ? 1 : 0;
    if (!has_level && !has_long_event)
      has_long_event =
          proves_stack_trace(previous, line) || (follows_level && continues_message(line));
    follows_level = has_level;
    previous = line;
  }
  if (2 * documents > lines || (!has_long_event && 2 * levels <= lines)) return std::nullopt;
  return log;
}

}  // namespace lynxdb::event
