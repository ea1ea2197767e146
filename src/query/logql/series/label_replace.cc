// label_replace: sets a label from the groups that a regular expression finds in another.
#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/ascii.h"
#include "query/logql/series/operators.h"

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

std::string_view referenced_group(const re2::RE2& regex, std::span<const re2::StringPiece> groups,
                                  std::string_view name) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  if (error != std::errc() || end != name.data() + name.size()) {
    const auto named = regex.NamedCapturingGroups().find(std::string(name));
    if (named == regex.NamedCapturingGroups().end()) return {};
    number = static_cast<std::size_t>(named->second);
  }
  if (number >= groups.size()) return {};
  return {groups[number].data(), groups[number].size()};
}

// `$1`, `$name`, `${name}` and `$$`. Stops when the text has become too long.
std::string expanded_replacement(const re2::RE2& regex, std::span<const re2::StringPiece> groups,
                                 std::string_view rest) {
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
  const re2::RE2 regex(replace.regex, re2::RE2::Quiet);
  if (!regex.ok())
    return Error{ErrorCode::kInvalidArgument, "label_replace: invalid regex: " + regex.error()};
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(regex.NumberOfCapturingGroups()) +
                                       1);
  std::string value;
  bool is_too_long = false;
  const auto rewrite = [&](Labels& labels) {
    const std::string_view source = label_value(labels, replace.source);
    if (is_too_long ||
        !regex.Match({source.data(), source.size()}, 0, source.size(), re2::RE2::ANCHOR_BOTH,
                     groups.data(), static_cast<int>(groups.size())))
      return;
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
