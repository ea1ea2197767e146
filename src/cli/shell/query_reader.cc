#include "cli/shell/query_reader.h"

#include <algorithm>
#include <utility>

namespace lynxdb::cli {
namespace {

constexpr std::string_view kSpaces = " \t\r\n";

bool is_blank(std::string_view text) {
  return text.find_first_not_of(kSpaces) == std::string_view::npos;
}

// Behind a string or a name that opens at `at`; the text's size if it does not close.
std::size_t behind_quotes(std::string_view text, std::size_t at) {
  const char quote = text[at++];
  while (at < text.size() && text[at] != quote) at += text[at] == '\\' && quote == '"' ? 2 : 1;
  return at < text.size() ? at + 1 : text.size() + 1;
}

// A backslash at the end says only that the query goes on.
std::string without_backslash(std::string line) {
  const std::size_t last = line.find_last_not_of(kSpaces);
  if (last != std::string::npos && line[last] == '\\') line.resize(last);
  return line;
}

}  // namespace

bool goes_on(std::string_view query) {
  int open = 0;
  char last = ' ';
  std::size_t at = 0;
  while (at < query.size()) {
    const char c = query[at];
    if (c == '"' || c == '`') {
      at = behind_quotes(query, at);
      if (at > query.size()) return true;
      last = c;
      continue;
    }
    const bool starts_word = at == 0 || kSpaces.find(query[at - 1]) != std::string_view::npos;
    if (starts_word && query.substr(at).starts_with("--")) {
      at = std::min(query.find('\n', at), query.size());
      continue;
    }
    if (c == '(' || c == '[') ++open;
    if (c == ')' || c == ']') --open;
    if (kSpaces.find(c) == std::string_view::npos) last = c;
    ++at;
  }
  return open > 0 || last == '|' || last == ',' || last == '\\';
}

InputLine QueryReader::next_line(std::string_view before) {
  if (ahead_) return *std::exchange(ahead_, std::nullopt);
  return read_(before);
}

bool QueryReader::pipe_follows(std::string_view query) {
  if (!ahead_ && !has_more_()) return false;
  if (!ahead_) ahead_ = read_(query);
  const std::size_t first = ahead_->text.find_first_not_of(kSpaces);
  return first != std::string::npos && ahead_->text[first] == '|';
}

std::optional<std::string> QueryReader::next() {
  std::string query;
  while (true) {
    const InputLine line = next_line(query);
    if (line.kind == InputLine::Kind::kInterrupted) {
      query.clear();
      continue;
    }
    if (line.kind == InputLine::Kind::kEnd) {
      if (query.empty()) return std::nullopt;
      return query;
    }
    if (is_blank(line.text)) {
      if (!query.empty()) return query;
      continue;
    }
    if (!query.empty()) query += '\n';
    const bool ends = !goes_on(query + line.text);
    query += without_backslash(line.text);
    if (ends && !pipe_follows(query)) return query;
  }
}

}  // namespace lynxdb::cli
