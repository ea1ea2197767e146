// label_replace: sets a label from the groups that a regular expression finds in another.
#include <string>
#include <string_view>
#include <vector>

#include "query/logql/series/operators.h"
#include "query/logql/templates/functions.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::logql {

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
    value.clear();
    is_too_long = !templates::append_expanded(replace.replacement, regex, groups, value) ||
                  value.size() > templates::kTextBytesMax;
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
