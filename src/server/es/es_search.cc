#include "server/es/es_search.h"

#include <fmt/format.h>

#include <utility>

#include <functional>
#include "query/elastic/index_list.h"
#include "query/elastic/mapping.h"
#include "query/elastic/search.h"
#include "query/execution/expression_memory.h"
#include "query/execution/spill.h"
#include "server/es/es_response.h"
#include "services/auth/caller.h"
#include "services/queries/other_fields.h"

namespace lynxdb::server {
namespace {

// Of a request's body, in the list of running queries.
constexpr std::size_t kShownBodyBytes = 4096;
constexpr std::size_t kFieldPatternsBytesMax = 16U << 10U;

class ContextEvents final : public elastic::Events {
 public:
  explicit ContextEvents(queries::QueryContext& context) : context_(context) {}

  Result<> run(const std::string& text, const elastic::TimeRange& range,
               const Take& take) override {
    const auto running = TRY(context_.start_text(text, bounds_of(range)));
    // Highlighting runs regular expressions, which must end with the request.
    query::SpillSpace no_spill("", 0);
    query::Execution answering(elastic::kAnswerBytesMax, no_spill, &context_.job().cancellation,
                               nullptr);
    answering.cancellation.set_deadline(context_.job().deadline);
    while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
      // Hits and buckets are kept, and then printed.
      const std::size_t bytes =
          std::min(batch->text_bytes(), elastic::kAnswerBytesMax - held_bytes_);
      held_bytes_ += bytes;
      TRY(context_.answer_memory()->add(2 * bytes));
      query::ExpressionMemory scope(answering);
      TRY(take(*batch));
      TRY(scope.check("highlight"));
    }
    context_.finished(*running);
    return {};
  }

  Result<Fields> other_fields(const std::string& text, const elastic::TimeRange& range,
                              const std::string& prefix, const std::set<std::string>& known,
                              std::size_t count_max) override {
    const queries::OtherFields found = TRY(
        queries::find_other_fields(context_, {text, bounds_of(range), prefix, known, count_max}));
    Fields fields{.is_complete = found.is_complete};
    for (const auto& [name, field] : found.fields) fields.examples.emplace(name, field.example);
    return fields;
  }

  void warn(const std::string& text) override { context_.note_estimate(text); }
  void count_hits(std::uint64_t hits) override { context_.count_returned(hits); }

 private:
  static queries::TimeBounds bounds_of(const elastic::TimeRange& range) {
    queries::TimeBounds bounds;
    if (range.from_ns > 0) bounds.from_ns = range.from_ns;
    if (range.to_ns != elastic::TimeRange::kNoEnd) bounds.to_ns = range.to_ns;
    return bounds;
  }

