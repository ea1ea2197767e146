#include "ingest/protocols/loki/line_marks.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "data/event/json_spacing.h"
#include "data/event/parse/json_reader.h"
#include "data/event/stream_marks.h"
#include "data/event/value.h"
#include "platform/base/ascii.h"

namespace lynxdb::protocols::loki {
namespace {

constexpr std::size_t kLineEndBytesMax = 64;
constexpr std::uint8_t kPrecedesWord = 1;
constexpr std::uint8_t kBeginsWord = 2;

// Only these lose their spaces (ingest/core/records.cc).
bool is_one_object(std::string_view line) {
  event::JsonReader reader(line);
  return reader.skip_value() && reader.at_end();
}

// A member `_raw` would replace the line, and some white space has no spacing.
bool needs_more_than_marks(std::string_view line, std::string_view spacing) {
  if (line.contains("_raw\"") || event::is_token_space(line.back())) return is_one_object(line);
  // A spacing is never longer than its line.
  if (!spacing.empty() || line.size() <= event::kSpacingBytesMax || !is_one_object(line))
    return false;
  event::Arena arena;
  return event::compacted(line, arena).size() < line.size();
}

// The level that `text` begins with as a whole word, or nothing.
std::string_view leading_level(std::string_view text) {
  constexpr std::string_view kAfterWord = " \t\n\"=:,!()[]{}";
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kWords = {
      {{"info", "info"},
       {"warn", "warn"},
       {"warning", "warn"},
       {"err", "error"},
       {"error", "error"},
       {"critical", "critical"},
       {"fatal", "fatal"},
       {"debug", "debug"},
       {"trace", "trace"}}};
  for (const auto& [word, level] : kWords) {
    if (base::to_lower(text.front()) == word.front() &&
        std::ranges::equal(text.substr(0, word.size()), word, {}, base::to_lower) &&
        (text.size() == word.size() || kAfterWord.find(text[word.size()]) != kAfterWord.npos))
      return level;
  }
  return {};
}

// Loki's last resort for detected_level. Looking for it here spares counts by level the lines.
std::string_view first_level_word(std::string_view line) {
  static constexpr auto kRoles = [] {
    std::array<std::uint8_t, 256> roles{};
    for (const char c : std::string_view(" \t\n\"=([{"))
      roles[static_cast<std::uint8_t>(c)] = kPrecedesWord;
    for (const char c : std::string_view("cdefitwCDEFITW"))
      roles[static_cast<std::uint8_t>(c)] = kBeginsWord;
    return roles;
  }();
  std::uint8_t previous = kPrecedesWord;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const std::uint8_t role = kRoles[static_cast<std::uint8_t>(line[at])];
    if (std::exchange(previous, role) != kPrecedesWord || role != kBeginsWord) continue;
    if (const std::string_view level = leading_level(line.substr(at)); !level.empty()) return level;
  }
  return {};
}

}  // namespace

std::string append_line_marks(std::string_view line, std::string& marks) {
  const std::size_t end = line.find_last_not_of("\r\n") + 1;
  if (end < line.size())
    event::append_mark(event::Mark::kLineEnd, line.substr(end, kLineEndBytesMax), marks);
  line = line.substr(0, end);
  if (const std::string_view level = first_level_word(line); !level.empty())
    event::append_mark(event::Mark::kLevelWord, level, marks);
  if (!line.starts_with('{')) return {};
  const std::string spacing = event::spacing_of(line);
  if (needs_more_than_marks(line, spacing)) {
    std::string overrides = R"({"_raw":)";
    event::append_json_string(line, overrides);
    return overrides + '}';
  }
  // A style changes nothing in a line that has kept its spaces.
  if (spacing.size() == 1 || (!spacing.empty() && is_one_object(line)))
    event::append_mark(event::Mark::kSpacing, spacing, marks);
  return {};
}

}  // namespace lynxdb::protocols::loki
