#include "platform/base/yaml_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::base {
namespace {

bool is_yaml_control(char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }

// `in_list`: between [ and ].
bool is_plain_yaml(std::string_view text, bool in_list) {
  constexpr std::string_view kIndicators = " -?:,[]{}#&*!|>'\"%@`~\xEF";  // The last begins a BOM.
  if (text.empty() || kIndicators.find(text.front()) != std::string_view::npos) return false;
  if (text == "null" || text == "Null" || text == "NULL") return false;
  if (in_list && text.find_first_of(",[]{}:?") != std::string_view::npos) return false;
  return !text.ends_with(' ') && !text.ends_with(':') &&
         text.find(": ") == std::string_view::npos && text.find(" #") == std::string_view::npos;
}

bool fits_yaml_block(std::string_view text) {
  return text.find('\n') != std::string_view::npos && !is_space(text.front()) &&
         !text.ends_with("\n\n") && text.find(" \n") == std::string_view::npos &&
         !text.ends_with(' ') &&
         std::ranges::none_of(text, [](char c) { return c != '\n' && is_yaml_control(c); });
}

}  // namespace

std::string yaml_scalar(std::string_view text, bool in_list) {
  std::string quoted;
  if (std::ranges::none_of(text, is_yaml_control)) {
    if (is_plain_yaml(text, in_list)) return std::string(text);
    for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
    return "'" + quoted + "'";
  }
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += is_yaml_control(c) ? fmt::format("\\x{:02x}", +c) : std::string(1, c);
  }
  return '"' + quoted + '"';
}

std::string prefixed_lines(std::string_view text, std::string_view prefix) {
  std::string lines;
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    lines += line.empty() ? prefix.substr(0, prefix.find_last_not_of(' ') + 1) : prefix;
    lines.append(line).append("\n");
  }
  return lines;
}

std::string yaml_member(std::string_view indent, std::string_view key, std::string_view text) {
  if (!fits_yaml_block(text)) return fmt::format("{}{}: {}\n", indent, key, yaml_scalar(text));
  return fmt::format("{}{}: |{}\n", indent, key, text.ends_with('\n') ? "" : "-") +
         prefixed_lines(text, std::string(indent) + "  ");
}

}  // namespace lynxdb::base
