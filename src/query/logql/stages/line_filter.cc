// `|=`, `|~`, `|>` and their negations.
#include <fmt/format.h>

#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "platform/base/text_search.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/ip_range.h"
#include "query/logql/stages/line_pattern.h"
#include "query/logql/stages/text_matchers.h"

namespace lynxdb::logql::stages {
namespace {

using LineTest = std::variant<base::SubstringFinder, LineRegex, LinePattern, IpRange>;

struct PassesLineTest {
  bool operator()(const base::SubstringFinder& finder) const { return finder.contains(line); }
  bool operator()(const LineRegex& regex) const { return regex.matches(line); }
  bool operator()(const LinePattern& pattern) const { return pattern.matches(line); }
  bool operator()(const IpRange& range) const { return range.occurs_in(line); }

  std::string_view line;
};

Result<LineTest> compile_line_test(LineFilter::Kind kind, const LineFilter::Term& term) {
  if (term.is_ip) return LineTest(TRY(IpRange::parse(term.text)));
  if (kind == LineFilter::Kind::kContains) return LineTest(base::SubstringFinder(term.text));
  if (kind == LineFilter::Kind::kRegex) return LineTest(TRY(LineRegex::compile(term.text)));
  LinePattern pattern = TRY(LinePattern::parse(term.text));
  for (const LinePattern::Capture& capture : pattern.captures)
    if (!capture.name.empty())
      return stage_error(fmt::format("a line filter cannot capture <{}>", capture.name),
                         "write <_>, or extract labels with | pattern");
  return LineTest(std::move(pattern));
}

}  // namespace

Result<StagePtr> compile_stage(const LineFilter& filter, Needs& needs) {
  std::vector<LineTest> tests;
  // As in Loki, an empty alternative is ignored, and only a filter without others keeps every line.
  const bool skips_empty = !filter.is_negated && filter.kind != LineFilter::Kind::kPattern;
  for (const LineFilter::Term& term : filter.terms)
    if (!skips_empty || term.is_ip || !term.text.empty())
      tests.push_back(TRY(compile_line_test(filter.kind, term)));
  if (tests.empty()) return StagePtr();
  needs.line = true;
  return make_stage([tests = std::move(tests), is_negated = filter.is_negated](LineState& state) {
    for (const LineTest& test : tests)
      if (std::visit(PassesLineTest{state.entry.line}, test)) return !is_negated;
    return is_negated;
  });
}

}  // namespace lynxdb::logql::stages
