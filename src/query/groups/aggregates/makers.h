// The families of aggregates, one file each; aggregate.cc picks by name.
#pragma once

#include <memory>

#include "query/groups/aggregates/aggregate.h"

namespace lynxdb::query {

using StatesPtr = std::unique_ptr<AggregateStates>;

enum class CountWhat { kRows, kValues, kTrue };
enum class Variance { kStdev, kStdevPopulation, kVariance, kVariancePopulation };

StatesPtr make_count_states(CountWhat what);
StatesPtr make_sum_states();
StatesPtr make_avg_states();
StatesPtr make_sumsq_states();
// `one_is_zero`: a sample of one value gives 0 instead of null.
StatesPtr make_variance_states(Variance variance, bool one_is_zero = false);
// `of_levels`: see spl2::Aggregate.
StatesPtr make_min_states(bool of_levels);
// Text that is no number counts only where there is nothing else.
StatesPtr make_max_states(bool of_levels);
StatesPtr make_range_states();
// Exact up to `exact_max` values of a group. With `hints` the user is told of estimates.
StatesPtr make_dc_states(std::size_t exact_max, bool hints);
StatesPtr make_values_states(bool sorts_as_text = false);
StatesPtr make_mode_states();
StatesPtr make_list_states();
StatesPtr make_percentile_states(const spl2::Aggregate& aggregate);
StatesPtr make_first_states();
StatesPtr make_last_states();
StatesPtr make_earliest_states();
StatesPtr make_latest_states();
// The sample of `patterns`: as latest, but of one time the greatest text, so that the order of rows
// does not matter.
StatesPtr make_newest_states();

}  // namespace lynxdb::query
