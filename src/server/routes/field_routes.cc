// GET /fields, /fields/{name}/values.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "data/event/json_writer.h"
#include "data/event/time/time_zone.h"
#include "query/engine/field_summary.h"
#include "query/engine/logql/written_text.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "server/query/histogram_query.h"
#include "server/query/internal_query.h"
#include "server/query/query_request.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/queries/other_fields.h"

namespace lynxdb::server {
namespace {

// Fields are summed up over this many of the newest events; more make the numbers estimates.
constexpr std::uint64_t kSampledEvents = 100'000;
// Who asks for no values mostly wants the names, which do not depend on the sample.
constexpr std::uint64_t kEventsWithoutValues = 10'000;
// A sample that was asked for is to be quick: it ends early after so much text.
constexpr std::uint64_t kSampleBytesMax = std::uint64_t{32} << 20U;
constexpr std::size_t kTopValues = 10;
constexpr std::uint64_t kValuesMax = 100;

struct Question {
  std::string from_clause;
  std::string from;
  std::string to;
  std::string prefix;
  std::string name;
  std::uint64_t limit = 10;
  ListPage page;
  std::string text;  // Of a query; "" = all events.
  std::string zone;
  spl2::Dialect dialect = spl2::Dialect::kLynx;
  bool names_index = false;
  bool takes_partial = false;
  std::uint64_t sample = 0;  // 0 = not given.
  std::uint64_t top = kTopValues;

  std::uint64_t events_wanted() const {
    if (sample > 0) return sample;
    return top == 0 && text.empty() ? kEventsWithoutValues : kSampledEvents;
  }
};

Result<Question> read_question(const Request& request) {
  Question question;
  question.from_clause = TRY(from_clause(request, "source"));
  question.from = request.query.get("from");
  question.to = request.query.get("to");
  question.prefix = request.query.get("prefix");
  question.name = request.path_parameters.get("name");
  question.text = request.query.get("q");
  if (question.text.find_first_not_of(" \t\r\n") == std::string::npos) question.text.clear();
  question.zone = request.query.get("tz");
  if (!question.zone.empty()) TRY(event::TimeZone::named(question.zone));
  question.dialect = TRY(read_dialect(request.query.get("dialect")));
  TRY(query::refuse_logql_metric_query(question.text, question.dialect, "a list of fields"));
  question.names_index = !request.query.get("index").empty();
  question.takes_partial = TRY(flag_parameter(request, "partial_results"));
  question.sample = TRY(count_parameter(request, "sample", 0, kSampledEvents));
  question.top = TRY(count_parameter(request, "top", kTopValues, kValuesMax, 0));
  // Of one field the limit counts values.
  if (question.name.empty())
    question.page = TRY(read_list_page(request));
  else
    question.limit = TRY(count_parameter(request, "limit", question.limit, kValuesMax));
  return question;
}

// The leading row-by-row commands of the question's query, on the events that are asked about.
Result<spl2::Query> selection_of(queries::QueryContext& context, const Question& question,
                                 spl2::Query query) {
  const auto own = TRY(queries::own_query(context, nullptr, question.from_clause));
  auto pipeline = std::make_shared<spl2::Pipeline>(*query.main);
  if (question.names_index) pipeline->sources = own->main->sources;
  std::vector<spl2::Command>& commands = pipeline->commands;
  // It stands for the source.
  const bool has_several = !commands.empty() && spl2::makes_rows(commands[0]);
  const auto rest = commands.begin() + (has_several ? 1 : 0);
  const std::vector<spl2::Command> leading = leading_row_commands({rest, commands.end()});
  commands.erase(rest, commands.end());
  commands.append_range(own->main->commands);
  commands.append_range(leading);
  query.main = std::move(pipeline);
  return query;
}

// Runs `last` on the events that are asked about. `filter`: from selection_of(), or null.
Result<std::unique_ptr<query::RunningQuery>> start_on_events(queries::QueryContext& context,
                                                             const Question& question,
                                                             const spl2::Query* filter,
                                                             const std::string& last,
                                                             const queries::TimeBounds& bounds) {
  if (filter == nullptr) return context.start_text(question.from_clause + " | " + last, bounds);
  return context.start(TRY(queries::own_query(context, filter, "| " + last)), bounds);
}

Result<std::uint64_t> count_events(queries::QueryContext& context, const Question& question,
                                   const spl2::Query* filter, const queries::TimeBounds& bounds) {
  const auto running = TRY(start_on_events(context, question, filter, "stats count", bounds));
  std::uint64_t count = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running->next()))
    count = static_cast<std::uint64_t>((*batch->find("count"))->view(0).as_int());
  return count;
}

