#include "data/event/parse/text_level.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "data/event/parse/level_marks.h"
#include "data/event/parse/trace_lines.h"
#include "data/event/url_finder.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/byte_set.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kLevelSearchBytes = 128;
constexpr std::size_t kLevelBytesMax = 11;
constexpr std::array<std::string_view, 19> kLevels = {
    "TRACE",    "DEBUG", "INFO",  "NOTICE", "WARN", "WARNING", "ERROR",  "ERR",    "FATAL",  "CRIT",
    "CRITICAL", "ALERT", "EMERG", "PANIC",  "FINE", "FINER",   "FINEST", "SEVERE", "VERBOSE"};
constexpr std::array<std::string_view, 5> kShortLevels = {"WRN", "DBG", "TRC", "FTL", "VRB"};
// Also what a number is that has no end: a level in brackets, or as the first word.
constexpr std::string_view kShortInfo = "INF";
// Too common as words to count elsewhere.
constexpr std::array<std::string_view, 4> kInBrackets = {kShortInfo, "NOTE", "INFORMATION",
                                                         "EMERGENCY"};
// Of logrus, RabbitMQ, log15 and others.
constexpr std::array<std::string_view, 11> kFourLetterLevels = {
    "TRAC", "TRCE", "DEBU", "DBUG", "NOTI", "ERRO", "EROR", "FATA", "PANI", "ALRT", "EMGC"};
constexpr std::string_view kMysqlSystem = "System";

constexpr base::ByteSet kWordChars = base::byte_set("_", base::is_alphanumeric);

bool is_word_char(char c) { return base::is_in(kWordChars, c); }
bool is_one_of(std::string_view word, const auto& levels) {
  return std::ranges::any_of(levels, [word](std::string_view level) {
    return !word.empty() && level.front() == word.front() && level == word;
  });
}

// By the first two letters, which rules out nearly every word of a message. `word` has two or more.
bool may_be_level(std::string_view word) {
  static constexpr std::array<std::uint32_t, 32> kSecondLetters = [] {
    std::array<std::uint32_t, 32> table{};
    const auto add = [&](std::string_view level) { table[level[0] % 32] |= 1U << (level[1] % 32); };
    std::ranges::for_each(kLevels, add);
    std::ranges::for_each(kShortLevels, add);
    std::ranges::for_each(kInBrackets, add);
    std::ranges::for_each(kFourLetterLevels, add);
    add(kMysqlSystem);
    return table;
  }();
  return (kSecondLetters[word[0] & 31] >> (word[1] & 31) & 1U) != 0;
}

// `word` is in upper case.
bool is_known_level(std::string_view word) {
  if (word.size() < 3 || !base::is_upper(word[1]) || !may_be_level(word)) return false;
  return is_one_of(word, kLevels) || is_one_of(word, kShortLevels);
}

// Upper-case form in `buffer`; empty when the word is too long to be a level.
std::string_view upper(std::string_view word, std::array<char, kLevelBytesMax>& buffer) {
  if (word.size() > buffer.size()) return {};
  std::ranges::transform(word, buffer.begin(), [](char c) { return base::to_upper(c); });
  return {buffer.data(), word.size()};
}

// `[info]`, `[info     ]`, `(info)`, `<info>`, `|info|`, and behind a module `[core:info]`.
bool is_bracketed(std::string_view text, std::size_t begin, std::size_t end) {
  constexpr std::string_view kOpen = "[(<|";
  constexpr std::string_view kClose = "])>|";
  while (end < text.size() && text[end] == ' ') ++end;
  if (end == text.size()) return false;
  std::size_t kind = kClose.size();
  for (std::size_t i = 0; i < kClose.size(); ++i) kind = kClose[i] == text[end] ? i : kind;
  if (kind == kClose.size()) return false;
  while (begin > 0 && text[begin - 1] == ' ') --begin;
  if (text[end] == ']' && begin > 0 && text[begin - 1] == ':') {
    --begin;
    while (begin > 0 && is_word_char(text[begin - 1])) --begin;
  }
  if (begin == 0 || text[begin - 1] != kOpen[kind]) return false;
  // Between bars a later word is a value of something else.
  return text[end] != '|' ||
         std::none_of(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(begin),
                      base::is_alpha);
}

// Of the 16 bytes at `p`, those of words.
std::uint32_t word_chars_at(const char* p) {
  base::ShortBlock block;
  std::memcpy(&block, p, sizeof block);
  return base::mask_of(((block | 0x20) - 'a' < 26) | (block - '0' < 10) | (block == '_'));
}

