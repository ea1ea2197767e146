// GET /api/v1/usage.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "platform/base/wildcard.h"
#include "platform/config/values.h"
#include "server/query/internal_query.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/permission.h"
#include "services/dashboards/builtins.h"
#include "services/metering/usage_service.h"

namespace lynxdb::server {
namespace {

constexpr std::int64_t kUsageNsPerSecond = 1'000'000'000;

struct UsageRequest {
  std::vector<usage::Dimension> by{};
  bool by_pattern = false;
  std::int64_t from_ns = 0;
  std::optional<std::int64_t> to_ns{};
  std::uint64_t limit = 0;
};

Result<std::int64_t> usage_time(std::string_view text, std::int64_t now_ns) {
  if (const auto ns = event::try_time_expression(text, now_ns)) return *ns;
  return Error{ErrorCode::kInvalidArgument, fmt::format("invalid time '{}'", text),
               "use a time such as -24h, @d or 2026-01-15T10:30:00Z"};
}

Result<UsageRequest> read_usage_request(const Request& request, std::int64_t now_ns) {
  const std::string_view from = request.query.get("from");
  const std::string_view by = request.query.get("by");
  UsageRequest read{.by_pattern = by == "pattern",
                    .from_ns = TRY(usage_time(from.empty() ? "-24h" : from, now_ns)),
                    .limit = TRY(count_parameter(request, "limit", 100, 10'000))};
  if (const std::string_view to = request.query.get("to"); !to.empty())
    read.to_ns = TRY(usage_time(to, now_ns));
  if (read.by_pattern && !request.query.get("key").empty())
    return Error{ErrorCode::kInvalidArgument,
                 "patterns cannot be filtered by key, which events do not record",
                 "filter by index or source"};
  if (read.by_pattern) return read;
  for (const std::string& name : config::split_list(by.empty() ? "index" : by)) {
    const auto* const found = std::ranges::find(usage::kDimensions, name, &usage::Dimension::name);
    if (found == usage::kDimensions.end() ||
        std::ranges::count(read.by, name, &usage::Dimension::name) > 0)
      return Error{ErrorCode::kInvalidArgument, fmt::format("cannot group usage by '{}'", by),
                   "use one or more of index, source and key, or pattern alone"};
    read.by.push_back(*found);
  }
  return read;
}

double usage_percent(std::uint64_t part, std::uint64_t whole) {
  return whole == 0
             ? 0
             : std::round(1000 * static_cast<double>(part) / static_cast<double>(whole)) / 10;
}

void write_usage_counts(const usage::Counts& counts, event::JsonWriter& out) {
  for (const usage::Measure& measure : usage::kMeasures)
    out.member(measure.name, counts.*measure.member);
}

void write_quota_status(const usage::QuotaStatus& status, event::JsonWriter& out) {
  const usage::Limit& limit = status.limit;
  out.begin_object()
      .member("kind", to_string(status.subject.kind))
      .member("name", status.subject.name);
  out.member("state", status.state()).member("today_bytes", status.today_bytes);
  if (limit.daily_bytes > 0)
    out.member("daily_bytes", limit.daily_bytes)
        .member("percent", usage_percent(status.today_bytes, limit.daily_bytes));
  if (limit.bytes_per_second > 0) out.member("ingest_rate", limit.bytes_per_second);
  if (limit.queries > 0) out.member("max_queries", limit.queries);
  out.member("over_limit", limit.drops ? "drop" : "refuse").end_object();
}

std::map<usage::Series, usage::Counts> grouped_usage(const metering::ClusterUsage& all,
                                                     const Request& request,
                                                     const UsageRequest& asked) {
  std::map<usage::Series, usage::Counts> groups;
  for (const metering::ClusterUsage::Node& node : all.nodes) {
    for (const usage::Row& row : node.rows) {
      const auto is_wanted = [&](const usage::Dimension& dimension) {
        const std::string_view pattern = request.query.get(dimension.name);
        return pattern.empty() || base::matches_wildcards(pattern, row.series.*dimension.member);
      };
      if (!std::ranges::all_of(usage::kDimensions, is_wanted)) continue;
      usage::Series group;
      for (const usage::Dimension& dimension : asked.by)
        group.*dimension.member = row.series.*dimension.member;
      groups[group] += row.counts;
    }
  }
  return groups;
}

Response usage_by_labels(const Request& request, const UsageRequest& asked,
                         metering::UsageService& service, std::int64_t now_s) {
  const metering::ClusterUsage all =
      service.collect(usage::History::interval_start(asked.from_ns / kUsageNsPerSecond, now_s),
                      (asked.to_ns.value_or(INT64_MAX) / 1000 + 999'999) / 1'000'000);
  const auto groups = grouped_usage(all, request, asked);
  std::vector<std::pair<usage::Series, usage::Counts>> largest(groups.begin(), groups.end());
  std::ranges::sort(largest, [](const auto& a, const auto& b) {
    return std::tie(b.second.bytes, a.first) < std::tie(a.second.bytes, b.first);
  });
  usage::Counts total;
  for (const auto& [series, counts] : largest) total += counts;
  largest.resize(std::min<std::size_t>(largest.size(), asked.limit));
  event::JsonObject out;
  out.name("usage").begin_array();
  for (const auto& [series, counts] : largest) {
    out.begin_object();
    for (const usage::Dimension& dimension : asked.by) {
      const std::string& name = series.*dimension.member;
      out.member(dimension.name,
                 name.empty() ? event::ValueView() : event::ValueView::string(name));
    }
    write_usage_counts(counts, out);
    out.member("percent", usage_percent(counts.bytes, total.bytes)).end_object();
  }
  write_usage_counts(total, out.end_array().name("total").begin_object());
  out.end_object().name("quotas").begin_array();
  for (const usage::QuotaStatus& status : service.quotas().statuses())
    write_quota_status(status, out);
  out.end_array();
  event::JsonObject meta;
  meta.member("total", groups.size()).name("silent_nodes").strings(all.silent_nodes);
  return data_response(out.finish(), meta.finish());
}

// Patterns come from the stored events: ingest pays nothing for them, and they keep no text that
// retention or a delete has removed.
Result<Response> usage_by_pattern(const Request& request, const UsageRequest& asked,
                                  queries::QueryContext& context) {
  const std::string text = fmt::format("{} {} | head {}", TRY(from_clause(request, "source")),
                                       dashboards::kPatternBytesQuery, asked.limit);
  const auto running = TRY(context.start_text(text, {asked.from_ns, asked.to_ns}));
  event::JsonObject out;
  out.name("usage").begin_array();
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      out.begin_object();
      for (const event::Field& field : batch->fields())
        out.member(field.name, field.column->view(row));
      out.end_object();
    }
  }
  out.end_array();
  context.finished(*running);
  return data_response(out.finish(), context.meta_json({}));
}

void answer_usage(Api& api, const ExchangePtr& exchange) {
  const std::int64_t now_ns = api.clock.wall_ns();
  const Result<UsageRequest> read = read_usage_request(exchange->request(), now_ns);
  if (!read) return exchange->respond(error_response(read.error()));
  if (read->by_pattern)
    return api.query.submit(exchange, {},
                            [exchange, asked = *read](queries::QueryContext& context) {
                              return usage_by_pattern(exchange->request(), asked, context);
                            });
  // Not on the query pool: usage matters most when that is full.
  api.inquiries.submit(exchange, [&service = api.usage, exchange, asked = *read, now_ns] {
    exchange->respond(
        usage_by_labels(exchange->request(), asked, service, now_ns / kUsageNsPerSecond));
  });
}

}  // namespace

void add_usage_route(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/usage",
              .needs = auth::Permission::kMonitor,
              .handler = std::bind_front(answer_usage, std::ref(api)),
              .cancellable = true,
              .parameters = {{"by", "from", "to", "index", "source", "key", "limit"}}});
}

}  // namespace lynxdb::server