std::string field_json(const event::EventBatch& rows, std::size_t row, double scale,
                       const query::FieldSummary& summary, std::size_t top) {
  event::JsonObject out;
  const auto view = [&](std::string_view name) { return (*rows.find(name))->view(row); };
  const std::string name(view("name").as_string());
  for (const std::string_view key :
       {"name", "type", "count", "coverage", "min", "max", "avg", "p50", "p99"}) {
    if (key == "count")
      out.member(key, static_cast<std::uint64_t>(static_cast<double>(view(key).as_int()) * scale));
    else if (!view(key).is_null())
      out.member(key, view(key));
  }
  out.member("distinct", summary.distinct(name));
  if (const spl2::Measure measure = summary.measure(name); measure != spl2::Measure::kNone)
    out.member("conversion", spl2::conversion_of(measure));
  out.name("top_values").begin_array();
  for (const auto& [value, count] : summary.frequent_values(name, top)) {
    out.begin_object().member("value", value);
    out.member("count", static_cast<std::uint64_t>(static_cast<double>(count) * scale));
    out.end_object();
  }
  out.end_array();
  return out.finish();
}

std::string_view type_name(event::Type type) {
  switch (type) {
    case event::Type::kInt:
      return "integer";
    case event::Type::kFloat:
      return "float";
    case event::Type::kBool:
      return "boolean";
    case event::Type::kTimestamp:
      return "datetime";
    default:
      return "string";
  }
}

std::string other_field_json(const std::string& name, const queries::OtherFields::Field& field,
                             std::uint64_t events) {
  event::JsonObject out;
  out.member("name", name).member("type", type_name(field.example.type()));
  out.member("count", field.events);
  out.member("coverage", static_cast<double>(field.events) / static_cast<double>(events));
  out.name("top_values").begin_array().end_array();
  return out.finish();
}

// If a field that only older events have is not in the answer, nobody shall take it for gone.
std::string sample_hint(std::uint64_t sampled, std::uint64_t events, bool has_all_fields) {
  return fmt::format(
      "the {} are those of the newest {} of {} events, and counts are scaled up from these; for "
      "older ones, narrow from and to",
      has_all_fields ? "values" : "fields", sampled, events);
}

std::uint64_t raw_bytes(const event::EventBatch& batch) {
  std::uint64_t bytes = 0;
  const auto* raw = batch.find(event::kRaw);
  for (std::size_t row = 0; raw != nullptr && row < batch.rows(); ++row)
    if (const event::ValueView text = (*raw)->view(row); text.type() == event::Type::kString)
      bytes += text.as_string().size();
  return bytes;
}

struct FieldSample {
  query::FieldSummary summary;
  std::uint64_t events = 0;
  bool ended_early = false;
};

Result<FieldSample> take_sample(queries::QueryContext& context, const Question& question,
                                const spl2::Query* filter, const queries::TimeBounds& bounds) {
  const std::uint64_t wanted = question.events_wanted();
  std::string last = "head " + std::to_string(wanted);
  if (filter == nullptr && question.sample == 0)
    last += " " + queries::fields_with_prefix(question.prefix);
  const auto running = TRY(start_on_events(context, question, filter, last, bounds));
  FieldSample sample{query::FieldSummary(question.top > 0)};
  std::uint64_t bytes = 0;
  while (!sample.ended_early) {
    const std::optional<event::EventBatch> batch = TRY(running->next());
    if (!batch) break;
    sample.summary.add(*batch);
    sample.events += batch->rows();
    if (question.sample > 0) bytes += raw_bytes(*batch);
    sample.ended_early = bytes >= kSampleBytesMax && sample.events < wanted;
  }
  context.finished(*running);
  return sample;
}

Result<Response> summarise_fields(queries::QueryContext& context, const Question& question,
                                  const spl2::Query* filter) {
  const queries::TimeBounds bounds =
      TRY(context.time_bounds(question.from, question.to, question.zone));
  const std::uint64_t events =
      question.sample > 0 ? 0 : TRY(count_events(context, question, filter, bounds));
  const bool is_scaled = events > question.events_wanted();
  const FieldSample sample = TRY(take_sample(context, question, filter, bounds));
  const event::EventBatch rows = sample.summary.rows(
      [&](const std::string& name) { return name.starts_with(question.prefix); });
  const double scale =
      is_scaled ? static_cast<double>(events) / static_cast<double>(sample.events) : 1.0;
  std::vector<std::string> items;
  for (std::size_t row = 0; row < rows.rows(); ++row)
    items.push_back(field_json(rows, row, scale, sample.summary, question.top));
  std::vector<std::string> hints = sample.summary.hints();
  queries::OtherFields others{.is_complete = false};
  if (is_scaled) {
    const std::vector<std::string> known = sample.summary.names();
    others = TRY(queries::find_other_fields(context, {.events = question.from_clause,
                                                      .bounds = bounds,
                                                      .prefix = question.prefix,
                                                      .known = {known.begin(), known.end()},
                                                      .selection = filter}));
  }
  for (const auto& [name, field] : others.fields)
    items.push_back(other_field_json(name, field, events));
  if (is_scaled) hints.push_back(sample_hint(sample.events, events, others.is_complete));
  if (sample.ended_early)
    hints.push_back(
        fmt::format("these events are long, so only the newest {} were looked at", sample.events));
  std::string more;
  if (is_scaled || sample.ended_early || (question.sample > 0 && sample.events == question.sample))
    more += R"(,"approximate":true)";
  if (is_scaled || question.sample > 0)
    more += fmt::format(R"(,"sampled_events":{})", sample.events);
  return list_response(question.page, "fields", items, more, context.meta_json(hints));
}

