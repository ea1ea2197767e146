#include "services/queries/unsearched_indexes.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

#include "query/execution/cpu_share.h"
#include "query/spl2/traits.h"
#include "services/auth/caller.h"
#include "services/queries/materialized.h"
#include "services/queries/query_service.h"
#include "services/queries/restricted_view.h"

namespace lynxdb::queries {
namespace {

constexpr std::size_t kProbeMemoryBytes = std::size_t{64} << 20U;
// A restricted view compares each name with every index, and no deadline interrupts that.
constexpr std::size_t kProbedIndexesMax = 100;

bool reads_main_by_default(const spl2::Query& query) {
  return query.ctes.empty() && query.main->sources.empty() &&
         std::ranges::none_of(query.main->commands, [](const spl2::Command& command) {
           return spl2::makes_rows(command) || !command.inner.empty() ||
                  !spl2::subsearches_of(command).empty();
         });
}

std::shared_ptr<const spl2::Query> probe_query(const spl2::Query& query,
                                               const std::vector<std::string>& indexes) {
  auto pipeline = std::make_shared<spl2::Pipeline>(*query.main);
  for (const std::string& index : indexes) pipeline->sources.push_back({.name = index, .span = {}});
  std::vector<spl2::Command>& commands = pipeline->commands;
  const auto is_row_wise = [](const auto& each) { return spl2::traits_of(each).is_row_wise(); };
  commands.erase(std::ranges::find_if_not(commands, is_row_wise), commands.end());
  while (!commands.empty() && !spl2::traits_of(commands.back()).filters()) commands.pop_back();
  const auto ending = std::get<spl2::Query>(spl2::parse("| head 1 | table _index", {}));
  commands.insert(commands.end(), ending.main->commands.begin(), ending.main->commands.end());
  auto probe = std::make_shared<spl2::Query>(query);
  probe->main = std::move(pipeline);
  return probe;
}

struct IndexProbe {
  QueryService& service;
  QueryContext& context;
  const ProbeLimits& limits;
  bool is_cut = false;

  // The `_index` of the first row, which is empty if the query has removed it.
  Result<std::optional<std::string>> run(std::shared_ptr<const spl2::Query> query,
                                         const TimeBounds& bounds) {
    if (context.lacks_events())  // Opening another view would only wait for the deadline.
      return Error{ErrorCode::kUnavailable, "some partitions cannot be read"};
    const auto deadline = std::chrono::steady_clock::now() + limits.time;
    const std::shared_ptr<QueryView> whole = TRY(service.open_view({.deadline = deadline}));
    const auth::Caller* const caller = TRY(context.view())->caller();
    const auto visible = caller == nullptr ? whole : restricted_view(whole, *caller, false);
    // Observe mode hides nothing, but would audit a refusal of indexes that the query never named.
    QueryView& view = caller != nullptr && caller->only_observes() ? *whole : *visible;
    query::CpuShare cpu;
    query::QueryOptions options = service.tail_options(*visible);
    options.cpu = &cpu;
    options.threads = 1;
    options.memory_limit_bytes = std::min(options.memory_limit_bytes, kProbeMemoryBytes);
    options.timeout =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    options.now_ns = context.now_ns();
    options.from_ns = bounds.from_ns;
    options.to_ns = bounds.to_ns;
    const auto open = [&](const auto& names, query::ScanRequest scan, query::Execution& execution) {
      // A cut would tell how many hidden events there are, so only the deadline limits these.
      if (caller != nullptr && caller->is_filtered()) return view.open(names, scan, execution);
      const std::int64_t start = start_of_newest(view.segments(names, scan), scan, limits.rows);
      if (std::exchange(scan.from_ns, start) != start) is_cut = true;
      return view.open(names, scan, execution);
    };
    const auto running = TRY(query::start(std::move(query), std::move(options), open));
    const std::optional<event::EventBatch> batch = TRY(running->next());
    if (!batch) return std::optional<std::string>();
    const event::ColumnPtr* const column = batch->find(event::kIndex);
    const bool is_named = column != nullptr && (*column)->view(0).type() == event::Type::kString;
    return std::optional<std::string>(is_named ? (*column)->view(0).as_string() : "");
  }
};

}  // namespace

std::int64_t start_of_newest(const std::vector<query::SegmentSize>& segments,
                             const query::ScanRequest& scan, std::uint64_t rows) {
  // Takes the events of a segment to be spread evenly over its time.
  const auto fits_from = [&](std::int64_t start_ns) {
    const auto length = [](std::int64_t first, std::int64_t last) {
      return last < first ? 0 : static_cast<double>(last) - static_cast<double>(first) + 1;
    };
    double sum = 0;
    for (const query::SegmentSize& each : segments)
      sum += static_cast<double>(each.rows) *
             length(std::max(each.time_min_ns, start_ns), std::min(each.time_max_ns, scan.to_ns)) /
             std::max(1.0, length(each.time_min_ns, each.time_max_ns));
    return sum <= static_cast<double>(rows);
  };
  if (scan.from_ns >= scan.to_ns || fits_from(scan.from_ns)) return scan.from_ns;
  std::int64_t early = scan.from_ns;
  std::int64_t late = scan.to_ns;
  while (early + 1 < late) {
    const std::int64_t middle = std::midpoint(early, late);
    (fits_from(middle) ? late : early) = middle;
  }
  return late;
}

std::vector<std::string> unsearched_index_hints(QueryService& service, QueryContext& context,
                                                const spl2::Query& query, const TimeBounds& bounds,
                                                const ProbeLimits& limits) {
  if (!reads_main_by_default(query) || context.cancelled()) return {};
  const Result<QueryView*> view = context.view();
  if (!view) return {};  // The query itself reports that.
  std::vector<std::string> others = (*view)->indexes();
  std::erase_if(others, [&](const std::string& name) {
    return name == "main" || name.starts_with('_') || is_view_name(**view, name);
  });
  if (others.empty()) return {};
  IndexProbe probe{service, context, limits, others.size() > kProbedIndexesMax};
  others.resize(std::min(others.size(), kProbedIndexesMax));
  const auto found = probe.run(probe_query(query, others), bounds);
  if (found && !found->has_value() && !probe.is_cut) return {};
  const std::string index = found ? found->value_or("") : "";
  if (std::ranges::count(others, index) == 0)
    return {fmt::format("{}; other indexes may match too: begin with index=*", kOnlyMainHint)};
  // The probe stops at its first match, which need not be in the index with the most.
  return {fmt::format("{0}; there are matching events {2}in {1}: begin with index={1} or index=*",
                      kOnlyMainHint, index, others.size() > 1 ? "at least " : "")};
}

}  // namespace lynxdb::queries