// The same at `at` in a text, of which fewer may be left.
std::uint32_t word_chars_at(std::string_view text, std::size_t at) {
  constexpr std::size_t kBlock = base::kShortBlockBytes;
  const std::size_t left = text.size() - at;
  if (left >= kBlock) return word_chars_at(&text[at]);
  if (text.size() >= kBlock) return word_chars_at(&text[text.size() - kBlock]) >> (kBlock - left);
  std::array<char, kBlock> padded{};
  text.copy(padded.data(), left, at);
  return word_chars_at(padded.data());
}

// Whether only numbers stand in `text`, or words that begin like one.
bool has_only_numbers(std::string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool begins_word = is_word_char(text[i]) && (i == 0 || !is_word_char(text[i - 1]));
    if (begins_word && !base::is_digit(text[i])) return false;
  }
  return true;
}

// The word that begins at `begin`, if it is a level there.
std::string_view level_at(std::string_view text, std::size_t begin) {
  std::size_t end = begin;
  while (end < text.size() && is_word_char(text[end])) ++end;
  const std::string_view word = text.substr(begin, end - begin);
  if (base::is_upper(word.front()) && is_known_level(word)) return word;
  if (word == kShortInfo && has_only_numbers(text.substr(0, begin))) return word;
  if (!is_bracketed(text, begin, end)) return {};
  std::array<char, kLevelBytesMax> buffer{};
  const std::string_view name = upper(word, buffer);
  if (is_known_level(name) || std::ranges::find(kInBrackets, name) != kInBrackets.end())
    return word;
  // Elsewhere than in MySQL's log it is the name of a thread or a module.
  const bool is_of_mysql = word == kMysqlSystem && text.substr(end).starts_with("] [MY-");
  return is_of_mysql ? word : std::string_view();
}

// `[erro]`, `ERRO[0003]`, or `ERRO` as the first word.
std::string_view four_letter_level_at(std::string_view text, std::size_t begin) {
  const std::size_t end = begin + 4;
  if (end > text.size() || (end < text.size() && is_word_char(text[end]))) return {};
  const std::string_view word = text.substr(begin, 4);
  std::array<char, kLevelBytesMax> buffer{};
  const std::string_view name = upper(word, buffer);
  if (!is_one_of(name, kFourLetterLevels)) return {};
  const bool fits =
      is_bracketed(text, begin, end) || (word == name && (text.substr(end).starts_with('[') ||
                                                          has_only_numbers(text.substr(0, begin))));
  return fits ? word : std::string_view();
}

// The first level that `level_at_word` gives for a word in the first kLevelSearchBytes.
std::string_view search_level(std::string_view text, const auto& level_at_word) {
  constexpr std::size_t kBlock = base::kShortBlockBytes;
  static_assert(kLevelSearchBytes % kBlock == 0);
  std::uint32_t is_in_word = 0;
  for (std::size_t at = 0; at < std::min(text.size(), kLevelSearchBytes); at += kBlock) {
    const std::uint32_t chars = word_chars_at(text, at);
    std::uint32_t begins = chars & ~(chars << 1U | is_in_word);
    is_in_word = chars >> (kBlock - 1);
    for (; begins != 0; begins &= begins - 1) {
      const std::size_t begin = at + static_cast<std::size_t>(std::countr_zero(begins));
      if (begin + 2 >= text.size() || !may_be_level({&text[begin], 2})) continue;
      if (const std::string_view level = level_at_word(text, begin); !level.empty()) return level;
    }
  }
  return {};
}

// `part` is a view into `line`.
std::string_view level_word(std::string_view line, std::string_view part) {
  return search_level(part, [line](std::string_view text, std::size_t begin) {
    std::string_view level = level_at(text, begin);
    if (level.empty()) level = four_letter_level_at(text, begin);
    return level.empty() || is_in_url(line, level) ? std::string_view() : level;
  });
}

// Levels with a fixed place, which win over words in the message.
std::string_view level_in_header(std::string_view line, std::string_view message, bool has_time) {
  std::string_view level = has_time ? level_of_column(message) : std::string_view();
  if (level.empty()) level = level_of_letter(message);
  if (level.empty()) level = level_of_redis(line);
  if (level.empty()) level = level_of_mnemonic(message);
  return level;
}

