// The transform of logql_samples (samples.h).
#pragma once

#include <cstddef>
#include <optional>

#include "query/engine/logql/entry_reader.h"
#include "query/execution/operator.h"
#include "query/logql/series/slices.h"

namespace lynxdb::query {

struct Sampling {
  std::optional<logql::Grouping> grouping{};
  std::optional<logql::WindowGrid> grid{};
  logql::Summary summary = logql::Summary::kCount;
  bool counts_bytes = false;
  bool of_streams = false;
  std::size_t series_max = 0;  // 0: no limit.
  std::int64_t period_ns = 0;  // The least length of the periods of SampleRuns. 0: no runs.
  bool skips_errors = false;
  bool identifies = false;

  bool is_timed() const {
    return summary == logql::Summary::kFirst || summary == logql::Summary::kLast;
  }
  std::string_view slice_column() const;
  logql::WindowGrid periods() const;  // Of SampleRuns.
};

// Its errors: kInvalidArgument, for a line with an error label and for too many series.
TransformPtr make_sampler(EntryReader reader, Sampling sampling);

}  // namespace lynxdb::query
