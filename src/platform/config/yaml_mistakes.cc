#include "platform/config/yaml_mistakes.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::config {
namespace {

struct YamlMistake {
  std::string message;
  std::string remedy;
};
using MaybeMistake = std::optional<YamlMistake>;

struct Lookalike {
  std::string_view bytes;
  std::string_view name;
};

constexpr auto kFalseSpaces = std::to_array<Lookalike>({{"\u00A0", "a no-break space (U+00A0)"},
                                                        {"\u202F", "a no-break space (U+202F)"},
                                                        {"\u2007", "a no-break space (U+2007)"},
                                                        {"\u2002", "an en space (U+2002)"},
                                                        {"\u2003", "an em space (U+2003)"},
                                                        {"\u2009", "a thin space (U+2009)"},
                                                        {"\u200B", "a zero-width space (U+200B)"},
                                                        {"\u200C", "a non-joiner (U+200C)"},
                                                        {"\u200D", "a zero-width joiner (U+200D)"},
                                                        {"\u200E", "a direction mark (U+200E)"},
                                                        {"\u200F", "a direction mark (U+200F)"},
                                                        {"\u2060", "a word joiner (U+2060)"},
                                                        {"\u00AD", "a soft hyphen (U+00AD)"},
                                                        {"\u3000", "a wide space (U+3000)"},
                                                        {"\uFEFF", "a byte order mark (U+FEFF)"}});

MaybeMistake leading_false_space(std::string_view text) {
  const std::string_view name = false_space_name(text);
  if (name.empty()) return std::nullopt;
  return YamlMistake{"this line has " + std::string(name) + ", which YAML takes for text",
                     "replace it with an ordinary space, or remove it"};
}

// A line, without its indentation and the dashes of list items.
std::string_view after_list_marks(std::string_view line) {
  line = base::trim_start(line, " \t");
  while (line.starts_with("- ")) line = base::trim_start(line.substr(2), " \t");
  return line;
}

bool starts_with_merge_key(std::string_view text) {
  if (!text.starts_with("<<")) return false;
  text = base::trim_start(text.substr(2), " ");
  if (!text.starts_with(':')) return false;
  text = base::trim(text.substr(1));
  return text.empty() || std::string_view("*[{&#").find(text.front()) != std::string_view::npos;
}

bool has_merge_key(std::string_view content) {
  if (starts_with_merge_key(content)) return true;
  for (std::size_t at = 0; (at = content.find("<<: *", at)) != std::string_view::npos; ++at) {
    const std::string_view before = base::trim_end(content.substr(0, at), " ");
    if (before.ends_with('{') || before.ends_with(',')) return true;
  }
  return false;
}

// What makes a line fail, wherever the error is noticed.
MaybeMistake structural_mistake(std::string_view line, bool may_indent_with_tabs) {
  const std::string_view content = after_list_marks(line);
  if (content.empty() || content.starts_with('#')) return std::nullopt;
  const std::string_view indentation = line.substr(0, line.find_first_not_of(" \t"));
  if (!may_indent_with_tabs && indentation.find('\t') != std::string_view::npos)
    return YamlMistake{"this line is indented with a tab, which YAML does not allow",
                       "indent with spaces"};
  if (has_merge_key(content))
    return YamlMistake{"merge keys (<<) are not supported",
                       "repeat the keys, or use an alias for a whole value, as in `key: *name`"};
  if (content.starts_with("\u2013 ") || content.starts_with("\u2014 "))
    return YamlMistake{"this list item begins with a typographic dash", "replace it with -"};
  const auto is_in_key = [](char c) {
    return base::is_alphanumeric(c) || c == '_' || c == '.' || c == '-';
  };
  std::string_view rest(std::ranges::find_if_not(content, is_in_key), content.end());
  if (rest.starts_with(':')) rest.remove_prefix(1);
  return leading_false_space(rest);
}

// What may be meant as text, and so is blamed only on the line of the error.
MaybeMistake value_mistake(std::string_view line) {
  const std::size_t colon = line.find(": ");
  const std::string_view value =
      colon == std::string_view::npos ? after_list_marks(line) : base::trim(line.substr(colon + 1));
  if (value.starts_with("\u201C") || value.starts_with("\u2018"))
    return YamlMistake{"this value begins with a typographic quote, which YAML takes for text",
                       "use straight quotes"};
  for (const Lookalike& space : kFalseSpaces)
    if (value.ends_with(space.bytes) && value.find(' ') == std::string_view::npos)
      return leading_false_space(space.bytes);
  return leading_false_space(value);
}

// Whether the more deeply indented lines that follow are text: it ends in `|` or `>-`, for example.
bool begins_block_scalar(std::string_view line) {
  line = base::trim_end(base::trim_end(line.substr(0, line.find(" #"))), "+-123456789");
  return line.ends_with(" |") || line.ends_with(" >");
}

}  // namespace

Error explain_yaml_error(const Error& error, std::string_view text, std::string_view place,
                         const YamlLines& lines) {
  if (!error.message.starts_with(place)) return error;
  std::size_t error_line = 0;
  std::from_chars(error.message.data() + place.size(), error.message.data() + error.message.size(),
                  error_line);
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  bool is_json = false;
  std::size_t block_indent = std::string_view::npos;  // Of the key whose block scalar is open.
  for (std::size_t number = lines.text_first; !text.empty() && number <= lines.last; ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line = base::trim_end(line);
    if (line.empty() || line.find_first_not_of(' ') > block_indent) continue;
    is_json |= line.starts_with('{') || line.starts_with('[');
    block_indent = std::string_view::npos;
    if (begins_block_scalar(line)) block_indent = line.size() - after_list_marks(line).size();
    if (number < lines.first) continue;
    MaybeMistake mistake = structural_mistake(line, is_json);
    if (!mistake && number == error_line) mistake = value_mistake(line);
    if (mistake)
      return {error.code, std::string(place) + std::to_string(number) + ": " + mistake->message,
              mistake->remedy};
  }
  return error;
}

std::string_view false_space_name(std::string_view text) {
  for (const Lookalike& space : kFalseSpaces)
    if (text.starts_with(space.bytes)) return space.name;
  return {};
}

std::string yaml_syntax_remedy(std::string_view message) {
  const auto mentions = [&](std::string_view word) { return message.find(word) != message.npos; };
  if (mentions("escape") || mentions("hex"))
    return "a backslash starts an escape between double quotes; use single quotes instead";
  if (mentions("anchor is not defined"))
    return "define &NAME earlier in the same document, or quote a value that begins with *";
  if (mentions("duplicate key")) return "remove one of the two";
  if (mentions("EOF in scalar"))
    return "close the quote that begins on this line or an earlier one";
  return "check the indentation, and quote values that begin with |, { or *, or contain ': '";
}

}  // namespace lynxdb::config
