#include "data/event/parse/container_lines.h"

#include <algorithm>
#include <cstdlib>

#include "data/event/parse/cri_line.h"
#include "data/event/parse/event_starts.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/trace_lines.h"
#include "data/event/parse/wrapper.h"
#include "data/event/time/timestamp.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view kDockerHead = R"({"log":")";
constexpr std::size_t kCriHeadBytesMax = 48;  // Time, stream and the first tag.

// Whether the character at `at` stands behind a backslash that escapes it.
bool is_escaped_at(std::string_view text, std::size_t at) {
  const std::size_t other = text.substr(0, at).find_last_not_of('\\');
  return (at - (other + 1)) % 2 == 1;
}

bool ends_with_escape(std::string_view text, char letter) {
  return text.ends_with(letter) && is_escaped_at(text, text.size() - 1);
}

// Docker writes its members in this order, without spaces; `attrs` may stand before `time`.
std::optional<ContainerLine> read_docker_line(std::string_view line) {
  constexpr std::string_view kStream = R"(","stream":")";
  constexpr std::string_view kTime = R"(,"time":")";
  constexpr std::string_view kEnd = "\"}";
  std::size_t end = line.find('"', kDockerHead.size());
  while (end != std::string_view::npos && is_escaped_at(line, end)) end = line.find('"', end + 1);
  if (end == std::string_view::npos) return std::nullopt;
  ContainerLine out;
  out.tail = line.substr(end);
  if (!out.tail.starts_with(kStream) || !out.tail.ends_with(kEnd)) return std::nullopt;
  out.stream = out.tail.substr(kStream.size(), 6);
  // Mostly the time follows at once, and nothing behind it could be another one.
  constexpr std::size_t kUsual = kStream.size() + std::string_view(R"(stdout")").size();
  const bool is_usual = out.tail.size() > kUsual && out.tail.substr(kUsual).starts_with(kTime) &&
                        out.tail.find(',', kUsual + 1) == std::string_view::npos;
  const std::size_t time = is_usual ? kUsual : out.tail.rfind(kTime);
  if ((out.stream != "stdout"sv && out.stream != "stderr"sv) || time == std::string_view::npos)
    return std::nullopt;
  out.time = out.tail.substr(time + kTime.size());
  if (out.time.size() < kEnd.size() || out.time.find('"') != out.time.size() - kEnd.size())
    return std::nullopt;
  out.time.remove_suffix(kEnd.size());
  out.head = line.substr(0, kDockerHead.size());
  out.text = line.substr(kDockerHead.size(), end - kDockerHead.size());
  out.is_docker = true;
  out.is_partial = !ends_with_escape(out.text, 'n');
  return out;
}

// What a program printed, as far as it tells a trace.
struct PrintedLine {
  std::string_view text;  // Without indentation and line end.
  std::size_t indent_bytes = 0;
};

PrintedLine printed_line(const ContainerLine& line) {
  std::string_view text = line.text;
  for (const char letter : {'n', 'r'}) {
    if (line.is_docker && ends_with_escape(text, letter)) text.remove_suffix(2);
  }
  const std::size_t size = text.size();
  while (true) {
    if (text.starts_with(' ') || text.starts_with('\t')) {
      text.remove_prefix(1);
    } else if (line.is_docker && text.starts_with('\\') &&
               (text.starts_with("\\t") || text.starts_with("\\u0009"))) {
      text.remove_prefix(text[1] == 't' ? 2 : 6);
    } else {
      return {.text = text, .indent_bytes = size - text.size()};
    }
  }
}

bool is_object_text(std::string_view text) { return text.starts_with('{') && text.ends_with('}'); }

// Some programs put a space before short levels, or before everything.
bool begins_like_event(std::string_view text) {
  if (is_object_text(text)) return true;
  if (text.starts_with('[')) text.remove_prefix(1);
  const std::string_view word = text.substr(0, text.find_first_of(" ]"));
  if (!word.empty() && (find_level(word).size() == word.size() || is_level(word))) return true;
  constexpr std::int64_t kAnyTime = 1'700'000'000'000'000'000;
  for (const std::int64_t clock_ns : {std::int64_t{0}, kAnyTime}) {
    const auto time = find_timestamp(text, {.receipt_ns = kAnyTime, .clock_before_ns = clock_ns});
    if (time && time->begin == 0) return true;
  }
  return false;
}

bool is_of_trace(const PrintedLine& line) {
  if (line.indent_bytes == 0) return goes_on_with_trace(line.text);
  // .NET indents messages this far, and they may begin with any word. No level is padded so much.
  constexpr std::size_t kMessageIndent = 6;
  return (line.indent_bytes >= kMessageIndent && !is_object_text(line.text)) ||
         !begins_like_event(line.text);
}

// Empty lines and closing brackets stand within traces and at their end.
bool may_end_trace(std::string_view text) {
  return text.empty() || (text.size() == 1 && (text[0] == '}' || text[0] == ']'));
}

