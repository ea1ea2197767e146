// The advice of one running query: puts the watches of the other hint files into its pipelines, and
// merges what they have seen.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "query/engine/plan/plan.h"
#include "query/engine/run/format_hints.h"
#include "query/engine/run/found_events.h"
#include "query/engine/run/missing_fields.h"
#include "query/engine/run/open_shard.h"
#include "query/engine/run/profile.h"
#include "query/engine/run/query_options.h"
#include "query/engine/run/unquoted_values.h"

namespace lynxdb::query {

// Belongs to the query's thread. What the constructor gets must outlive it. No watch changes a row.
class QueryHints {
 public:
  QueryHints(const spl2::Query& query, const QueryOptions& options, const QueryProfile& profile,
             Execution& execution)
      : query_(query), options_(options), profile_(profile), execution_(execution) {}

  // Adds to the execution's hints what shows before any row is read.
  void check(const spl2::Command& command, const Shape& before, bool is_last);

  TransformPtr watch_quotes(const spl2::Command& command, TransformPtr transform) {
    return unquoted_.watch(command, std::move(transform));
  }
  void watch_values(const spl2::Pipeline& pipeline, std::vector<TransformPtr>& transforms);
  // `transforms` end with that of the command at `place`.
  void watch_extracted(const Plan& plan, std::size_t place, std::vector<TransformPtr>& transforms);
  // Also watches values. `is_reading`: see rereading.h.
  void watch_fields(const spl2::Pipeline& pipeline, const Plan& plan, const ShapeOfCte& cte,
                    bool is_reading, OpenShard& shard);
  // Of the main pipeline, before watch_fields().
  void watch_found_events(const Plan& plan, const Shape& result, const ShapeOfCte& cte,
                          OpenShard& shard);
  // Each batch of the main pipeline's result, then nullopt.
  void see_result(const std::optional<event::EventBatch>& batch);

  // What the watches have seen, with the hints of a reading, each only once.
  std::vector<std::string> all(std::vector<std::string> of_reading) const;
  void add_format_hints(const OpenSource& open, std::vector<std::string>& hints) const;

 private:
  const spl2::Query& query_;
  const QueryOptions& options_;
  const QueryProfile& profile_;
  Execution& execution_;
  UnquotedValues unquoted_;
  bool has_rows_ = false;  // In the result so far.
  std::optional<FoundEvents> found_;
  std::optional<MissingFields> unwatched_;  // Of the main pipeline, if other nodes aggregate.
  BlankResult result_;
  std::vector<MissingFields> missing_;  // Of each pipeline that reads events.
};

}  // namespace lynxdb::query
