// logql_samples SELECTOR STAGES: a row for each sample of a range aggregation, ready for `stats`.
//
//   by=(...), without=(...)   the labels that identify a series; without either, all
//   streams=1                 only stream labels, and `_time` (exclusive) instead of kSampleSlice
//   step= phase= range=       a logql::WindowGrid; without a step, there is one slice
//   fit=1                     the step grows with the query's time range, see fitted_logql_step()
//   value=                    "line" for its bytes, or how to read the label in `unwrap=`
//   then=                     the label filters that follow the unwrap
//   summary=                  a name of kSummaryNames
//   series_max=               fails as soon as there are more
//   skip_errors=1             leaves out lines with an error label, instead of failing
//   period=                   adds a row with each batch's SampleRuns (replay_records.h)
//   identify=1                instead, a row with an IdentifiedSample for each pushed entry
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/plan/field_usage.h"
#include "query/logql/series/slices.h"

namespace lynxdb::query {

// Besides kLogqlLabels. The end of the slice, or null if there is only one.
inline constexpr std::string_view kSampleSlice = "_slice";
// A number, or for the first and last value a text that sorts by time. For a count, the number of
// samples that the row stands for.
inline constexpr std::string_view kSampleValue = "_sample";
// Instead of that, a key with the bits of a value that must be kept as it is: for quantiles and
// counters, and for values whose sum or square would not be finite.
inline constexpr std::string_view kSampleBits = "_bits";

// By logql::Summary.
inline constexpr std::array<std::string_view, 9> kSummaryNames{
    "count", "sum", "min", "max", "first", "last", "moments", "values", "samples"};
// By logql::Unwrap::Conversion.
inline constexpr std::array<std::string_view, 3> kConversionNames{"number", "duration", "bytes"};

// The value in such a text.
std::optional<double> timed_sample_value(std::string_view text);

// A multiple of `step_ns` that needs at most about 1,000 steps for the time range.
std::int64_t fitted_logql_step(std::int64_t step_ns, std::int64_t from_ns, std::int64_t to_ns);

// What logql_samples needs of weighted rows (data/event/row_weights.h).
struct WeightedSampling {
  FieldSet reads{};
  std::vector<logql::WindowGrid> grids{};  // A row's events must share a slice in each.
  // For stages that take a line's fields from columns (data/event/line_fields.h): spelling requests
  // for those fields, and whether no row of a batch needs its line. It is thread-safe.
  std::vector<std::string> parsed{};
  std::function<bool(const event::EventBatch&)> answers{};
  bool reads_line_bytes = false;
  bool finds_replays = false;  // The summary must count copies of pushed entries apart.
};

// Nullopt unless `command` is a logql_samples that reads times only for their slices in these.
std::optional<std::vector<logql::WindowGrid>> sampling_grids(const spl2::Command& command);

// Nullopt unless `command` is a logql_samples that counts lines or bytes by their labels alone.
std::optional<WeightedSampling> weighted_sampling(const spl2::Command& command);

}  // namespace lynxdb::query
