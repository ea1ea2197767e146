#include "cli/diff/written_range.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "data/event/event_batch.h"
#include "data/event/time/time_expression.h"
#include "query/engine/plan/rewrite.h"
#include "query/spl2/expansion/expansion.h"

namespace lynxdb::cli {
namespace {

void take_written_bounds(const spl2::SearchExpr& search, std::int64_t now_ns, WrittenRange& found) {
  using enum spl2::Op;
  if (search.kind == spl2::SearchKind::kAnd) {
    for (const spl2::SearchPtr& arg : search.args) take_written_bounds(*arg, now_ns, found);
    return;
  }
  const spl2::Op op = search.op;
  const bool is_bound = search.field == event::kTime && op != kNone && op != kEq && op != kNe;
  const std::optional<std::int64_t> ns =
      is_bound ? event::try_time_expression(search.values.front().text, now_ns) : std::nullopt;
  if (!ns || *ns == std::numeric_limits<std::int64_t>::max()) {
    found.has_other_bounds |= query::fields_of(search).may_read(event::kTime);
    return;
  }
  const std::int64_t bound = *ns + (op == kGt || op == kLe ? 1 : 0);
  TimeRange& range = found.range;
  if (op == kGt || op == kGe)
    range.from_ns = std::max(range.from_ns.value_or(bound), bound);
  else
    range.to_ns = std::min(range.to_ns.value_or(bound), bound);
  found.rest.replace(search.span.offset, search.span.length, search.span.length, ' ');
  found.rest[search.span.offset + 1] = '*';  // Behind a space: a phrase may end just before it.
}

}  // namespace

WrittenRange written_range(const spl2::Query& query, const std::string& text, std::int64_t now_ns) {
  WrittenRange found{.range = {}, .rest = query.expansion ? query.expansion->text : text};
  bool is_leading = true;
  for (const spl2::Command& command : query.main->commands) {
    is_leading = is_leading && query::is_filter(command);
    const auto* search = std::get_if<spl2::SearchCommand>(&command.node);
    if (is_leading && search != nullptr)
      take_written_bounds(*search->expr, now_ns, found);
    else if (query::is_filter(command))
      found.has_other_bounds |= query::fields_before(command, {}).may_read(event::kTime);
  }
  return found;
}

}  // namespace lynxdb::cli
