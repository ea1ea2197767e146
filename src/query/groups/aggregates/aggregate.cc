#include "query/groups/aggregates/aggregate.h"

#include <array>
#include <string_view>
#include <vector>

#include "platform/base/check.h"
#include "query/execution/execution.h"
#include "query/execution/interrupted.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/stored_states.h"

namespace lynxdb::query {

namespace {

using Make = StatesPtr (*)(const spl2::Aggregate&);

struct Family {
  std::string_view function;
  Make make;
  bool counts = false;
  bool needs_order = false;
  bool needs_time = false;
};

StatesPtr make_count(const spl2::Aggregate& aggregate) {
  if (aggregate.argument == nullptr) return make_count_states(CountWhat::kRows);
  return make_count_states(aggregate.counts_condition ? CountWhat::kTrue : CountWhat::kValues);
}

template <StatesPtr (*kMake)()>
StatesPtr plain(const spl2::Aggregate&) {
  return kMake();
}

template <Variance kVariance>
StatesPtr variance(const spl2::Aggregate& aggregate) {
  return make_variance_states(kVariance, aggregate.as_splunk);
}

constexpr std::array kFamilies = {
    Family{"count", make_count, true},
    Family{"sum", plain<make_sum_states>},
    // Sums, which timechart divides by the length of their bucket.
    Family{"per_second", plain<make_sum_states>},
    Family{"per_minute", plain<make_sum_states>},
    Family{"per_hour", plain<make_sum_states>},
    Family{"per_day", plain<make_sum_states>},
    Family{"avg", plain<make_avg_states>},
    Family{"min", [](const spl2::Aggregate& a) { return make_min_states(a.of_levels); }},
    Family{"max", [](const spl2::Aggregate& a) { return make_max_states(a.of_levels); }},
    Family{"dc", [](const spl2::Aggregate&) { return make_dc_states(kExactDistinctMax, true); },
           true},
    Family{"estdc", [](const spl2::Aggregate&) { return make_dc_states(kGroupValuesMax, false); },
           true},
    Family{"values", [](const spl2::Aggregate& a) { return make_values_states(a.as_splunk); }},
    Family{"list", plain<make_list_states>, false, true},
    Family{"stdev", variance<Variance::kStdev>},
    Family{"stdevp", variance<Variance::kStdevPopulation>},
    Family{"var", variance<Variance::kVariance>},
    Family{"varp", variance<Variance::kVariancePopulation>},
    Family{"perc", make_percentile_states},
    Family{"earliest", plain<make_earliest_states>, false, true, true},
    Family{"latest", plain<make_latest_states>, false, true, true},
    Family{"newest", plain<make_newest_states>, false, true, true},
    Family{"first", plain<make_first_states>, false, true},
    Family{"last", plain<make_last_states>, false, true},
    Family{"mode", plain<make_mode_states>},
    Family{"range", plain<make_range_states>},
    Family{"sumsq", plain<make_sumsq_states>},
};

// Without `make` if there is none.
Family find(std::string_view function) {
  for (const Family& family : kFamilies)
    if (family.function == function) return family;
  return {};
}

}  // namespace

bool is_aggregate(std::string_view function) { return find(function).make != nullptr; }

bool counts(const spl2::Aggregate& aggregate) { return find(aggregate.function).counts; }

bool needs_time(const spl2::Aggregate& aggregate) { return find(aggregate.function).needs_time; }

bool needs_order(const spl2::Aggregate& aggregate) { return find(aggregate.function).needs_order; }

event::ColumnPtr AggregateStates::finish(std::span<const std::uint32_t> groups,
                                         Hints& hints) const {
  hint_at_estimates(groups, hints);
  event::ColumnBuilder builder;
  builder.reserve(groups.size());
  for (const std::uint32_t group : groups) {
    if (interrupted()) break;
    builder.append(current(group));
  }
  builder.append_nulls(groups.size() - builder.size());
  return builder.finish();
}

event::ColumnPtr AggregateStates::finish_lists(std::span<const std::uint32_t> groups) const {
  std::vector<event::Value> lists;
  lists.reserve(groups.size());
  for (const std::uint32_t group : groups)
    lists.push_back(interrupted_now() ? event::Value() : current(group));
  if (interrupted_now()) return event::Column::nulls(groups.size());
  return event::Column::mixed(std::move(lists));
}

event::ColumnPtr AggregateStates::finish(Hints& hints) const {
  return finish(row_numbers(groups()), hints);
}

bool can_share_states(const spl2::Aggregate& a, const spl2::Aggregate& b) {
  return a.function == "perc" && b.function == "perc" && a.argument != nullptr &&
         b.argument != nullptr && a.argument->kind == spl2::ExprKind::kField &&
         b.argument->kind == spl2::ExprKind::kField && a.argument->name == b.argument->name &&
         a.is_exact == b.is_exact && !reads_stored_states(a);
}

StatesPtr make_states(const spl2::Aggregate& aggregate) {
  if (reads_stored_states(aggregate)) return make_merging_states(aggregate);
  LYNXDB_CHECK(is_aggregate(aggregate.function));
  return find(aggregate.function).make(aggregate);
}

}  // namespace lynxdb::query
