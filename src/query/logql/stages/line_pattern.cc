#include "query/logql/stages/line_pattern.h"

#include <fmt/format.h>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/field_text.h"

namespace lynxdb::logql::stages {
namespace {

// Takes the text up to the next capture. Any other `<` is text.
std::string_view take_pattern_literal(std::string_view& rest) {
  std::size_t at = rest.find('<');
  for (; at != std::string_view::npos; at = rest.find('<', at + 1)) {
    const std::size_t end = rest.find_first_of("<>", at + 1);
    if (end != std::string_view::npos && rest[end] == '>' &&
        is_label_name(rest.substr(at + 1, end - at - 1)))
      break;
  }
  const std::string_view literal = rest.substr(0, at);
  rest.remove_prefix(literal.size());
  return literal;
}

}  // namespace

Result<LinePattern> LinePattern::parse(std::string_view text) {
  LinePattern pattern{.prefix = std::string(take_pattern_literal(text))};
  while (!text.empty()) {
    const std::string_view name = text.substr(1, text.find('>') - 1);
    text.remove_prefix(name.size() + 2);
    const std::string_view literal = take_pattern_literal(text);
    if (literal.empty() && !text.empty())
      return stage_error(
          fmt::format("in the pattern, <{}> is directly followed by another capture", name),
          "put the text that separates them in between");
    pattern.captures.push_back(
        {name == "_" ? std::string() : std::string(name), base::SubstringFinder(literal)});
  }
  return pattern;
}

bool LinePattern::matches(std::string_view line) const {
  if (!line.starts_with(prefix)) return false;
  line.remove_prefix(prefix.size());
  for (const Capture& capture : captures) {
    const std::size_t end = capture.end_in(line);
    if (end == 0 || end == std::string_view::npos) return false;
    line.remove_prefix(end + capture.until.needle().size());
  }
  return line.empty();
}

}  // namespace lynxdb::logql::stages
