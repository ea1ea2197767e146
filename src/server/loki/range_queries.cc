// The endpoints query_range, query and format_query.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "query/logql/syntax/printer.h"
#include "query/logql/syntax/quantities.h"
#include "server/loki/loki_query.h"

namespace lynxdb::server {
namespace {

// Collects the lines of a log query, which arrive in the order of `direction`.
class LokiLines {
 public:
  LokiLines(const LokiQuery& query, std::size_t limit, std::int64_t interval_ns)
      : query_(query),
        limit_(limit),
        interval_ns_(interval_ns),
        streams_(categorizes_labels(query.request)) {}

  bool is_full() const { return streams_.entries() == limit_; }
  const StreamsJson& streams() const { return streams_; }

  // A limit lets the scan stop early. If copies have used it up, the next attempt has a larger one.
  Result<> read(const std::string& text, const LokiRange& range) {
    constexpr std::size_t kGrowth = 4;
    std::size_t rows = 0;
    for (std::size_t head = limit_ - streams_.entries();; head *= kGrowth) {
      const std::size_t known = std::exchange(rows, 0);
      const auto take = [&](const event::EventBatch& batch, std::size_t row) -> Result<bool> {
        if (++rows <= known || is_copy(batch, row)) return true;
        return add(TRY(loki_entry(batch, row)));
      };
      if (interval_ns_ != 0) return query_.run(text, range, take);
      TRY(query_.run(fmt::format("{} | head {}", text, head), range, take));
      if (is_full() || rows < head) return {};
    }
  }

 private:
  bool is_copy(const event::EventBatch& batch, std::size_t row) {
    const event::ValueView identity = batch.cell(query::kLogqlIdentity, row);
    if (interval_ns_ != 0) return false;  // Then only one entry of each time is kept.
    if (identity.is_null() || identity.as_int() == 0) return false;
    return !shown_.emplace(batch.cell(event::kTime, row).as_int(), identity.as_int()).second;
  }

  Result<bool> add(const LokiEntry& entry) {
    if (last_ns_ && std::abs(entry.time_ns - *last_ns_) < interval_ns_) return true;
    last_ns_ = entry.time_ns;
    streams_.add(entry);
    TRY(check_loki_size(streams_.bytes()));
    TRY(query_.context.answer_memory()->resize(2 * streams_.bytes()));
    return !is_full();
  }

