#include "data/event/parse/event_starts.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "data/event/parse/container_lines.h"
#include "data/event/parse/guessed_time.h"
#include "data/event/parse/syslog_scan.h"
#include "data/event/parse/text.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/trace_lines.h"
#include "data/event/parse/untimed_log.h"
#include "data/event/parse/wrapper.h"
#include "data/event/time/clock_lines.h"
#include "data/event/time/timestamp.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

// More words than these before the first time: it is one of many things in a line.
constexpr std::size_t kWordsMax = 2;

using base::without_line_end;

// The line that begins `text`, with its LF.
std::string_view first_line(std::string_view text) {
  const std::size_t at = text.find('\n');
  return at == std::string_view::npos ? text : text.substr(0, at + 1);
}

std::string_view first_text_line(std::string_view text) {
  while (!text.empty() && is_blank(first_line(text))) text.remove_prefix(first_line(text).size());
  return without_line_end(first_line(text));
}

// A record of its own among lines of text.
bool is_document(std::string_view line) {
  return line.size() > 1 && line.front() == '{' && line.back() == '}';
}

// The last line may be cut.
bool has_only_documents(std::string_view lines) {
  if (!is_document(without_line_end(first_line(lines)))) return false;
  while (!lines.empty()) {
    const std::string_view line = first_line(lines);
    if (!is_document(without_line_end(line))) return line.starts_with('{') && !line.ends_with('\n');
    lines.remove_prefix(line.size());
  }
  return true;
}

// An event of pairs, which begins with its level even where it has no time.
bool begins_with_pairs(std::string_view line) {
  return line.starts_with("level=") || line.starts_with("lvl=");
}

// `<13>...`, as syslog sends each of its messages.
bool begins_with_priority(std::string_view line) { return take_priority(line).has_value(); }

// Colours of a terminal stand before what they colour.
std::string_view without_colour(std::string_view line) {
  while (line.starts_with("\x1b[")) {
    const std::size_t end = line.find('m');
    if (end == std::string_view::npos || end > 16) break;
    line.remove_prefix(end + 1);
  }
  return line;
}

// Lines of several programs come one among the other: the line before may be of another one.
bool names_its_program(std::string_view before_time) {
  if (before_time.starts_with("[pod/")) return true;
  return before_time.find('|') != std::string_view::npos &&
         !is_level(before_time.substr(0, before_time.find_first_of(" |")));
}

// `api-1  | text`. Names without a number may be those of a table in a message.
bool is_line_of_replica(std::string_view line) {
  const std::optional<Wrapper> named = unwrap_name(line);
  return named && !named->container.empty() && base::is_digit(named->container.back());
}

std::size_t indent_of(std::string_view line) {
  return std::min(line.find_first_not_of(" \t"), line.size());
}

std::string_view take_spaced_word(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_of(" \t"), text.size());
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(std::min(text.find_first_not_of(" \t", end), text.size()));
  return word;
}

// `[main]`, `(7)`, `<34>1`, `[Service Thread]`: up to the bracket that closes.
bool take_group(std::string_view& text) {
  constexpr std::string_view kOpen = "[(<";
  constexpr std::string_view kClose = "])>";
  const std::size_t kind = kOpen.find(text.front());
  if (kind == std::string_view::npos) return false;
  const std::size_t end = text.find(kClose[kind]);
  if (end == std::string_view::npos) return false;
  text.remove_prefix(end + 1);
  (void)take_spaced_word(text);
  return true;
}

bool is_mark(char c) { return !base::is_alpha(c) && !base::is_digit(c) && c != '\'' && c != '"'; }

bool says_level(std::string_view word) { return !find_level(word).empty(); }

// `time="`, as logrus writes it, behind other pairs perhaps.
bool ends_with_quoted_time_key(std::string_view text) {
  const std::string_view key = text.substr(text.rfind(' ') + 1);
  return key == "time=\"" || key == "ts=\"" || key == "timestamp=\"" || key == "t=\"";
}

