// label_replace: sets a label from the groups that a regular expression finds in another.
#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "query/logql/series/operators.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::logql {
namespace {

constexpr std::size_t kReplacedLabelBytesMax = std::size_t{1} << 20U;

// Takes the NAME of `NAME` or `{NAME}` from the front of `rest`; empty if there is none.
std::string_view take_group_reference(std::string_view& rest) {
  const std::size_t start = rest.starts_with('{') ? 1 : 0;
  std::size_t end = start;
  while (end < rest.size() && (base::is_alphanumeric(rest[end]) || rest[end] == '_')) ++end;
  if (end == start || (start == 1 && !rest.substr(end).starts_with('}'))) return {};
  const std::string_view name = rest.substr(start, end - start);
  rest.remove_prefix(end + start);
  return name;
}

std::string_view referenced_group(const query::BoundedRegex& regex,
                                  std::span<const std::string_view> groups, std::string_view name) {
  std::size_t number = 0;
  if (!base::read_number(name, number)) {
    const auto named = regex.group_numbers().find(std::string(name));
    if (named == regex.group_numbers().end()) return {};
    number = static_cast<std::size_t>(named->second);
  }
  if (number >= groups.size()) return {};
  return groups[number];
}

// `$1`, `$name`, `${name}` and `$$`. Stops when the text has become too long.
std::string expanded_replacement(const query::BoundedRegex& regex,
                                 std::span<const std::string_view> groups, std::string_view rest) {
  std::string text;
  while (!rest.empty() && text.size() <= kReplacedLabelBytesMax) {
    const char c = rest.front();
    rest.remove_prefix(1);
    const std::string_view name = c == '$' ? take_group_reference(rest) : std::string_view();
    if (!name.empty()) {
      text += referenced_group(regex, groups, name);
      continue;
    }
    if (c == '$' && rest.starts_with('$')) rest.remove_prefix(1);
    text += c;
  }
  return text;
}

}  // namespace

Result<Frame> replace_label(const LabelReplace& replace, const Frame& input) {
  auto compiled = query::BoundedRegex::compile(replace.regex, {.matches_whole_text = true});
  if (!compiled) return std::move(compiled.error()).in("label_replace: invalid regex");
  const query::BoundedRegex& regex = **compiled;
  std::vector<std::string_view> groups(regex.group_count() + 1);
  std::string value;
  bool is_too_long = false;
  const auto rewrite = [&](Labels& labels) {
    const std::string_view source = label_value(labels, replace.source);
    if (is_too_long || !regex.find(source, groups)) return;
    value = expanded_replacement(regex, groups, replace.replacement);
    is_too_long = value.size() > kReplacedLabelBytesMax;
    set_series_label(labels, replace.target, value);
  };
  Frame out = input.empty_like();
  const std::vector<std::uint32_t> renamed = TRY(input.map_series(rewrite, out));
  if (is_too_long)
    return Error{ErrorCode::kInvalidArgument, "label_replace: the label is longer than 1 MB"};
  for (std::size_t step = 0; step < input.step_count(); ++step) {
    for (const Sample& sample : input.at(step)) out.add(step, renamed[sample.series], sample.value);
    TRY(out.settle());
  }
  return out;
}

}  // namespace lynxdb::logql
