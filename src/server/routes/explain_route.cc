// GET /query/explain: what a query will do, and with analyze=true what running it did.

#include <array>

#include "data/event/json_writer.h"
#include "platform/base/text.h"
#include "query/engine/explain.h"
#include "query/engine/parse_query.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/execution/spill.h"
#include "query/spl2/expansion/expansion.h"
#include "server/query/explain_reads.h"
#include "server/query/internal_query.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

std::string_view type_name(query::ResultType type) {
  constexpr std::array kTypeNames = {"events", "aggregate", "timechart"};
  return kTypeNames.at(static_cast<std::size_t>(type));
}

bool scans_everything(const query::PipelineDescription& pipeline) {
  const query::ScanRequest& scan = pipeline.scan;
  return scan.raw_contains.empty() && scan.filters.empty() && scan.rows_wanted == 0 &&
         scan.from_ns == std::numeric_limits<std::int64_t>::min() &&
         scan.to_ns == std::numeric_limits<std::int64_t>::max();
}

void write_parsed(event::JsonWriter& out, std::string_view text, const spl2::Query& query,
                  const std::vector<query::PipelineDescription>& plan, bool has_full_scan) {
  if (query.expansion != nullptr) text = query.expansion->text;
  const query::PipelineDescription& main = plan.back();
  out.name("parsed").begin_object().name("pipeline").begin_array();
  for (const spl2::Command& command : query.main->commands) {
    out.begin_object().member("type", command.name);
    const std::string_view written =
        text.substr(std::min<std::size_t>(command.span.offset, text.size()), command.span.length);
    out.member("text", base::trim_end(written, " \n")).end_object();
  }
  out.end_array().member("result_type", type_name(main.result_type));
  const std::string_view cost = query::estimated_cost(plan);
  out.member("estimated_cost", has_full_scan && cost == "low" ? "medium" : cost);
  out.member("uses_full_scan", has_full_scan || scans_everything(main));
  const std::vector<std::string> everything = {"*"};
  out.name("fields_read").strings(query::fields_read(main.scan));
  out.name("scan").strings(query::scan_measures(main.scan));
  out.name("fields_produced").strings(main.columns.value_or(everything));
  out.end_object();
}

void write_distributed(event::JsonWriter& out, const query::PipelineDescription& main) {
  std::vector<std::string> shard;
  std::vector<std::string> coordinator;
  for (const query::StepDescription& step : main.steps) {
    if (step.where.starts_with("shard")) shard.push_back(step.text);
    if (step.where.ends_with("coordinator")) coordinator.push_back(step.text);
  }
  out.name("distributed").begin_object();
  out.name("shard").strings(shard);
  out.name("coordinator").strings(coordinator);
  out.end_object();
  out.name("acceleration").begin_object().member("available", false).end_object();
}

void write_errors(event::JsonWriter& out, const std::vector<spl2::ParseError>& errors) {
  out.name("errors").begin_array();
  for (const spl2::ParseError& error : errors) {
    out.begin_object();
    out.member("position", error.span.offset).member("length", error.span.length);
    out.member("message", error.message).member("suggestion", error.suggestion);
    out.end_object();
  }
  out.end_array();
}

// Runs the query, its rows thrown away.
Result<> execute(event::JsonWriter& out, queries::QueryContext& context,
                 const std::shared_ptr<const spl2::Query>& query,
                 const queries::TimeBounds& bounds) {
  const auto running = TRY(context.start(query, bounds));
  std::uint64_t rows = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) rows += batch->rows();
  context.finished(*running);
  out.name("execution").begin_object().member("rows", rows);
  // Both depend on how hidden rows and values fill the batches.
  const auth::Caller* const caller = TRY(context.view())->caller();
  const bool hides_work = caller != nullptr && caller->is_filtered();
  out.member("memory_peak_bytes", hides_work ? 0 : running->memory_peak_bytes());
  out.name("steps").begin_array();
  for (const query::StepProfile& step :
       hides_work ? std::vector<query::StepProfile>() : running->profile()) {
    out.begin_object().member("text", step.text).member("where", step.where);
    out.member("rows_in", step.rows_in).member("rows_out", step.rows_out);
    out.member("busy_ms", static_cast<double>(step.busy_ns) / 1e6).end_object();
  }
  out.end_array().name("meta").raw(context.meta_json({})).end_object();
  return {};
}

