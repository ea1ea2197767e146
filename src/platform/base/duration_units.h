// The one table of the units of durations: what each name means, and in which syntax it is known.
#pragma once

#include <cstdint>
#include <string_view>

namespace lynxdb::base {

enum class DurationSyntax {
  kPlain,        // Settings, flags and SPL2: ns to weeks, short or spelled out.
  kPeriod,       // What retention periods have besides: months and years.
  kSpan,         // What the spans of SPL2 have besides: months.
  kWrittenSpan,  // The same after `span=`, with Splunk's quarters and years.
  kGo,           // Values that LogQL reads from labels: ns to hours.
  kPrometheus,   // LogQL queries: Go's, with days, weeks and years of 365 days.
  kElastic,      // Elasticsearch's date math, in which `M` is a month.
};

// One of `ns` and `months` is zero.
struct DurationUnit {
  std::int64_t ns = 0;
  std::int32_t months = 0;
};

// Null if the syntax has no such unit. Case counts. The unit lives as long as the program.
const DurationUnit* duration_unit(std::string_view name, DurationSyntax syntax);

}  // namespace lynxdb::base
