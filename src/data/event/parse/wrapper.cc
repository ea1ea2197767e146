#include "data/event/parse/wrapper.h"

#include <algorithm>

#include "data/event/parse/cri_line.h"
#include "data/event/parse/text.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kNameBytesMax = 128;

// The texts of the lines one behind the other; where a text ends, so does a line.
std::string_view joined_text(std::string_view lines, Arena& arena) {
  char* const begin = arena.allocate(lines.size());
  char* out = begin;
  std::string_view open_stream;  // Whose text goes on.
  while (!lines.empty()) {
    const std::string_view line = base::take_until(lines, '\n');
    const std::optional<CriLine> piece = read_cri_line(line);
    const std::string_view text = piece ? piece->text : line;
    const bool goes_on = piece && piece->stream == open_stream;
    if (out != begin && !goes_on) *out++ = '\n';
    out = std::copy(text.begin(), text.end(), out);
    open_stream = piece && piece->is_partial ? piece->stream : std::string_view();
  }
  return {begin, static_cast<std::size_t>(out - begin)};
}

// 2026-01-05T10:00:00.123456789+01:00 stdout F text
std::optional<Wrapper> unwrap_cri(std::string_view text, const TimestampDefaults& defaults,
                                  Arena& arena) {
  const std::optional<CriLine> line = read_cri_line(text);
  if (!line) return std::nullopt;
  const std::optional<FoundTimestamp> time = iso_timestamp_at(line->time, defaults);
  if (!time || time->end != line->time.size()) return std::nullopt;
  Wrapper out;
  out.time_ns = time->ns;
  out.stream = line->stream;
  out.event = text.find('\n') == std::string_view::npos ? line->text : joined_text(text, arena);
  return out;
}

bool has_nanoseconds(std::string_view time) {
  constexpr std::size_t kPoint = 19;
  constexpr std::size_t kDigits = 9;
  return time.size() > kPoint + kDigits && time[kPoint] == '.' &&
         std::ranges::all_of(time.substr(kPoint + 1, kDigits), base::is_digit);
}

// Formats that are told by how they begin: klog's `E0105 10:00:00`, and access logs.
bool has_header(std::string_view event) {
  if (base::is_digit(event.front())) return event.find("] \"") != std::string_view::npos;
  return event.size() > 8 && base::is_digit(event[1]) && event[5] == ' ' && event[8] == ':';
}

// `2026-01-05T10:00:00.123456789Z {...}`, as `kubectl logs --timestamps` writes it. Other text
// needs no unwrapping: its time is found as that of any text.
std::optional<Wrapper> unwrap_timestamp(std::string_view text, std::size_t space,
                                        const TimestampDefaults& defaults) {
  const std::optional<FoundTimestamp> time = iso_timestamp_at(text, defaults);
  if (!time || time->end != space) return std::nullopt;
  Wrapper out;
  out.time_ns = time->ns;
  out.event = text.substr(space + 1);
  return out;
}

// `[pod/api-7d9/api] text`, as `kubectl logs --prefix` writes it.
std::optional<Wrapper> unwrap_pod(std::string_view text) {
  constexpr std::string_view kBegin = "[pod/";
  if (!text.starts_with(kBegin)) return std::nullopt;
  const std::size_t end = text.find("] ");
  if (end > 4 * kNameBytesMax) return std::nullopt;  // npos, too.
  const std::string_view names = text.substr(kBegin.size(), end - kBegin.size());
  const std::size_t slash = names.find('/');
  if (slash == std::string_view::npos || names.find_first_of(" [") != std::string_view::npos)
    return std::nullopt;
  Wrapper out;
  out.pod = names.substr(0, slash);
  out.container = names.substr(slash + 1);
  out.event = text.substr(end + 2);
  return out;
}

bool is_name_char(char c) {
  return base::is_alphanumeric(c) || c == '-' || c == '_' || c == '.' || c == '@';
}

// `api-1`, `web_2`
bool ends_with_number(std::string_view name) {
  const std::size_t mark = name.find_last_not_of("0123456789");
  return mark != std::string_view::npos && mark + 1 < name.size() &&
         (name[mark] == '-' || name[mark] == '_');
}

// `api-1  | text`, as `docker compose logs` writes it. Those of a swarm name the node, too:
// `web.1.x7k@node-2    | text`.
std::optional<Wrapper> unwrap_compose(std::string_view text) {
  std::size_t end = 0;
  while (end < text.size() && is_name_char(text[end])) ++end;
  if (end == 0 || end >= text.size() || text[end] != ' ') return std::nullopt;
  std::size_t bar = end;
  while (bar < text.size() && text[bar] == ' ') ++bar;
  if (bar == text.size() || text[bar] != '|') return std::nullopt;
  const std::string_view name = text.substr(0, end);
  std::string_view event = text.substr(bar + 1);
  if (end > kNameBytesMax || !(event.empty() || event.front() == ' ')) return std::nullopt;
  // Compose leaves two spaces or more; other tables have words before their bars, too.
  if (bar - end < 2 && !ends_with_number(name)) return std::nullopt;
  if (is_level(name)) return std::nullopt;
  event.remove_prefix(std::min<std::size_t>(event.size(), 1));
  Wrapper out;
  const std::size_t at = name.find('@');
  out.container = name.substr(0, at);
  if (at != std::string_view::npos && at + 1 < name.size()) out.host = name.substr(at + 1);
  out.event = event;
  return out;
}

}  // namespace

std::optional<Wrapper> unwrap(std::string_view text, const TimestampDefaults& defaults,
                              Arena& arena) {
  const char first = text.front();
  if (base::is_digit(first)) {
    constexpr std::size_t kSeconds = 19;  // Of an ISO 8601 time, with its date.
    if (text.size() <= kSeconds || text[10] != 'T') return std::nullopt;
    const std::size_t space = text.find(' ', kSeconds);
    if (space >= text.size() - 1) return std::nullopt;  // npos, too.
    const char next = text[space + 1];
    if (next == 's') return unwrap_cri(text, defaults, arena);
    const bool is_wrapped = next == '{' || (has_nanoseconds(text.substr(0, space)) &&
                                            has_header(text.substr(space + 1)));
    return is_wrapped ? unwrap_timestamp(text, space, defaults) : std::nullopt;
  }
  return unwrap_name(text);
}

std::optional<Wrapper> unwrap_name(std::string_view text) {
  if (text.starts_with('[')) return unwrap_pod(text);
  return !text.empty() && base::is_alpha(text.front()) ? unwrap_compose(text) : std::nullopt;
}

std::string_view leading_stamp(std::string_view line) {
  constexpr std::size_t kZone = 29;  // Where it stands.
  if (line.size() <= kZone || line[10] != 'T' || !has_nanoseconds(line)) return {};
  const std::size_t end = kZone + (line[kZone] == 'Z' ? 1 : std::string_view("+01:00").size());
  const bool is_apart = end == line.size() || (end < line.size() && line[end] == ' ');
  return is_apart ? line.substr(0, end) : std::string_view();
}

}  // namespace lynxdb::event