Result<Response> list_fields(queries::QueryContext& context, const Question& question) {
  if (question.text.empty()) return summarise_fields(context, question, nullptr);
  spl2::ParseOptions options = context.parse_options(question.zone);
  options.dialect = question.dialect;
  const auto parsed = query::parse_query(question.text, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return error_response(parse_failure(question.text, *errors));
  const spl2::Query selection = TRY(selection_of(context, question, std::get<spl2::Query>(parsed)));
  return summarise_fields(context, question, &selection);
}

// --- The values of one field

// The most frequent values seen, and sums over all.
struct ValueCounts {
  using Entry = std::pair<event::Value, std::uint64_t>;

  // Fields may have any name; the column of counts gets another one.
  static std::string_view counts_name(std::string_view field) { return field == "n" ? "m" : "n"; }

  void add(const event::EventBatch& batch, const std::string& name, std::size_t limit) {
    const event::Column& values = **batch.find(name);
    const event::Column& counts = **batch.find(counts_name(name));
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      if (values.is_null(row)) continue;
      const auto count = static_cast<std::uint64_t>(counts.view(row).as_int());
      ++unique;
      total += count;
      const event::Type of_value = values.view(row).type();
      if (type && *type != of_value) type = join(*type, of_value);
      if (!type) type = of_value;
      top.emplace_back(values.value(row), count);
    }
    constexpr std::size_t kSlack = 8192;
    if (top.size() > limit + kSlack) prune(limit);
  }
  // Keeps the first `limit` by count, then value.
  void prune(std::size_t limit) {
    std::ranges::sort(top, [](const Entry& a, const Entry& b) {
      return a.second != b.second ? a.second > b.second : event::sort_compare(a.first, b.first) < 0;
    });
    if (top.size() > limit) top.resize(limit);
  }
  static event::Type join(event::Type a, event::Type b) {
    const auto is_number = [](event::Type t) {
      return t == event::Type::kInt || t == event::Type::kFloat;
    };
    return is_number(a) && is_number(b) ? event::Type::kFloat : event::Type::kString;
  }

  std::vector<Entry> top;
  std::uint64_t unique = 0;
  std::uint64_t total = 0;
  std::optional<event::Type> type;
};

std::string values_json(const ValueCounts& counts, const std::string& name) {
  event::JsonObject out;
  out.member("field", name);
  out.member("type", type_name(counts.type.value_or(event::Type::kString)));
  out.name("values").begin_array();
  for (const auto& [value, count] : counts.top) {
    out.begin_object().member("value", event::ValueView(value)).member("count", count);
    out.member("percent", 100.0 * static_cast<double>(count) / static_cast<double>(counts.total));
    out.end_object();
  }
  out.end_array().member("unique_count", counts.unique).member("total_count", counts.total);
  return out.finish();
}

Result<Response> list_values(queries::QueryContext& context, const Question& question) {
  const queries::TimeBounds bounds = TRY(context.time_bounds(question.from, question.to));
  const std::string field = TRY(queries::spl2_field(question.name));
  const auto running =
      TRY(context.start_text(fmt::format("{} | stats count AS {} by {}", question.from_clause,
                                         ValueCounts::counts_name(question.name), field),
                             bounds));
  ValueCounts counts;
  while (const std::optional<event::EventBatch> batch = TRY(running->next()))
    counts.add(*batch, question.name, question.limit);
  counts.prune(question.limit);
  context.finished(*running);
  return data_response(values_json(counts, question.name), context.meta_json({}));
}

void answer(Api& api, const ExchangePtr& exchange,
            Result<Response> (*make)(queries::QueryContext&, const Question&)) {
  auto question = read_question(exchange->request());
  if (!question.has_value()) return exchange->respond(error_response(question.error()));
  api.query.answer(exchange,
                   [make, question = std::move(*question)](queries::QueryContext& context) {
                     context.set_partial_results(question.takes_partial);
                     return make(context, question);
                   });
}

}  // namespace

void add_field_routes(Router& router, Api& api) {
  const auto add = [&](std::string pattern,
                       Result<Response> (*make)(queries::QueryContext&, const Question&),
                       std::vector<std::string_view> parameters) {
    router.add(
        {.method = Method::kGet,
         .pattern = std::move(pattern),
         .needs = auth::Permission::kQuery,
         .handler = [&api, make](const ExchangePtr& exchange) { answer(api, exchange, make); },
         .cancellable = true,
         .parameters = std::move(parameters)});
  };
  add("/api/v1/fields", list_fields,
      {"q", "tz", "dialect", "sample", "top", "from", "to", "source", "index", "prefix", "limit",
       "offset", "partial_results"});
  add("/api/v1/fields/{name}/values", list_values, {"from", "to", "source", "index", "limit"});
}

}  // namespace lynxdb::server
