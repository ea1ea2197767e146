// `pattern`. If the text after a capture is missing, that capture takes the rest of the line.
#include <fmt/format.h>

#include <memory>
#include <set>
#include <utility>

#include "platform/base/text.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/line_pattern.h"

namespace lynxdb::logql::stages {

Result<StagePtr> compile_stage(const PatternStage& stage, Needs& needs) {
  LinePattern pattern = TRY(LinePattern::parse(stage.pattern));
  std::set<std::string> names;
  for (LinePattern::Capture& capture : pattern.captures) {
    if (capture.name.empty()) continue;
    if (!names.insert(capture.name).second)
      return stage_error(fmt::format("the pattern has two captures named <{}>", capture.name),
                         "rename one, or write <_>");
    if (!needs.claim_field(capture.name)) capture.name.clear();
  }
  if (names.empty())
    return stage_error("the pattern has no named capture",
                       "add one such as <status>, or filter lines with |>");
  while (!pattern.captures.empty() && pattern.captures.back().name.empty())
    pattern.captures.pop_back();
  if (pattern.captures.empty()) return StagePtr();
  needs.line = true;
  return make_stage([pattern = std::move(pattern)](LineState& state) {
    std::string_view rest = state.entry.line;
    if (rest.empty() || !base::take_prefix(rest, pattern.prefix)) return true;
    for (const LinePattern::Capture& capture : pattern.captures) {
      const std::size_t end = capture.end_in(rest);
      if (!capture.name.empty()) state.set_field(capture.name, rest.substr(0, end));
      if (end == std::string_view::npos) break;
      rest.remove_prefix(end + capture.until.needle().size());
    }
    return true;
  });
}

}  // namespace lynxdb::logql::stages
