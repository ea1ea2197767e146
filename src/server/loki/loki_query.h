// One request to Loki's query API while it runs on the query pool, and the endpoints that answer
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/logql/translate.h"
#include "server/loki/parameters.h"
#include "server/loki/streams_json.h"
#include "services/queries/query_context.h"

namespace lynxdb::server {

// Larger responses are refused, never truncated.
inline constexpr std::size_t kLokiResponseBytesMax = std::size_t{128} << 20U;
// Of label names, label values or series.
inline constexpr std::size_t kLokiListItemsMax = 100'000;

// Errors: kInvalidArgument beyond these limits.
Result<> check_loki_size(std::size_t bytes, std::size_t items = 0);

// A row of query::logql_streams_text(). Borrows from its batch.
struct LokiStream {
  logql::Labels labels{};
  std::int64_t time_ns = 0;
  std::int64_t entries = 0;
  std::int64_t bytes = 0;
};

// Belongs to the pool's thread. Its queries see what the request's key and tenants may see, and
// fail rather than return partial results.
struct LokiQuery {
  queries::QueryContext& context;
  const Request& request;
  const LokiParameters& parameters;
  const query::LogqlScope scope;

  Result<LokiRange> range() const { return parameters.range(context.now_ns()); }
  // The parameter `query`.
  Result<logql::ExprPtr> expression() const;
  Result<logql::LogQuery> log_query() const;
  // An empty text or `{}` selects all streams.
  Result<std::vector<logql::Matcher>> selector(std::string_view text) const;
  Result<std::vector<logql::Matcher>> required_selector() const;

  // Runs SPL2 over start <= _time < end, until `take` returns false.
  using TakeRow = std::function<Result<bool>(const event::EventBatch&, std::size_t row)>;
  Result<> run(const std::string& text, const LokiRange& range, const TakeRow& take) const;
  // Over the request's range.
  Result<> for_streams(const std::vector<logql::Matcher>& selector,
                       const query::StreamGrouping& grouping,
                       const std::function<Result<>(const LokiStream&)>& take) const;

  // The envelope of query responses. `result` is JSON.
  std::string result_json(std::string_view type, std::string_view result, bool categorizes = false,
                          std::string_view warning = "") const;
};

// [seconds, "value"]
void write_loki_point(std::int64_t time_ns, std::string_view value, event::JsonWriter& out);

// The endpoints. Each returns the body of its response.
Result<std::string> loki_query_range(const LokiQuery& query);
Result<std::string> loki_instant_query(const LokiQuery& query);
Result<std::string> loki_format_query(const LokiQuery& query);
Result<std::string> loki_label_names(const LokiQuery& query);
Result<std::string> loki_label_values(const LokiQuery& query);
Result<std::string> loki_series(const LokiQuery& query);
Result<std::string> loki_index_stats(const LokiQuery& query);
Result<std::string> loki_detected_labels(const LokiQuery& query);
Result<std::string> loki_volume(const LokiQuery& query);
Result<std::string> loki_volume_range(const LokiQuery& query);
Result<std::string> loki_detected_fields(const LokiQuery& query);
Result<std::string> loki_detected_values(const LokiQuery& query);
Result<std::string> loki_patterns(const LokiQuery& query);

}  // namespace lynxdb::server