std::size_t letters_at(std::string_view text) {
  const auto end = std::find_if_not(text.begin(), text.end(), base::is_alpha);
  return static_cast<std::size_t>(end - text.begin());
}

// Whether a letter that begins `text` is a level: `D WindowManager: ` and `E/Camera( 7): ` of
// Android, `I NETWORK  [conn1] ` of MongoDB. `before` stands between the time and it.
bool is_level_letter(std::string_view before, std::string_view text) {
  if (std::string_view("VDIWEF").find(text[0]) == std::string_view::npos) return false;
  std::string_view behind = text.substr(1);
  if (behind.starts_with('/')) {
    behind = behind.substr(std::min(behind.find_first_of(" ("), behind.size()));
    return behind.starts_with('(');
  }
  if (!behind.starts_with(' ')) return false;
  // The numbers of a process and a thread.
  const std::size_t number = before.find_first_of("0123456789");
  const std::size_t space = before.find(' ', std::min(number, before.size()));
  if (before.find_first_of("0123456789", std::min(space, before.size())) != std::string_view::npos)
    return true;
  behind.remove_prefix(1);
  const std::size_t word = std::min(behind.find(' '), behind.size());
  const std::size_t next = behind.find_first_not_of(' ', word);
  return word > 0 &&
         std::all_of(behind.begin(), behind.begin() + static_cast<std::ptrdiff_t>(word),
                     [](char c) { return base::is_upper(c) || c == '-'; }) &&
         next != std::string_view::npos && behind[next] == '[';
}

// `PHP Warning:  ...`, `PHP Fatal error:  ...`
std::string_view level_of_php(std::string_view text) {
  std::array<char, kLevelBytesMax> buffer{};
  const std::string_view first = text.substr(0, letters_at(text));
  if (is_known_level(upper(first, buffer))) return first;
  constexpr std::string_view kError = "error";
  const std::string_view kind = text.substr(0, text.find(':'));
  return kind.ends_with(kError) ? kind.substr(kind.size() - kError.size()) : std::string_view();
}

// `ERROR`, `error: no such file`, .NET's `fail: Shop.Cart[3]`, and `info` before a tab or two
// spaces.
std::string_view level_at_front(std::string_view text) {
  constexpr std::array<std::string_view, 3> kBeforeColon = {"fail", "dbug", "trce"};
  constexpr std::string_view kAlsoAWord = "FINE";
  // A time of day and numbers, perhaps.
  constexpr std::size_t kBytesBefore = 32;
  std::size_t begin = 0;
  while (begin < std::min(text.size(), kBytesBefore) && !base::is_alpha(text[begin])) ++begin;
  const std::string_view before = text.substr(0, begin);
  text.remove_prefix(begin);
  const std::string_view word = text.substr(0, letters_at(text));
  if (word.empty() || (!before.empty() && is_word_char(before.back()))) return {};
  const std::string_view behind = text.substr(word.size());
  const bool is_whole = behind.empty() || !is_word_char(behind.front());
  if (is_whole && base::is_upper(word.front()) && is_known_level(word)) return word;
  if (word.size() == 1 && is_level_letter(before, text)) return word;
  if (text.starts_with("PHP ")) return level_of_php(text.substr(4));
  const bool has_colon = behind == ":" || behind.starts_with(": ");
  if (!has_colon && !behind.starts_with('\t') && !behind.starts_with("  ")) return {};
  std::array<char, kLevelBytesMax> buffer{};
  const std::string_view name = upper(word, buffer);
  if (is_known_level(name) && name != kAlsoAWord) return word;
  const bool is_known = has_colon && std::ranges::find(kBeforeColon, word) != kBeforeColon.end();
  return is_known ? word : std::string_view();
}

// `queries: info: client ...` of BIND, `unbound[5:0] info: ...`
std::string_view level_behind_name(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" ]"), text.size()));
  const std::size_t name_end = std::min(text.find(' '), text.size());
  if (name_end == text.size() || (text[name_end - 1] != ':' && text[name_end - 1] != ']'))
    return {};
  text.remove_prefix(name_end + 1);
  const std::string_view word = text.substr(0, letters_at(text));
  std::array<char, kLevelBytesMax> buffer{};
  const bool fits =
      text.substr(word.size()).starts_with(": ") && is_known_level(upper(word, buffer));
  return fits ? word : std::string_view();
}