// The words before the time of a new event: marks, groups in brackets and levels are none, nor are
// pairs before one that names the time. Nullopt when the time is a quoted one.
std::optional<std::size_t> words_before(std::string_view text) {
  if (is_double_colon_header(text)) return 0;
  if (ends_with_quoted_time_key(text)) text.remove_suffix(1);
  std::string_view rest = text;
  if (text.ends_with('=')) {  // time=..., perhaps behind other pairs; no part of an address.
    if (text.find_first_of("?&/") != std::string_view::npos) return std::nullopt;
    return take_spaced_word(rest).find('=') == std::string_view::npos ? 1 : 0;
  }
  std::size_t words = 0;
  while (!rest.empty()) {
    if (take_group(rest)) continue;
    const std::string_view word = take_spaced_word(rest);
    if (rest.empty() && (word.back() == '"' || word.back() == '\'')) return std::nullopt;
    if (!std::ranges::all_of(word, is_mark) && !says_level(word)) ++words;
  }
  return words;
}

// Whether a time behind `text` is one that a message speaks of: `token expired at`, `since`.
bool is_sentence(std::string_view text) {
  constexpr std::array<std::string_view, 12> kBeforeTimes = {
      "at", "on", "since", "until", "before", "after", "from", "to", "for", "is", "was", "of"};
  // Two plain words may be a host and a program, unless a label stands before them.
  std::size_t plain_words = 0;
  const std::size_t plain_words_max = text.substr(0, text.find(' ')).ends_with(':') ? 1 : 2;
  std::string_view word;
  while (!text.empty()) {
    word = take_spaced_word(text);
    const bool is_plain =
        !word.empty() && std::ranges::all_of(word, [](char c) { return c >= 'a' && c <= 'z'; });
    plain_words = is_plain ? plain_words + 1 : 0;
    if (plain_words > plain_words_max) return true;
  }
  return std::ranges::find(kBeforeTimes, word) != kBeforeTimes.end();
}

// `Jan 14, 2025 10:00:00 AM org.example.Main run`
bool begins_like_java_logging(std::string_view line, const FoundTimestamp& time) {
  return time.begin == 0 && base::is_alpha(line.front()) &&
         line.substr(0, time.end).find(", 2") != std::string_view::npos;
}

// Lines of a sample whose time stands behind more words than that of the first event.
struct LateTimes {
  std::size_t lines = 0;
  std::size_t words_max = 0;
  bool has_sentences = false;

  void add(std::string_view before_time, std::size_t words) {
    ++lines;
    words_max = std::max(words_max, words);
    has_sentences = has_sentences || before_time.ends_with(": ") || is_sentence(before_time);
  }
};

// MySQL's log of slow queries: an event is what is told of a query, and the query. Within a second
// the first line may be missing.
constexpr std::string_view kSlowQueryTime = "# Time: ";
constexpr std::string_view kSlowQueryUser = "# User@Host: ";

bool is_slow_log(std::string_view sample) {
  return sample.starts_with(kSlowQueryUser) ||
         sample.find("\n# User@Host: ") != std::string_view::npos;
}

// An access log's line: `1.2.3.4 - amy [15/Jan/2026:10:30:00 +0000] "GET / ..."`.
bool is_access_line(std::string_view line, const FoundTimestamp& time) {
  return line.substr(0, time.begin).ends_with(" [") && line.substr(time.end).starts_with("] \"");
}

bool begins_traceback(std::string_view line) {
  return line.starts_with("Traceback (most recent call");
}

// A logger puts a traceback below a warning, an error or a debug message. Below an INFO line it is
// nearly always a crash.
bool is_python_crash(std::string_view previous, std::string_view line, bool are_wrapped) {
  if (are_wrapped) {
    const std::optional<ContainerLine> next = read_any_line(line);
    const auto first =
        next && begins_traceback(next->text) ? read_any_line(previous) : std::nullopt;
    return first && is_python_crash(first->text, next->text, false);
  }
  return begins_traceback(line) && base::equal_ignoring_case(find_level(previous), "info");
}

}  // namespace

