// GET /histogram: events per interval.
#include <array>
#include <map>
#include <numeric>

#include "data/event/json_writer.h"
#include "platform/base/index_name.h"
#include "query/engine/logql/written_text.h"
#include "query/engine/parse_query.h"
#include "query/expression/buckets/time_bucket.h"
#include "server/query/histogram_query.h"
#include "server/query/internal_query.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"
#include "services/queries/job.h"

namespace lynxdb::server {
namespace {

constexpr std::uint64_t kBucketsDefault = 60;
constexpr std::uint64_t kBucketsMax = 1000;

struct Question {
  std::string text;
  std::string index;
  std::string from;
  std::string to;
  std::uint64_t buckets = kBucketsDefault;
  std::string zone;
  spl2::Dialect dialect = spl2::Dialect::kLynx;
  std::string by;  // "" = none.
  std::uint64_t series = 0;
  bool splits_5xx = false;
  bool is_job = false;
  bool takes_partial = false;
};

Result<Question> read_question(const Request& request) {
  Question question;
  question.text = request.query.get("q");
  question.index = request.query.get("index");
  const std::string_view from = request.query.get("from");
  const std::string_view to = request.query.get("to");
  question.from = from.empty() ? "-1h" : from;
  question.to = to.empty() ? "now" : to;
  question.buckets = TRY(count_parameter(request, "buckets", kBucketsDefault, kBucketsMax));
  question.zone = request.query.get("tz");
  TRY(query::zone_named(question.zone));
  question.dialect = TRY(read_dialect(request.query.get("dialect")));
  TRY(query::refuse_logql_metric_query(question.text, question.dialect, "a histogram"));
  question.by = request.query.get("by");
  if (!question.by.empty()) TRY(queries::spl2_field(question.by));
  question.series = TRY(count_parameter(request, "limit", 10, 100));
  question.splits_5xx = TRY(flag_parameter(request, "split_5xx"));
  question.takes_partial = TRY(flag_parameter(request, "partial_results"));
  question.is_job = request.query.find("wait") != nullptr;
  if (question.is_job && request.query.get("wait") != "0")
    return Error{ErrorCode::kInvalidArgument, "wait must be 0, which starts a job"};
  if (!question.index.empty() && !base::is_index_name(question.index))
    return Error{ErrorCode::kInvalidArgument, "'" + question.index + "' is not a valid index name"};
  return question;
}

// The smallest interval of which at most `buckets` fill the time; one more may come of its ends.
Result<spl2::TimeSpan> interval_for(std::int64_t from_ns, std::int64_t to_ns,
                                    std::uint64_t buckets) {
  constexpr std::array<std::string_view, 18> kIntervals = {
      "1s", "5s", "10s", "30s", "1m", "5m",  "15m", "30m",  "1h",
      "3h", "6h", "12h", "1d",  "7d", "30d", "90d", "365d", "3650d"};
  for (const std::string_view text : kIntervals) {
    spl2::TimeSpan span = TRY(query::parse_time_span(text));
    span.text = text;
    const std::uint64_t count =
        (static_cast<std::uint64_t>(to_ns) - static_cast<std::uint64_t>(from_ns) +
         static_cast<std::uint64_t>(span.ns) - 1) /
        static_cast<std::uint64_t>(span.ns);
    if (count <= buckets) return span;
  }
  return Error{ErrorCode::kInvalidArgument, "the time range is too long for this many buckets",
               "narrow from and to, or raise buckets"};
}

struct Counts {
  std::vector<std::string> series;
  std::map<std::int64_t, std::vector<std::uint64_t>> buckets;  // A count for each series.
};

Result<Counts> count_buckets(query::RunningQuery& running) {
  Counts counts;
  while (const std::optional<event::EventBatch> batch = TRY(running.next())) {
    const event::Column& times = *batch->fields().front().column;
    counts.series.clear();
    for (const event::Field& series : batch->fields().subspan(1)) {
      counts.series.push_back(series.name);
      for (std::size_t row = 0; row < batch->rows(); ++row)
        if (!times.is_null(row))
          counts.buckets[times.view(row).as_int()].push_back(
              series.column->is_null(row) ? 0 : series.column->view(row).as_int());
    }
  }
  return counts;
}

std::string histogram_json(Counts counts, bool has_series, const queries::TimeBounds& bounds,
                           const spl2::TimeSpan& span, const event::TimeZone& zone) {
  event::JsonObject out;
  std::uint64_t total = 0;
  out.member("interval", span.text);
  if (has_series) {
    out.name("series").strings(counts.series);
  }
  out.name("buckets").begin_array();
  std::optional<std::int64_t> start = query::floor_time(*bounds.from_ns, span, zone);
  for (; start && *start < *bounds.to_ns; start = query::next_bucket(*start, span, zone)) {
    std::vector<std::uint64_t>& bucket = counts.buckets[*start];
    bucket.resize(counts.series.size());
    const std::uint64_t count = std::reduce(bucket.begin(), bucket.end());
    total += count;
    out.begin_object().member("time", event::ValueView::timestamp(*start)).member("count", count);
    if (has_series) {
      out.name("counts").begin_array();
      for (const std::uint64_t of_series : bucket) out.number(of_series);
      out.end_array();
    }
    out.end_object();
  }
  out.end_array().member("total", total);
  return out.finish();
}

Result<queries::JobWork> work_of(queries::QueryContext& context, const Question& question,
                                 const spl2::Query& query) {
  context.set_partial_results(question.takes_partial);
  const queries::TimeBounds bounds =
      TRY(context.time_bounds(question.from, question.to, question.zone));
  const event::TimeZone zone = TRY(query::zone_named(question.zone));
  const spl2::TimeSpan span = TRY(interval_for(*bounds.from_ns, *bounds.to_ns, question.buckets));
  const auto read = [bounds, span, zone, has_series = !question.by.empty()](
                        query::RunningQuery& running,
                        bool /*is_partial*/) -> Result<queries::KeptResult> {
    const std::string json =
        histogram_json(TRY(count_buckets(running)), has_series, bounds, span, zone);
    return queries::KeptResult{
        [json](std::uint64_t, std::uint64_t) { return Result<std::string>(json); }, json.size()};
  };
  const HistogramShape shape{question.index, span.text,       question.zone,
                             question.by,    question.series, question.splits_5xx};
  return queries::JobWork{TRY(histogram_query(query, shape)), bounds, read, reword_histogram_hint};
}

Result<Response> run(queries::QueryContext& context, const Question& question,
                     const spl2::Query& query) {
  const queries::JobWork work = TRY(work_of(context, question, query));
  const auto running = TRY(context.start(work.query, work.bounds));
  const queries::KeptResult result = TRY(work.read(*running, false));
  context.finished(*running);
  const auto data = result.json(0, 0);
  return data_response(*data, context.meta_json(work.hints(*running)));
}

void histogram(Api& api, const ExchangePtr& exchange) {
  const auto question = read_question(exchange->request());
  if (!question.has_value()) return exchange->respond(error_response(question.error()));
  const bool is_all = question->text.find_first_not_of(" \t\r\n") == std::string::npos;
  spl2::ParseOptions options =
      api.queries.parse_options(question->zone, exchange->request().caller.get());
  if (!is_all) options.dialect = question->dialect;
  const auto parsed = query::parse_query(is_all ? "*" : question->text, options);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr)
    return exchange->respond(error_response(
        parse_failure(question->text, std::get<std::vector<spl2::ParseError>>(parsed))));
  const std::string text = "histogram of " + (is_all ? "*" : question->text);
  if (question->is_job)
    return api.query.submit_job(
        exchange, {"job", text, question->from, question->to},
        [question = *question, query = *query](queries::QueryContext& context) -> Result<> {
          return queries::run_job(context, TRY(work_of(context, question, query)));
        });
  const auto answer = [question = *question, query = *query](queries::QueryContext& context) {
    return run(context, question, query);
  };
  api.query.answer(exchange, answer, text);
}

}  // namespace

void add_histogram_route(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/histogram",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { histogram(api, exchange); },
              .cancellable = true,
              .parameters = {{"q", "index", "from", "to", "tz", "dialect", "buckets", "by", "limit",
                              "split_5xx", "wait", "partial_results"}}});
}

}  // namespace lynxdb::server