  queries::QueryContext& context_;
  std::size_t held_bytes_ = 0;
};

// Grafana shows the reason and nothing else, so the remedy is a part of it.
ingest::EsFailure search_failure(HttpQueries& service, const Error& error) {
  service.count_failure(error);
  ApiError api = query_error(error);
  if (error.code == ErrorCode::kTimeout)
    api.suggestion = "narrow the time range, or raise query.sync_timeout";
  ingest::EsFailure failure = es_failure(api);
  if (api.status == 404) failure.type = "index_not_found_exception";
  if (error.code == ErrorCode::kTimeout) failure.type = "timeout_exception";
  failure.reason = api.suggestion.empty() ? api.message : api.message + "; " + api.suggestion;
  return failure;
}

elastic::SearchRequest search_request(const Request& request,
                                      const queries::QueryContext& context) {
  return {std::string(request.path_parameters.get("index")),
          request.body_view(),
          request.query.all(),
          context.now_ns(),
          context.limits().rows_max,
          context.limits().es_matches_words};
}

using EsAnswer = std::function<Result<std::string>(queries::QueryContext&, const Request&)>;

void submit_es(HttpQueries& service, const ExchangePtr& exchange, const EsAnswer& answer,
               bool is_cat = false) {
  const Request& request = exchange->request();
  const std::string body(request.body_view().substr(0, kShownBodyBytes));
  const auto work = [&service, exchange, answer, is_cat](queries::QueryContext& context) {
    const Request& asked = exchange->request();
    Result<std::string> json = answer(context, asked);
    if (json && is_cat) return cat_response(asked, *std::move(json));
    if (json) {
      Response response = es_response(asked, 200, *std::move(json));
      // The form that Elasticsearch's clients show to their users.
      for (const std::string& text : context.estimates())
        response.headers.add("Warning", fmt::format(R"(299 LynxDB "{}")", text));
      return response;
    }
    const ingest::EsFailure failure = search_failure(service, json.error());
    return es_error_response(asked, query_error(json.error()), ingest::es_error_json(failure));
  };
  service.submit(exchange, service.limits().sync_timeout, work,
                 body.empty() ? request.path : request.path + " " + body, es_error_response);
}

// A search that fails has its error in the place of its answer: of a request that fails as a whole,
// Grafana shows the status only.
Result<std::string> many_searches(HttpQueries& service, queries::QueryContext& context,
                                  const Request& request) {
  ContextEvents events(context);
  std::string answers;
  for (const Result<elastic::SearchRequest>& search :
       TRY(elastic::split_searches(search_request(request, context)))) {
    const std::int64_t began_ms = context.took_ms();
    const auto answer = [&]() -> Result<std::string> {
      // Reading a search takes time, too, and some need no query that would notice.
      if (context.cancelled()) return Error{ErrorCode::kCancelled, "query cancelled"};
      if (context.is_overdue()) return Error{ErrorCode::kTimeout, "query timed out"};
      if (!search) return search.error();
      if (answers.size() <= elastic::kAnswerBytesMax)
        return elastic::answer_search(*search, events);
      return elastic::invalid("the answers before this one are too large", "send it by itself");
    };
    const Result<std::string> members = answer();
    if (!members && members.error().code == ErrorCode::kCancelled) return members.error();
    if (!answers.empty()) answers += ',';
    answers += members ? fmt::format(R"({{"took":{},{},"status":200}})",
                                     context.took_ms() - began_ms, *members)
                       : ingest::es_error_json(search_failure(service, members.error()));
  }
  return fmt::format(R"({{"took":{},"responses":[{}]}})", context.took_ms(), answers);
}

Result<elastic::Mapping> read_mapping(queries::QueryContext& context, const Request& request) {
  ContextEvents events(context);
  return elastic::Mapping::of(
      TRY(elastic::IndexPattern::read(request.path_parameters.get("index"))),
      request.query.get("ignore_unavailable") == "true", events, context.limits().es_matches_words);
}

Result<std::string> field_caps_of(queries::QueryContext& context, const Request& request) {
  std::string patterns(request.query.get("fields"));
  if (request.body_bytes > 0) {
    const elastic::Json body = TRY(elastic::Json::parse(request.body_view()));
    TRY(body.expect({"fields"}));
    if (const elastic::Json* fields = body.find("fields"))
      for (const elastic::Json& field : fields->items()) patterns += "," + TRY(field.text());
  }
  if (patterns.empty()) return elastic::invalid("[fields] is missing", "add ?fields=*");
  if (patterns.size() > kFieldPatternsBytesMax) return elastic::invalid("[fields] is too long");
  return TRY(read_mapping(context, request)).field_caps_json(patterns);
}

Result<elastic::IndexList> index_list(queries::QueryContext& context, const Request& request) {
  ContextEvents events(context);
  return elastic::IndexList::of(request.path_parameters.get("index"), events);
}

Result<std::string> cat_indexes(queries::QueryContext& context, const Request& request) {
  const elastic::IndexList list = TRY(index_list(context, request));
  const std::string_view columns = request.query.get("h");
  const bool has_header = request.query.find("v") != nullptr && request.query.get("v") != "false";
  return cat_wants_json(request) ? list.cat_json(columns) : list.cat_text(columns, has_header);
}

}  // namespace

void es_resolve_index(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange,
            [](queries::QueryContext& context, const Request& request) -> Result<std::string> {
              return TRY(index_list(context, request)).resolve_json();
            });
}

void es_cat_indices(HttpQueries& service, const ExchangePtr& exchange) {
  const Request& request = exchange->request();
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  if (key != nullptr && !request.caller->rights().check(auth::Permission::kQuery))
    return exchange->respond(cat_response(request, cat_wants_json(request) ? "[]" : ""));
  submit_es(service, exchange, cat_indexes, true);
}

void es_search(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange,
            [](queries::QueryContext& context, const Request& request) -> Result<std::string> {
              ContextEvents events(context);
              const std::string members =
                  TRY(elastic::answer_search(search_request(request, context), events));
              return fmt::format(R"({{"took":{},{}}})", context.took_ms(), members);
            });
}

void es_multi_search(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange, std::bind_front(many_searches, std::ref(service)));
}

void es_count(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange,
            [](queries::QueryContext& context, const Request& request) -> Result<std::string> {
              ContextEvents events(context);
              return elastic::answer_count(search_request(request, context), events);
            });
}

void es_mapping(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange,
            [](queries::QueryContext& context, const Request& request) -> Result<std::string> {
              return TRY(read_mapping(context, request)).mapping_json();
            });
}

void es_field_caps(HttpQueries& service, const ExchangePtr& exchange) {
  submit_es(service, exchange, field_caps_of);
}

}  // namespace lynxdb::server