bool are_near(std::string_view time, std::string_view other, std::int64_t apart_max_ns) {
  if (time == other) return true;
  const std::optional<FoundTimestamp> a = iso_timestamp_at(time, {});
  const std::optional<FoundTimestamp> b = iso_timestamp_at(other, {});
  return a && b && std::abs(a->ns - b->ns) <= apart_max_ns;
}

// `api-1  | TIME text`: the name or the time may lack. The name stands for the stream.
std::optional<ContainerLine> read_prefixed_line(std::string_view line) {
  ContainerLine out;
  out.text = line;
  if (const std::optional<Wrapper> named = unwrap_name(line)) {
    out.text = named->event;
    out.stream = line.substr(0, line.find_first_of(" ]"));
  }
  out.time = leading_stamp(out.text);
  if (out.time.empty()) return out.stream.empty() ? std::nullopt : std::optional(out);
  out.text.remove_prefix(std::min(out.time.size() + 1, out.text.size()));
  return out;
}

}  // namespace

std::optional<ContainerLine> read_container_line(std::string_view line) {
  if (line.starts_with(kDockerHead)) return read_docker_line(line);
  const std::optional<CriLine> cri = read_cri_line(line);
  if (!cri) return std::nullopt;
  return ContainerLine{.head = line.substr(0, line.size() - cri->text.size()),
                       .text = cri->text,
                       .tail = {},
                       .stream = cri->stream,
                       .time = cri->time,
                       .is_docker = false,
                       .is_partial = cri->is_partial};
}

std::optional<ContainerLine> read_any_line(std::string_view line) {
  const std::optional<ContainerLine> of_file = read_container_line(line);
  return of_file ? of_file : read_prefixed_line(line);
}

std::string_view printed_text(const ContainerLine& line, Arena& arena) {
  if (!line.is_docker) return line.text;
  std::string_view text = line.text;
  for (const char letter : {'n', 'r'})
    if (ends_with_escape(text, letter)) text.remove_suffix(2);
  const bool has_escapes = text.find('\\') != std::string_view::npos;
  // The text stands between its quotes, and only a valid string can be unescaped.
  JsonString checked;
  if (!has_escapes ||
      !JsonReader({line.text.data() - 1, line.text.size() + 2}).read_string(checked))
    return text;
  return unescaped({.raw = text, .has_escapes = true}, arena);
}

bool are_written_together(const ContainerLine& first, const ContainerLine& next) {
  constexpr std::int64_t kApartMaxNs = 500'000'000;
  return first.stream == next.stream && first.is_docker == next.is_docker &&
         are_near(first.time, next.time, kApartMaxNs);
}

bool goes_on_in_container(std::string_view previous, std::string_view line) {
  const std::optional<ContainerLine> next = read_any_line(line);
  if (!next) return false;
  const PrintedLine printed = printed_line(*next);
  // Most lines are of no trace, and then only a piece of CRI's goes on in them.
  const bool may_be_of_trace = may_end_trace(printed.text) || is_of_trace(printed);
  if (!may_be_of_trace && (next->is_docker || previous.substr(0, kCriHeadBytesMax).find(" P") ==
                                                  std::string_view::npos))
    return false;
  const std::optional<ContainerLine> first = read_any_line(previous);
  if (!first || first->stream != next->stream || first->is_docker != next->is_docker) return false;
  // Shippers write Docker's members, too, and leave out the line end: only all lines of an input
  // tell whether one is a piece (data/input/container_pieces.h).
  if (first->is_partial) return !first->is_docker;
  const PrintedLine before = printed_line(*first);
  if (is_object_text(before.text)) return false;
  // An empty line stays with the message above it, because a trace may follow.
  const bool goes_on =
      printed.text.empty() || (may_end_trace(printed.text) ? is_of_trace(before) : may_be_of_trace);
  constexpr std::int64_t kApartMaxNs = 5'000'000'000;
  return goes_on && are_near(first->time, next->time, kApartMaxNs);
}

bool continues_message(std::string_view line) {
  ContainerLine plain;
  plain.text = line;
  const PrintedLine printed = printed_line(plain);
  return may_end_trace(printed.text) || is_of_trace(printed);
}

std::string_view docker_lines_as_one(std::string_view lines, Arena& arena) {
  if (!lines.starts_with(kDockerHead)) return lines;
  char* const begin = arena.allocate(lines.size());
  char* out = begin;
  std::string_view tail;
  for (std::string_view rest = lines; !rest.empty();) {
    const std::string_view text = base::take_line(rest);
    if (is_blank(text)) continue;
    const std::optional<ContainerLine> line = read_container_line(text);
    if (!line || !line->is_docker) return lines;
    if (out == begin) {
      out = std::ranges::copy(line->head, out).out;
      tail = line->tail;
    }
    out = std::ranges::copy(line->text, out).out;
  }
  return {begin, std::ranges::copy(tail, out).out};
}

}  // namespace lynxdb::event
