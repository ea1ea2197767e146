// LogQL as SPL2 text, so that it runs wherever SPL2 does (docs/decisions/045-logql.md). The texts
// hold no time range: their caller supplies it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/series/series.h"
#include "query/logql/syntax/ast.h"
#include "query/spl2/ast.h"
#include "query/spl2/dialect.h"

namespace lynxdb::query {

// Columns of the rows below. The first holds what logql::encode_labels() writes.
inline constexpr std::string_view kLogqlLabels = "_labels";
// A string, as logql::number_text() writes it: floats in columns cannot be NaN or infinite.
inline constexpr std::string_view kLogqlValue = "_value";
// An int that is the same for copies of a pushed entry, and 0 for events of other protocols.
inline constexpr std::string_view kLogqlIdentity = "_identity";

struct LogqlScope {
  spl2::LogqlOptions options{};
  // Only events whose `tenant` is one of these, where "" stands for none. Nullopt: all events.
  std::optional<std::vector<std::string>> tenants{};
  bool skips_errors = false;  // Metric queries leave out lines with an error label.
};

// The events that pass `query`, unchanged. Row by row.
Result<std::string> logql_events_text(const logql::LogQuery& query, const LogqlScope& scope);

// The same events as entries: `_time`, `_id`, the final line as `_raw`, and kLogqlLabels with all
// labels and their classes. Row by row, so that `head`, `sort` or a live tail can follow. The
// selector may be empty, also for logql_streams_text().
Result<std::string> logql_entries_text(const logql::LogQuery& query, const LogqlScope& scope);
// A random `share` of them.
Result<std::string> logql_sampled_entries_text(const logql::LogQuery& query,
                                               const LogqlScope& scope, double share);
// Lets the query of such a text without stages drop `_id` and all labels but `detected_level`, and
// give any line with the same template. That may be a hidden one, so no text can ask for this.
Result<> allow_stand_ins(spl2::Query& query);
// All of them with kLogqlIdentity.
Result<std::string> logql_identified_entries_text(const logql::LogQuery& query,
                                                  const LogqlScope& scope);

// A row for each stream that matches `selector`: kLogqlLabels with its stream labels, `entries`,
// and on request `bytes`. With `labels`, streams are told apart only by these. With `step_ns`,
// there is a row for each step too, whose `_time` is the exclusive end of the step: a multiple of
// `step_ns`.
struct StreamGrouping {
  std::optional<std::vector<std::string>> labels{};
  bool counts_bytes = false;
  std::int64_t step_ns = 0;
};
Result<std::string> logql_streams_text(const std::vector<logql::Matcher>& selector,
                                       const StreamGrouping& grouping, const LogqlScope& scope);

// A row for each point of a metric query: kLogqlLabels, `_time` and kLogqlValue, series by series
// and oldest first. Running it fails with kInvalidArgument for a line with an error label or too
// many series, and with kConflict for an ambiguous match between series.
struct LogqlSeriesQuery {
  std::string text;
  std::int64_t from_ns = 0;  // The time range to run it with: from <= _time < to.
  std::int64_t to_ns = 0;
};
Result<LogqlSeriesQuery> logql_series_query(const logql::Expr& expr, const logql::Steps& steps,
                                            const LogqlScope& scope);

}  // namespace lynxdb::query