bool is_blank(std::string_view line) {
  return std::ranges::all_of(line, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
}

bool is_mysql_banner(std::string_view line) {
  return without_line_end(line).ends_with(" started with:") &&
         line.find(", Version: ") != std::string_view::npos;
}

EventStarts::Pattern EventStarts::Pattern::of(std::string_view start) {
  std::array<unsigned char, kBytes> mask{};
  std::array<unsigned char, kBytes> value{};
  for (std::size_t i = 0; i < std::min(start.size(), kBytes); ++i) {
    const char c = start[i];
    mask[i] = base::is_digit(c) ? 0xf0 : base::is_alpha(c) ? 0xc0 : 0xff;
    value[i] = static_cast<unsigned char>(static_cast<unsigned char>(c) & mask[i]);
  }
  Pattern pattern;
  std::memcpy(pattern.mask.data(), mask.data(), kBytes);
  std::memcpy(pattern.value.data(), value.data(), kBytes);
  return pattern;
}

void EventStarts::add_pattern(std::string_view line, const FoundTimestamp& time) {
  constexpr std::size_t kTellingBytes = 8;  // Fewer would fit what is no time.
  const std::size_t end_of_pattern = std::min(time.end, Pattern::kBytes);
  if (patterns_size_ == patterns_.size() || end_of_pattern < time.begin + kTellingBytes) return;
  add_pattern(Pattern::of(line.substr(0, end_of_pattern)));
}

void EventStarts::add_pattern(const Pattern& pattern) {
  if (patterns_size_ == patterns_.size()) return;
  const auto end = patterns_.begin() + static_cast<std::ptrdiff_t>(patterns_size_);
  if (std::find(patterns_.begin(), end, pattern) == end) patterns_[patterns_size_++] = pattern;
}

EventStarts EventStarts::of_programs(std::string_view line) {
  EventStarts starts;
  starts.joins_ = starts.has_pieces_ = starts.has_names_ = unwrap_name(line).has_value();
  return starts;
}

// A year is only there so that times without one are found.
TimestampDefaults EventStarts::time_defaults() const {
  constexpr std::int64_t kAnyTime = 1'700'000'000'000'000'000;
  return {.receipt_ns = kAnyTime, .clock_before_ns = has_clocks_ ? kAnyTime : 0};
}

EventStarts EventStarts::learn(std::string_view sample, bool has_clocks) {
  EventStarts starts = of_times(sample, has_clocks);
  if (!starts.joins_ && !has_clocks) starts = of_untimed(sample);
  if (starts.has_pieces_ && !starts.is_slow_log_) starts.learn_streams(sample);
  return starts;
}

EventStarts EventStarts::at_level_10() const {
  EventStarts starts = *this;
  starts.knows_crashes_ = false;
  starts.streams_.clear();
  return starts;
}

// Each stream is learned from what the program printed to it, as if that were a file.
void EventStarts::learn_streams(std::string_view sample) {
  constexpr std::size_t kLinesMax = 200;
  std::map<std::string_view, std::string> texts;
  Arena arena;
  bool has_other_errors = false;
  for (std::size_t seen = 0; seen < kLinesMax && !sample.empty(); ++seen) {
    const std::string_view whole_line = first_line(sample);
    sample.remove_prefix(whole_line.size());
    const std::optional<ContainerLine> line = read_any_line(without_line_end(whole_line));
    if (!line || is_document(line->text) || line->text.ends_with("}\\n")) continue;
    const std::string_view text = printed_text(*line, arena);
    std::string& printed = texts[line->stream];
    if (line->stream == "stderr")
      has_other_errors = (has_other_errors || printed.empty()) && !tells_exception(text);
    printed.append(text) += '\n';
  }
  for (const auto& [stream, text] : texts) {
    EventStarts own = of_times(text, has_clocks_alone(text));
    if (!own.joins_ || own.has_pieces_) continue;
    own.stream_ = stream;
    streams_.push_back(std::move(own));
  }
  // A program that logs to stdout leaves its uncaught exceptions on stderr.
  if (streams_.size() == 1 && streams_[0].stream_ == "stdout" && !has_other_errors) {
    streams_.push_back(EventStarts(streams_[0]));
    streams_.back().stream_ = "stderr";
  }
}

// Whether `line` is an unindented line of the message above it. Its look does not tell, but in a
// stream whose events begin with a time, it has none.
bool EventStarts::goes_on_with_message(std::string_view previous, std::string_view line) const {
  if (streams_.empty()) return false;
  const std::optional<ContainerLine> next = read_any_line(line);
  const auto own =
      next ? std::ranges::find(streams_, next->stream, &EventStarts::stream_) : streams_.end();
  if (own == streams_.end() || own->begins_as_learned(next->text)) return false;
  Arena arena;
  const std::string_view text = printed_text(*next, arena);
  if (indent_of(text) > 0 || own->begins_otherwise(text)) return false;
  const std::optional<ContainerLine> first = read_any_line(previous);
  if (!first || !are_written_together(*first, *next)) return false;
  const std::string_view above = printed_text(*first, arena);
  // Another library may log with a level and no time.
  return !is_document(above) && (level_prefix(text).empty() || tells_exception(above));
}

EventStarts EventStarts::of_untimed(std::string_view sample) {
  const std::string_view first = first_text_line(sample);
  if (is_line_of_replica(first) || first.starts_with("[pod/")) return of_programs(first);
  EventStarts starts;
  const std::optional<UntimedLog> log = detect_untimed_log(sample);
  if (!log) return starts;
  starts.joins_ = starts.is_untimed_ = true;
  for (const std::string_view prefix : log->level_prefixes) {
    if (prefix.size() > Pattern::kBytes) continue;
    Pattern exact;
    std::memset(exact.mask.data(), 0xff, prefix.size());
    std::memcpy(exact.value.data(), prefix.data(), prefix.size());
    starts.add_pattern(exact);
  }
  return starts;
}

EventStarts EventStarts::of_times(std::string_view sample, bool has_clocks) {
  constexpr std::size_t kLinesMax = 1'000;
  // Of lines that are not indented and have no time, for each that has one: more are a list.
  constexpr std::size_t kUntimedMax = 50;
  EventStarts starts;
  if (is_slow_log(sample)) {
    starts.joins_ = starts.has_pieces_ = starts.is_slow_log_ = true;
    return starts;
  }
  const std::string_view first = first_text_line(sample);
  const std::optional<ContainerLine> container = read_container_line(first);
  starts.has_pieces_ = container.has_value() || !leading_stamp(first).empty();
  if (container && container->is_docker) {
    starts.joins_ = starts.is_docker_ = true;
    return starts;
  }
  if (has_only_documents(sample)) return {};
  starts.has_clocks_ = has_clocks;
  const TimestampDefaults defaults = starts.time_defaults();
  std::size_t seen = 0;
  std::size_t timed = 0;
  std::size_t untimed = 0;
  std::size_t own_levels = 0;
  LateTimes late;
  bool has_indented = false;
  bool begins_within = true;  // All lines before the first time may be the rest of an event.
  bool is_behind_time = false;
  while (!sample.empty() && seen < kLinesMax) {
    const std::string_view whole_line = first_line(sample);
    sample.remove_prefix(whole_line.size());
    const std::string_view line = without_line_end(whole_line);
    if (is_blank(line)) continue;
    ++seen;
    const std::string_view text = without_colour(line);
    const bool was_behind_time = std::exchange(is_behind_time, false);
    if (seen == 1 && find_timestamp(text, defaults)) starts.indent_ = indent_of(line);
    if (indent_of(line) > starts.indent_) {
      has_indented = true;
      continue;
    }
    const std::optional<FoundTimestamp> time = is_document(line) || starts.is_message(text)
                                                   ? std::nullopt
                                                   : find_timestamp(text, defaults);
    const std::string_view before = text.substr(0, time ? time->begin : 0);
    if (names_its_program(before)) return of_programs(line);
    const std::size_t words_max = timed == 0 ? kWordsMax : starts.words_before_;
    const std::optional<std::size_t> words = words_before(before);
    if (time && words && *words > words_max) late.add(before, *words);
    if (!time || is_access_line(text, *time) || !words || *words > words_max) {
      if (timed == 0) begins_within = false;
      if (!time && !is_document(line) && !begins_with_pairs(line)) ++untimed;
      // `INFO: started` belongs to the time in the line before; without one it is an event itself.
      std::string_view rest = text;
      if (!time && !was_behind_time && says_level(take_spaced_word(rest))) ++own_levels;
      continue;
    }
    if (timed++ == 0) {
      starts.words_before_ = *words;
      starts.has_sentences_ = is_sentence(before);
      starts.is_java_logging_ = begins_like_java_logging(text, *time);
    }
    is_behind_time = true;
    if (text.data() == line.data()) starts.add_pattern(line, *time);
  }
  // A single time is a rule only where it stands in front.
  const bool is_rule = timed > 1 || (timed == 1 && begins_within && starts.words_before_ == 0);
  const bool is_list = untimed > kUntimedMax * timed || own_levels > timed;
  // Where no line lacks a time, some may just have more words before it. A few sentences, and lines
  // among those of a trace, are messages that hold a date.
  const bool are_messages = late.lines <= timed && (late.has_sentences || has_indented);
  if (untimed == 0 && late.lines > 0 && !are_messages) {
    starts.words_before_ = std::max(starts.words_before_, late.words_max);
    starts.has_sentences_ = starts.has_sentences_ || late.has_sentences;
  }
  starts.joins_ = is_rule && !is_list;
  return starts.joins_ ? starts : EventStarts();
}

// Whether a date in `line` is part of a message, wherever it stands.
bool EventStarts::is_message(std::string_view line) const {
  return tells_exception(line) || (is_java_logging_ && !level_of_second_line(line).empty());
}

bool EventStarts::begins_otherwise(std::string_view line) const {
  if (is_slow_log_)
    return line.starts_with(kSlowQueryTime) || line.starts_with(kSlowQueryUser) ||
           is_mysql_banner(line);
  if (is_untimed_) return !is_blank(line) && !continues_message(without_line_end(line));
  if (is_docker_ || has_names_) return !is_blank(line);
  if (is_blank(line) || indent_of(line) > indent_) return false;
  if (line.front() == '{') return is_document(without_line_end(line));
  if (begins_with_pairs(line) || begins_with_priority(line)) return true;
  if (knows_crashes_ && !level_of_crash(without_colour(line)).empty()) return true;
  // Compose may print warnings of its own before the first line of a container.
  if (is_line_of_replica(line)) return true;
  line = without_colour(line);
  const std::optional<FoundTimestamp> time = find_timestamp(line, time_defaults());
  if (!time) return false;
  if (is_access_line(line, *time)) return true;
  const std::string_view before = line.substr(0, time->begin);
  const std::optional<std::size_t> words = words_before(before);
  if (!words || *words > words_before_ || is_message(line)) return false;
  return *words == 0 || has_sentences_ || !is_sentence(before);
}

bool EventStarts::begins_behind(std::string_view previous, std::string_view line) const {
  if (!begins(line))
    return knows_crashes_ && !has_pieces_ && is_python_crash(previous, line, false);
  if (is_slow_log_) return !previous.starts_with(kSlowQueryTime);
  if (!has_pieces_) return true;
  previous = without_line_end(previous);
  line = without_line_end(line);
  return (!goes_on_in_container(previous, line) && !goes_on_with_message(previous, line)) ||
         (joins_messages() && is_python_crash(previous, line, true));
}

EventStarts::Event EventStarts::take(std::string_view text, std::size_t bytes_max) const {
  std::string_view line = first_line(text);
  // Most events have one line, and look like those of the sample.
  if (!has_pieces_ && begins_as_learned(text) && begins_as_learned(text.substr(line.size())))
    return {.text = without_line_end(line), .next = text.data() + line.size(), .lines = 1};
  while (!text.empty() && is_blank(line)) {
    text.remove_prefix(line.size());
    line = first_line(text);
  }
  Event event{.text = without_line_end(line), .next = text.data() + line.size()};
  if (text.empty()) return event;
  event.lines = 1;
  if (!is_docker_ && is_document(event.text)) return event;
  std::string_view rest = text.substr(line.size());
  std::string_view last = event.text;
  // Before the first time only what is indented belongs to the line before.
  const bool has_start =
      is_untimed_ || begins(event.text) || (knows_crashes_ && begins_traceback(event.text));
  while (!rest.empty()) {
    line = first_line(rest);
    rest.remove_prefix(line.size());
    const std::string_view more = without_line_end(line);
    const std::size_t size = static_cast<std::size_t>(more.data() - text.data()) + more.size();
    if (is_blank(more)) continue;
    if (begins_behind(last, more) || size > bytes_max) break;
    if (!has_start && indent_of(more) <= indent_) break;
    last = more;
    event.text = text.substr(0, size);
    event.next = rest.data();
    ++event.lines;
  }
  return event;
}

std::size_t EventStarts::skip_plain(std::string_view& text) const {
  if (has_pieces_ || !begins_as_learned(text)) return 0;
  std::size_t events = 0;
  while (true) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos || !begins_as_learned(text.substr(end + 1))) return events;
    text.remove_prefix(end + 1);
    ++events;
  }
}

std::size_t EventStarts::last_start(std::string_view lines) const {
  const auto begin_of_line = [lines](std::size_t end) {
    return end < 2 ? 0 : lines.rfind('\n', end - 2) + 1;
  };
  std::size_t begin = begin_of_line(lines.size());
  for (std::size_t end = lines.size(); begin > 0; end = begin, begin = begin_of_line(end)) {
    const std::size_t before = begin_of_line(begin);
    if (begins_behind(lines.substr(before, begin - before),
                      without_line_end(lines.substr(begin, end - begin))))
      return begin;
  }
  return 0;
}

}  // namespace lynxdb::event