// A plan that cannot be made is an error of the query, as one that does not parse.
Result<> plan_check(const std::shared_ptr<const spl2::Query>& query,
                    const query::QueryOptions& options) {
  // Nothing is opened, so nothing of this is used.
  query::SpillSpace spill("", 0);
  query::Execution execution(1, spill);
  return query::PipelineBuilder(query, options, nullptr, execution).check();
}

struct ExplainOptions {
  bool analyze = false;
  bool reads = true;
  std::shared_ptr<const auth::Caller> caller;
};

Result<ExplainOptions> read_explain_options(const Request& request) {
  const bool analyze = TRY(flag_parameter(request, "analyze"));
  const bool reads = request.query.get("reads").empty() || TRY(flag_parameter(request, "reads"));
  return ExplainOptions{analyze, reads, request.caller};
}

Result<Response> explain_parsed(Api& api, queries::QueryContext& context,
                                const QueryRequest& request, const ExplainOptions& wanted,
                                const std::shared_ptr<const spl2::Query>& query) {
  const queries::TimeBounds bounds = TRY(bounds_of(context, request, *query));
  query::QueryOptions options;
  options.now_ns = context.now_ns();
  options.from_ns = bounds.from_ns;
  options.to_ns = bounds.to_ns;
  event::JsonObject out;
  if (const Result<> planned = plan_check(query, options); !planned.has_value()) {
    out.member("is_valid", false);
    const Error& error = planned.error();
    write_errors(out, {{error.span.value_or(query->main->span), error.message, error.suggestion}});
    return data_response(out.finish(), context.meta_json({}));
  }
  options.newest_first = true;
  const auto plan = query::describe(*query, options);
  out.member("is_valid", true);
  write_errors(out, {});
  // Before the estimate, which would warm its caches.
  if (wanted.analyze) TRY(execute(out, context, query, bounds));
  bool has_full_scan = false;
  if (wanted.reads) {
    const queries::QueryLimits& limits = context.limits();
    const std::uint64_t limit =
        std::min(request.limit.value_or(limits.rows_default), limits.rows_max);
    const auto page = queries::limited(context, query, request.offset, limit);
    has_full_scan = write_reads(out, api.queries, context, wanted.caller.get(),
                                query::describe(*page, options));
  }
  write_parsed(out, request.text, *query, plan, has_full_scan);
  write_distributed(out, plan.back());
  std::vector<std::string> hints;
  for (const spl2::Hint& hint : query->hints) hints.push_back(hint.message);
  return data_response(out.finish(), context.meta_json(hints));
}

Response explain_broken(const std::vector<spl2::ParseError>& errors) {
  event::JsonObject out;
  out.member("is_valid", false);
  write_errors(out, errors);
  return data_response(out.finish());
}

void explain(Api& api, const ExchangePtr& exchange) {
  auto request = read_query_request(exchange->request(), QueryRoute::kQuery);
  if (!request.has_value()) return exchange->respond(error_response(request.error()));
  const Result<ExplainOptions> wanted = read_explain_options(exchange->request());
  if (!wanted) return exchange->respond(validation_error(wanted.error().message));
  api.query.answer(
      exchange,
      [&api, wanted = *wanted,
       request = std::move(*request)](queries::QueryContext& context) -> Result<Response> {
        auto parsed =
            query::parse_query(request.text, with_request(context.parse_options(), request));
        if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
          return explain_broken(*errors);
        prepare_context(context, request);
        context.set_cache_use(query::CacheUse::kOff);  // The profile shows what each step does.
        return explain_parsed(
            api, context, request, wanted,
            std::make_shared<const spl2::Query>(std::move(std::get<spl2::Query>(parsed))));
      });
}

}  // namespace

void add_explain_route(Router& router, Api& api) {
  std::vector<std::string_view> parameters = query_parameters("analyze");
  parameters.emplace_back("reads");
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/query/explain",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { explain(api, exchange); },
              .cancellable = true,
              .parameters = std::move(parameters)});
}

}  // namespace lynxdb::server
