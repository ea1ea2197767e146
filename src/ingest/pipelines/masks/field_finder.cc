// Finds a field's value in text that the parser has not split into fields.
#include <algorithm>

#include "data/event/value.h"
#include "ingest/pipelines/masks/finders.h"
#include "platform/base/ascii.h"
#include "platform/base/text_search.h"

namespace lynxdb::pipelines {
namespace {

char byte_at(std::string_view text, std::size_t at) { return at < text.size() ? text[at] : '\0'; }

std::size_t past_blanks(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(" \t", at), text.size());
}

// The position of the closing quote, or the end of the text.
std::size_t closing_quote(std::string_view text, std::size_t opening) {
  std::size_t at = opening + 1;
  while (at < text.size() && text[at] != text[opening]) at += text[at] == '\\' ? 2 : 1;
  return std::min(at, text.size());
}

std::size_t past_brackets(std::string_view text, std::size_t at) {
  for (std::size_t depth = 0; at < text.size(); ++at) {
    if (text[at] == '"') at = closing_quote(text, at);
    const char c = byte_at(text, at);
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) return at + 1;
  }
  return text.size();
}

// Passwords may contain any punctuation, so a value without quotes usually ends at a space.
std::size_t past_bare_value(std::string_view text, std::size_t begin, std::string_view stops) {
  std::size_t at = begin;
  for (; at < text.size() && !base::is_space(text[at]); ++at) {
    const char next = byte_at(text, at + 1);
    const bool closes_string = text[at] == '"' && (next <= ' ' || next == ',' || next == '}');
    if (closes_string || stops.find(text[at]) != std::string_view::npos) break;
  }
  const std::string_view word = text.substr(begin, at - begin);
  const bool is_scheme = word == "Bearer" || word == "Basic" || word == "Token" || word == "ApiKey";
  if (!is_scheme || byte_at(text, at) != ' ') return at;
  return std::min(text.find_first_of(" \t\r\n\"", at + 1), text.size());
}

// Where the whole name begins, with the dashes of a flag, if its last word is at `word`.
std::size_t whole_name_begin(std::string_view text, std::size_t word) {
  constexpr std::size_t kPrefixBytesMax = 128;
  std::size_t at = word;
  while (at > 0 && word - at < kPrefixBytesMax &&
         (base::is_alphanumeric(text[at - 1]) || text[at - 1] == '_' || text[at - 1] == '-'))
    --at;
  return at;
}

// The argument after a flag that ends at `at`: `--password x`, or `"--password", "x"` in a list.
Match flag_argument(std::string_view text, std::size_t start, std::size_t at, bool is_quoted) {
  if (is_quoted && byte_at(text, at + 1) != ',') return {};
  const std::size_t begin = past_blanks(text, is_quoted ? at + 2 : at);
  const char first = byte_at(text, begin);
  const bool has_quotes = first == '"' || first == '\'';
  if (begin == at || first == '\\' || (is_quoted && !has_quotes) ||
      text.substr(begin + (has_quotes ? 1 : 0)).starts_with("--"))
    return {};
  if (has_quotes) return {start, begin + 1, closing_quote(text, begin)};
  return {start, begin, past_bare_value(text, begin, "")};
}

// The value after the name at [start, at); empty if the name is only a word.
Match value_after_name(std::string_view text, std::size_t start, std::size_t at) {
  const std::size_t name = whole_name_begin(text, start);
  const bool is_flag = text.substr(name).starts_with("--");
  if (name < start && !begins_later_word(text, start) && !(is_flag && start == name + 2)) return {};
  const char before = name == 0 ? ' ' : text[name - 1];
  if (before == '<' && byte_at(text, at) == '>')
    return {start, at + 1, std::min(text.find('<', at), text.size())};
  const bool is_quoted = (before == '"' || before == '\'') && byte_at(text, at) == before;
  const std::size_t sign = past_blanks(text, at + (is_quoted ? 1 : 0));
  if (byte_at(text, sign) != ':' && byte_at(text, sign) != '=')
    return is_flag ? flag_argument(text, start, at, is_quoted) : Match{};
  std::size_t begin = sign + (byte_at(text, sign + 1) == '>' ? 2 : 1);
  // In `password= user=bob`, the value is empty.
  if (sign != at || text[sign] == ':' || begin > sign + 1) begin = past_blanks(text, begin);
  if (is_quoted) begin = std::min(text.find_first_not_of(" \t\r\n", begin), text.size());
  const char first = byte_at(text, begin);
  if (first == '"' || first == '\'') return {start, begin + 1, closing_quote(text, begin)};
  if (first == '\\' && byte_at(text, begin + 1) == '"') return {};  // Found once it is unescaped.
  const std::string_view stops = is_quoted ? ",}]" : before == '?' || before == '&' ? "&" : "";
  if (first == '{' || first == '[') {
    const std::size_t end = past_brackets(text, begin);
    return {start, begin, is_quoted ? end : past_bare_value(text, end, stops)};
  }
  return {start, begin, past_bare_value(text, begin, stops)};
}

bool is_same_value(std::string_view a, std::string_view b) {
  if (a == b) return true;
  const auto first = event::parse_number(a);
  const auto second = event::parse_number(b);
  return first && second && event::sort_compare(*first, *second) == 0;
}

class FieldFinder final : public Finder {
 public:
  FieldFinder(std::string_view name, std::string_view only_value)
      : Finder({.uses_context = true,
                .uses_structure = true,
                .may_span_tokens = true,
                .skips_names = true}),
        name_(name, base::LetterCase::kIgnoreAscii),
        only_value_(only_value) {}

  std::optional<Match> find(std::string_view text, std::size_t from) const override {
    for (std::size_t at = from; (at = name_.find(text, at)) != std::string_view::npos; ++at) {
      const Match match = value_after_name(text, at, at + name_.needle().size());
      if (match.begin >= match.end) continue;
      if (only_value_.empty() ||
          is_same_value(only_value_, text.substr(match.begin, match.end - match.begin)))
        return match;
      at = match.end - 1;
    }
    return std::nullopt;
  }

  bool may_match(std::string_view text) const override { return name_.contains(text); }

 private:
  const base::SubstringFinder name_;
  const std::string only_value_;
};

}  // namespace

bool begins_later_word(std::string_view text, std::size_t at) {
  if (at == 0 || at >= text.size()) return false;
  const char before = text[at - 1];
  if (before == '_' || before == '-') return at >= 2 && base::is_alphanumeric(text[at - 2]);
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  const char next = byte_at(text, at + 1);
  // The second case is DBPassword.
  return is_capital(text[at]) && base::is_alphanumeric(before) &&
         (!is_capital(before) || (base::is_alpha(next) && !is_capital(next)));
}

FinderPtr make_field_finder(std::string_view name, std::string_view only_value) {
  return std::make_shared<FieldFinder>(name, only_value);
}

}  // namespace lynxdb::pipelines
