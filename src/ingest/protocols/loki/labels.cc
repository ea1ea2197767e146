#include "ingest/protocols/loki/labels.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::protocols::loki {
namespace {

void skip_spaces(std::string_view& rest) {
  while (!rest.empty() && base::is_space(rest.front())) rest.remove_prefix(1);
}

bool take(std::string_view& rest, char c) {
  skip_spaces(rest);
  if (!rest.starts_with(c)) return false;
  rest.remove_prefix(1);
  return true;
}

// Wider than Prometheus's: clients pass on names like `app.kubernetes.io/name`.
std::string_view take_plain_name(std::string_view& rest) {
  skip_spaces(rest);
  const auto* const end = std::ranges::find_if_not(rest, [](char c) {
    return base::is_alphanumeric(c) || c == '_' || c == '.' || c == '-' || c == '/' || c == ':';
  });
  const std::string_view name(rest.begin(), end);
  rest.remove_prefix(name.size());
  return name;
}

std::optional<std::uint32_t> take_digits(std::string_view& rest, std::size_t count, int radix) {
  if (rest.size() < count) return std::nullopt;
  std::uint32_t number = 0;
  const char* const end = rest.data() + count;
  if (std::from_chars(rest.data(), end, number, radix).ptr != end) return std::nullopt;
  rest.remove_prefix(count);
  return number;
}

bool append_byte(std::optional<std::uint32_t> byte, std::string& out) {
  if (!byte || *byte > 0xff) return false;
  out += static_cast<char>(*byte);
  return true;
}

bool append_code_point(std::optional<std::uint32_t> point, std::string& out) {
  if (!point || *point > 0x10ffff || (*point >= 0xd800 && *point <= 0xdfff)) return false;
  base::append_utf8(*point, out);
  return true;
}

// `rest` begins behind the backslash.
bool take_escape(std::string_view& rest, char quote, std::string& out) {
  constexpr std::string_view kLetters = "abfnrtv\\";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\";
  if (rest.empty()) return false;
  const char letter = rest.front();
  if (base::is_digit(letter)) return append_byte(take_digits(rest, 3, 8), out);
  rest.remove_prefix(1);
  if (letter == 'x') return append_byte(take_digits(rest, 2, 16), out);
  if (letter == 'u') return append_code_point(take_digits(rest, 4, 16), out);
  if (letter == 'U') return append_code_point(take_digits(rest, 8, 16), out);
  const std::size_t known = kLetters.find(letter);
  if (known == std::string_view::npos && letter != quote) return false;
  out += letter == quote ? quote : kMeanings[known];
  return true;
}

bool starts_quoted(std::string_view rest) {
  return rest.starts_with('"') || rest.starts_with('\'') || rest.starts_with('`');
}

bool take_quoted(std::string_view& rest, std::string& out) {
  skip_spaces(rest);
  if (!starts_quoted(rest)) return false;
  const char quote = rest.front();
  rest.remove_prefix(1);
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == quote) return true;
    if (c != '\\' || quote == '`')
      out += c;
    else if (!take_escape(rest, quote, out))
      return false;
  }
  return false;
}

bool take_label(std::string_view& rest, Label& label) {
  label.name = take_plain_name(rest);
  if (label.name.empty() && (!take_quoted(rest, label.name) || label.name.empty())) return false;
  return take(rest, '=') && take_quoted(rest, label.value);
}

// Whether a value may end before this: all labels do, or `, name="` follows.
bool ends_value(std::string_view rest) {
  skip_spaces(rest);
  return rest.empty() ||
         (take(rest, ',') && !take_plain_name(rest).empty() && rest.starts_with("=\""));
}

bool take_unescaped_label(std::string_view& rest, Label& label) {
  label.name = take_plain_name(rest);
  if (label.name.empty() || !take(rest, '=') || !take(rest, '"')) return false;
  std::size_t end = rest.find('"');
  while (end != std::string_view::npos && !ends_value(rest.substr(end + 1)))
    end = rest.find('"', end + 1);
  if (end == std::string_view::npos) return false;
  label.value = rest.substr(0, end);
  rest.remove_prefix(end + 1);
  return true;
}

// `rest` is what stands between the braces.
std::optional<std::vector<Label>> read_list(std::string_view rest,
                                            bool (*take_one)(std::string_view&, Label&)) {
  std::vector<Label> labels;
  for (skip_spaces(rest); !rest.empty(); skip_spaces(rest)) {
    if (labels.size() == kLabelsMax || !take_one(rest, labels.emplace_back())) return std::nullopt;
    if (!take(rest, ',') && !rest.empty()) return std::nullopt;
  }
  return labels;
}

}  // namespace

std::optional<std::vector<Label>> read_labels(std::string_view text) {
  text = base::trim_end(text);
  if (!take(text, '{') || !text.ends_with('}')) return std::nullopt;
  text.remove_suffix(1);
  std::optional<std::vector<Label>> labels = read_list(text, take_label);
  return labels ? std::move(labels) : read_list(text, take_unescaped_label);
}

}  // namespace lynxdb::protocols::loki