// PostgreSQL's `[1234] app@shop LOG:  text`: the first word in capitals before a colon and two
// spaces, if it is one that no other program has as a level.
std::string_view postgres_label(std::string_view message) {
  constexpr std::array<std::string_view, 7> kLabels = {
      kPostgresLog, "DETAIL", "HINT", "STATEMENT", "CONTEXT", "QUERY", "LOCATION"};
  const std::size_t end = message.substr(0, kLevelSearchBytes).find(":  ");
  if (end == std::string_view::npos) return {};
  std::size_t begin = end;
  while (begin > 0 && is_word_char(message[begin - 1])) --begin;
  const std::string_view word = message.substr(begin, end - begin);
  return is_one_of(word, kLabels) && find_level(message.substr(0, begin)).empty()
             ? word
             : std::string_view();
}

// `LOG: ready` with one space, and NestJS's `LOG [Router]`.
std::string_view log_label(std::string_view message) {
  const std::string_view head = message.substr(0, kLevelSearchBytes);
  // A search stops at each of its first byte, and spaces are many.
  if (head.find("LOG") == std::string_view::npos) return {};
  const std::size_t at = head.find(" LOG");
  const std::string_view behind = at == std::string_view::npos ? "" : message.substr(at + 4);
  return behind.starts_with(": ") || behind.starts_with(" [") ? kPostgresLog : std::string_view();
}

}  // namespace

std::string_view level_of_second_line(std::string_view line) {
  constexpr std::array<std::string_view, 7> kNames = {"SEVERE", "WARNING", "INFO",  "CONFIG",
                                                      "FINE",   "FINER",   "FINEST"};
  const std::string_view word = line.substr(0, std::min(line.find(':'), line.size()));
  return std::find(kNames.begin(), kNames.end(), word) == kNames.end() ? std::string_view() : word;
}

std::string_view find_level(std::string_view text) { return search_level(text, level_at); }

bool is_level(std::string_view word) {
  if (word.size() < 3 || !may_be_level(word)) return false;
  std::array<char, kLevelBytesMax> buffer{};
  // In small letters the short ones may be names.
  return is_one_of(upper(word, buffer), kLevels) || is_one_of(word, kShortLevels) ||
         word == kShortInfo;
}

std::string_view level_of_text(std::string_view text, const std::optional<FoundTimestamp>& time) {
  const std::string_view line = text.substr(0, text.find('\n'));
  // `E0304 10:00:00.000000` of klog, `[E 2026-01-15 10:00:00.000 ServerApp]` of Jupyter.
  if (time && time->begin == 0 && line.size() > 1 && base::is_upper(line[0]) &&
      base::is_digit(line[1]))
    return line.substr(0, 1);
  if (time && time->begin == 3 && line[0] == '[' && base::is_upper(line[1]) && line[2] == ' ')
    return line.substr(1, 1);
  const std::string_view message = line.substr(time ? std::min(time->end, line.size()) : 0);
  std::string_view level = level_at_front(message);
  if (level.empty() || is_in_url(line, level))
    level = level_in_header(line, message, time.has_value());
  if (level.empty()) {
    // What follows is SQL or data, whose words say nothing.
    const std::string_view label = postgres_label(message);
    if (!label.empty()) return label == kPostgresLog ? label : std::string_view();
    level = level_word(line, message);
  }
  if (level.empty()) level = level_behind_name(message);
  if (level.empty() && time) level = level_word(line, line.substr(0, time->begin));
  if (level.empty()) level = log_label(message);
  if (level.empty() && !time) level = level_of_crash(line);
  const bool has_more = line.size() < text.size();
  // Python's, if no logged message is above it.
  if (level.empty() && has_more && line.starts_with("Traceback (most recent call")) return "error";
  return level.empty() && has_more ? level_of_second_line(text.substr(line.size() + 1)) : level;
}

std::string_view level_of_line(std::string_view text, const std::optional<FoundTimestamp>& time) {
  const std::string_view message = text.substr(time ? time->end : 0);
  std::string_view level = level_of_stunnel(message);
  if (level.empty() && time) level = level_beside_time(text.substr(0, time->begin), message);
  if (level.empty()) level = level_of_text(text, time);
  return level.empty() && time ? level_of_late_column(text, time->end) : level;
}

std::string_view level_of_syslog(std::string_view line, std::string_view message) {
  const std::string_view header =
      line.substr(0, line.size() - std::min(line.size(), message.size()));
  const std::string_view level = level_of_mnemonic(header);
  return level.empty() ? level_of_line(message, std::nullopt) : level;
}

}  // namespace lynxdb::event