  const LokiQuery& query_;
  const std::size_t limit_;
  const std::int64_t interval_ns_;
  StreamsJson streams_;
  std::optional<std::int64_t> last_ns_;
  std::set<std::pair<std::int64_t, std::int64_t>> shown_;  // Times and identities.
};

// Events are stored newest first, so the oldest lines take a scan of the whole range. Windows that
// grow from its start keep the cost of paging forward in proportion to the page.
Result<> read_oldest_first(const std::string& text, const LokiRange& range, LokiLines& lines) {
  constexpr std::int64_t kGrowth = 8;
  constexpr std::int64_t kFirstWindowNs = 10'000'000'000;
  const std::int64_t length_ns = range.end_ns - range.start_ns;
  std::int64_t parts = 1;
  while (parts < 4096 && length_ns / parts / kGrowth >= kFirstWindowNs) parts *= kGrowth;
  for (std::int64_t from_ns = range.start_ns; parts > 0 && !lines.is_full(); parts /= kGrowth) {
    const std::int64_t to_ns = range.start_ns + length_ns / parts;
    TRY(lines.read(text + " | sort _time", {from_ns, to_ns}));
    from_ns = to_ns;
  }
  return {};
}

Result<std::string> log_lines_json(const LokiQuery& query, const logql::LogQuery& logs,
                                   const LokiRange& range, bool is_forward) {
  const std::size_t limit = TRY(query.parameters.lines("limit", query.scope.options));
  const std::int64_t interval_ns = TRY(query.parameters.duration_ns("interval", 0));
  const std::string text = TRY(query::logql_identified_entries_text(logs, query.scope));
  LokiLines lines(query, limit, interval_ns);
  TRY(is_forward ? read_oldest_first(text, range, lines) : lines.read(text, range));
  std::string result;
  event::JsonWriter out(result);
  lines.streams().write(out);
  query.context.count_returned(lines.streams().entries());
  return query.result_json("streams", result, categorizes_labels(query.request));
}

// Grafana's Logs Drilldown hides a panel whose query fails, so Loki gives it some of the series.
bool accepts_partial_series(const Request& request) {
  return request.headers.get("X-Query-Tags").find("grafana-lokiexplore-app") !=
         std::string_view::npos;
}

// Drilldown recognises this wording.
std::string partial_series_warning(std::size_t series_max) {
  return fmt::format(
      "maximum number of series ({}) reached for a single query; returning partial results",
      series_max);
}

// A matrix, or a vector, whose series have one point each.
Result<std::string> metric_json(const LokiQuery& query, const logql::Expr& expr,
                                const logql::Steps& steps, bool is_matrix) {
  const std::size_t series_max = query.scope.options.series_max;
  query::LogqlScope scope = query.scope;
  if (accepts_partial_series(query.request))
    scope.options.series_max = std::max(series_max, kLokiListItemsMax);
  const query::LogqlSeriesQuery series = TRY(query::logql_series_query(expr, steps, scope));
  std::size_t series_count = 0;
  std::string result;
  event::JsonWriter out(result);
  std::optional<std::string> current;
  const auto end_series = [&] {
    if (current && is_matrix) out.end_array();
    if (current) out.end_object();
  };
  const auto take = [&](const event::EventBatch& batch, std::size_t row) -> Result<bool> {
    const std::string_view labels = batch.cell(query::kLogqlLabels, row).string_or("");
    if (!is_matrix || current != labels) {
      if (++series_count > series_max) return false;
      end_series();
      current = labels;
      const LokiEntry entry = TRY(loki_entry(batch, row));
      write_labels(entry.labels, out.begin_object().name("metric"));
      out.name(is_matrix ? "values" : "value");
      if (is_matrix) out.begin_array();
    }
    write_loki_point(batch.cell(event::kTime, row).as_int(),
                     batch.cell(query::kLogqlValue, row).string_or(""), out);
    query.context.count_returned(1);
    TRY(check_loki_size(result.size()));
    TRY(query.context.answer_memory()->resize(2 * result.size()));
    return true;
  };
  out.begin_array();
  TRY(query.run(series.text, {series.from_ns, series.to_ns}, take));
  end_series();
  out.end_array();
  return query.result_json(is_matrix ? "matrix" : "vector", result, false,
                           series_count > series_max ? partial_series_warning(series_max) : "");
}

}  // namespace

Result<std::string> loki_query_range(const LokiQuery& query) {
  const LokiRange range = TRY(query.range());
  const logql::Steps steps = TRY(query.parameters.steps(range));
  const bool is_forward = TRY(query.parameters.is_forward());
  TRY(query.parameters.count("limit", 1));
  const logql::ExprPtr expr = TRY(query.expression());
  if (const auto* logs = std::get_if<logql::LogQuery>(&expr->node))
    return log_lines_json(query, *logs, range, is_forward);
  return metric_json(query, *expr, steps, true);
}

Result<std::string> loki_instant_query(const LokiQuery& query) {
  const std::int64_t time_ns = TRY(query.parameters.time_ns("time", query.context.now_ns()));
  TRY(query.parameters.is_forward());
  TRY(query.parameters.count("limit", 1));
  const logql::ExprPtr expr = TRY(query.expression());
  if (std::holds_alternative<logql::LogQuery>(expr->node)) {
    return Error{ErrorCode::kInvalidArgument, "a log query cannot be an instant query",
                 "send it to query_range"};
  }
  const auto* scalar = std::get_if<logql::NumberLiteral>(&expr->node);
  if (scalar == nullptr) return metric_json(query, *expr, {time_ns, time_ns}, false);
  std::string result;
  event::JsonWriter out(result);
  write_loki_point(time_ns, logql::number_text(scalar->value), out);
  return query.result_json("scalar", result);
}

Result<std::string> loki_format_query(const LokiQuery& query) {
  const logql::ExprPtr expr = TRY(query.expression());
  event::JsonObject out;
  out.member("status", "success").member("data", logql::to_text(*expr));
  return out.finish();
}

}  // namespace lynxdb::server
