// rollup: `every` for several spans in one pass. Each row is repeated once per span, and an
// ordinary stats groups the copies, so it runs on all nodes and spills.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "query/engine/plan/command_descriptor.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

constexpr const char* kRollupResolution = "_resolution";

bool read_rollup_spans(spl2::Context& context, std::vector<spl2::TimeSpan>& spans) {
  constexpr std::size_t kSpansMax = 8;
  do {
    if (context.at_command_end() || context.cursor.next_is("by") ||
        context.cursor.next_is("compute"))
      return context.fail_here("expected a time span", "rollup 5m, 1h by service");
    const spl2::Span place = context.token_span();
    std::optional<spl2::TimeSpan> span = read_time_span(context);
    if (!span) return false;
    if (std::ranges::count(spans, span->text, &spl2::TimeSpan::text) > 0)
      return context.fail(place, fmt::format("the span {} is listed twice", span->text));
    if (spans.size() == kSpansMax)
      return context.fail(place, fmt::format("rollup takes at most {} spans", kSpansMax));
    spans.push_back(*std::move(span));
  } while (context.cursor.accept(','));
  return true;
}

// Until after stats, _resolution is the span's position, which keeps the spans in their order.
spl2::ExprPtr by_rollup_position(const spl2::Rewriter& out,
                                 const std::vector<spl2::ExprPtr>& choices) {
  std::vector<spl2::ExprPtr> cases;
  std::int64_t position = 0;
  for (const spl2::ExprPtr& choice : choices) {
    cases.push_back(out.binary(out.field(kRollupResolution), spl2::Op::kEq, out.value(position++)));
    cases.push_back(choice);
  }
  return out.call("case", std::move(cases));
}

bool parse_rollup_command(spl2::Context& context, std::string_view word,
                          std::vector<spl2::Command>& commands) {
  spl2::FlowClauses out(context, word, commands);
  std::vector<spl2::TimeSpan> spans;
  spl2::FlowGrouping grouping{.by = out.keys({kRollupResolution, "_time"})};
  if (!read_rollup_spans(context, spans) || !out.read_by(grouping.by) ||
      !out.read_compute(grouping))
    return false;
  if (grouping.aggregates.empty()) grouping.aggregates = {out.aggregate("count", nullptr, "count")};

  std::vector<spl2::ExprPtr> positions;
  std::vector<spl2::ExprPtr> buckets;
  std::vector<spl2::ExprPtr> labels;
  for (const spl2::TimeSpan& span : spans) {
    spl2::BinCommand bin;
    bin.field = "_time";
    bin.time_span = span;
    bin.output = fmt::format("_rollup_bucket{}", buckets.size());
    complete_zone(context, bin.zone);
    positions.push_back(out.value(static_cast<std::int64_t>(buckets.size())));
    buckets.push_back(out.field(bin.output));
    labels.push_back(out.value(span.text));
    out.add("bin", std::move(bin));
  }
  out.eval(kRollupResolution, out.call("mvappend", std::move(positions)));
  out.add("unroll", spl2::UnrollCommand{kRollupResolution});
  out.eval("_time", by_rollup_position(out, buckets));
  if (!out.add_grouping(std::move(grouping))) return false;
  out.eval(kRollupResolution, by_rollup_position(out, labels));
  return true;
}

}  // namespace

extern constexpr CommandWords kRollupWords = {
    {"rollup", parse_rollup_command, false, "SPAN, ... [by k, ...] [compute AGGREGATES]", "1m, 5m",
     "aggregates by time at several resolutions"},
};

}  // namespace lynxdb::query
