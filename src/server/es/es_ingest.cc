#include "server/es/es_ingest.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "ingest/core/body_format.h"
#include "ingest/core/documents.h"
#include "ingest/core/elasticsearch/bulk_answer.h"
#include "ingest/core/elasticsearch/bulk_request.h"
#include "ingest/core/observer.h"
#include "server/es/es_pipelines.h"
#include "server/es/es_response.h"
#include "server/es/filter_path.h"
#include "server/ingest/ingest_request.h"
#include "server/routes/routes.h"
#include "server/shippers/delivery.h"

namespace lynxdb::server {
namespace {

using ingest::BulkItem;
using ingest::BulkResult;
using ingest::Ingester;
using Items = std::vector<BulkItem>;

// What _bulk and single documents do in their own ways.
struct EsRoute {
  // Reads the items of a body, which it may put into another form; an error is answered with 400.
  Result<Items> (*read)(const Request&, ingest::Body& body);
  Response (*answer)(const Request&, const Items&, const std::vector<BulkResult>&,
                     std::int64_t took_ms);
  bool answers_items;  // Also when the request fails.
};

// Bulk helpers of the official clients, which say so, go on after one kind of refusal only: they
// send the same again after a pause, and any other one ends their import.
enum class BulkHelper : std::uint8_t {
  kNone,
  kOfItems,     // Items of status 429 in a 200.
  kOfRequests,  // 429 for the request: that of Python.
};

BulkHelper bulk_helper(const Request& request) {
  const std::string meta = "," + std::string(request.headers.get("X-Elastic-Client-Meta")) + ",";
  const auto says = [&meta](std::string_view item) { return meta.find(item) != std::string::npos; };
  if (!says(",h=bp,")) return BulkHelper::kNone;
  return says(",py=") ? BulkHelper::kOfRequests : BulkHelper::kOfItems;
}

// A request that was refused as a whole, for its client.
struct Failure {
  ApiError error;
  bool only_items = false;  // The answer is a 200, and each item is refused.
};

Failure failure_of(const Request& request, const ingest::Refusal& refusal) {
  Failure failure{.error = api_error(refusal)};
  ApiError& error = failure.error;
  if (refusal.reason == ingest::Reason::kIndexLimit) {
    // As when other items of it are stored.
    error.status = 400;
    failure.only_items = true;
  } else if (ingest::is_for_now(refusal.reason)) {
    const BulkHelper helper = bulk_helper(request);
    failure.only_items = helper == BulkHelper::kOfItems;
    // Other clients send again what gets one of these two.
    if (error.status != 429) error.status = helper == BulkHelper::kNone ? 503 : 429;
  }
  return failure;
}

bool is_stored(const BulkResult& result) { return result.status == 201; }

// Fluent Bit's versions disagree on which failed items make them send a whole chunk again, and all
// do so if the response overflows their buffer. So it hears of rejections only where that retry is
// recognised. The retry, and all else, gets a bare success.
bool needs_bare_success(const Request& request, const ingest::DocumentsOutcome& outcome,
                        const std::vector<BulkResult>& results) {
  const auto is_known = [](const BulkResult& one) {
    return one.status == 200 || one.status == 409;
  };
  return is_from(request, kFluentBit) &&
         !(outcome.may_be_repeated && std::ranges::any_of(results, is_stored) &&
           !std::ranges::all_of(results, is_stored) && std::ranges::none_of(results, is_known));
}

Response bare_success(const Request& request, std::int64_t took_ms) {
  return es_response(request, 200,
                     R"({"took":)" + std::to_string(took_ms) + R"(,"errors":false,"items":[]})");
}

// One request on its way; kept until the store has answered. The documents of its items are gone
// with the body by then.
struct EsRequest {
  const EsRoute& route;
  ExchangePtr exchange;
  Items items{};
  bool has_batch_id = false;
  std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();

  void respond(const ingest::DocumentsOutcome& outcome) const {
    const Request& request = exchange->request();
    if (!outcome.refusal) {
      const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(
          std::chrono::steady_clock::now() - started);
      const std::vector<BulkResult> results = ingest::results_of(items, outcome);
      const auto unsure = static_cast<std::uint64_t>(
          std::ranges::count_if(outcome.documents, &ingest::DocumentOutcome::may_differ));
      if (unsure > 0 && hides_rejections(request))
        request.delivery->on_events_refused(
            ingest::Reason::kBatchConflict, unsure,
            "the _id is known, and the documents cannot be compared", "");
      if (route.answers_items && needs_bare_success(request, outcome, results))
        return exchange->respond(bare_success(request, took.count()));
      return exchange->respond(route.answer(request, items, results, took.count()));
    }
    Failure failure = failure_of(request, *outcome.refusal);
    if (outcome.documents.empty() && ingest::is_for_now(outcome.refusal->reason))
      return fail(failure, ingest::refused_results(items, es_failure(failure.error)));
    if (outcome.documents.empty())
      return exchange->respond(es_error_response(request, failure.error));
    if (would_double(outcome)) {
      failure.only_items = true;
      // The only status of an item that every shipper retries.
      if (ingest::is_for_now(outcome.refusal->reason)) failure.error.status = 429;
    }
    const ingest::EsFailure told = es_failure(failure.error);
    fail(failure, ingest::results_of(items, outcome, &told));
  }

  // Whether a retry of the whole request would store some events again, and the client can retry
  // single items instead. Fluent Bit and Vector would drop those.
  bool would_double(const ingest::DocumentsOutcome& outcome) const {
    const Request& request = exchange->request();
    if (has_batch_id || is_from(request, kFluentBit) || is_from(request, "Vector/")) return false;
    const ingest::EsFailure failed;
    const std::vector<BulkResult> results = ingest::results_of(items, outcome, &failed);
    for (std::size_t i = 0; i < items.size(); ++i)
      if (is_stored(results[i]) && items[i].id.empty()) return true;
    return false;
  }

  void fail(const Failure& failure, const std::vector<BulkResult>& results) const {
    const Request& request = exchange->request();
    if (!route.answers_items) return exchange->respond(es_error_response(request, failure.error));
    if (failure.only_items && !items.empty()) {
      Response response = is_from(request, kFluentBit) ? bare_success(request, 0)
                                                       : route.answer(request, items, results, 0);
      response.error = std::make_shared<ApiError>(failure.error);
      return exchange->respond(std::move(response));
    }
    const ingest::EsFailure told = es_failure(failure.error);
    exchange->respond(
        es_error_response(request, failure.error, ingest::bulk_json(items, results, 0, &told)));
  }
};

// Before the request was looked at. Some shippers (rsyslog) look at items alone, and take a request
// that has none for stored: each action is told what became of it.
void refuse_items(Ingester& ingester, const EsRoute& route, const ExchangePtr& exchange,
                  const Failure& failure) {
  EsRequest refused{route, exchange};
  auto body = unpacked_text(*exchange, refused_body_bytes_max(ingester.limits().body_bytes_max),
                            ingester.counters());
  if (auto* read = std::get_if<ingest::Body>(&body))
    if (auto items = route.read(exchange->request(), *read)) refused.items = std::move(*items);
  refused.fail(failure, ingest::refused_results(refused.items, es_failure(failure.error)));
}

Failure body_too_large(std::size_t bytes_max) {
  return {.error = {.status = 413,
                    .code = "PAYLOAD_TOO_LARGE",
                    .message = "the body is larger than " + std::to_string(bytes_max) + " bytes"}};
}

// Gives the request's pipeline to the items that name none. Returns whether any has one then.
bool assign_pipelines(const Request& request, Items& items) {
  const std::string_view of_request = request.query.get("pipeline");
  bool names_any = false;
  for (BulkItem& item : items) {
    if (item.pipeline.empty() && !of_request.empty()) item.pipeline = of_request;
    names_any = names_any || (!item.pipeline.empty() && item.pipeline != "_none");
  }
  return names_any;
}

void store_items(Ingester& ingester, const std::shared_ptr<EsRequest>& pending,
                 const ingest::Body& body) {
  const Request& request = pending->exchange->request();
  std::vector<ingest::Document> documents = ingest::documents_of(pending->items);
  // Fluent Bit never hears of a 409, so its other documents under a known id are stored.
  if (is_from(request, kFluentBit))
    for (ingest::Document& document : documents) document.known_id = ingest::KnownId::kIndex;
  const std::size_t unstorable = pending->items.size() - documents.size();
  ingester.counters().failed_events += unstorable;
  if (unstorable > 0 && request.delivery != nullptr)
    request.delivery->on_events_refused(ingest::Reason::kInvalid, unstorable,
                                        ingest::first_unstorable(pending->items), "");
  ingest::Origin origin = origin_of(request);
  separate_if_recoded(body, origin);
  origin.shipped_line = event::ShippedLine::kLogOrMessage;
  pending->has_batch_id = !origin.batch_id.empty();
  ingest::DocumentsDone done = [pending](const ingest::DocumentsOutcome& outcome) {
    pending->respond(outcome);
  };
  ingest::observe(origin.observer, done);
  ingest::store_documents(ingester,
                          {.documents = documents,
                           .content = body.view(),
                           .origin = std::move(origin),
                           .may_fail_in_part = true,
                           .repeats_after_refusals = is_from(request, kFluentBit)},
                          std::move(done));
}

void check_and_store_items(const Api& api, const std::shared_ptr<EsRequest>& pending,
                           const ingest::Body& body) {
  const Request& request = pending->exchange->request();
  if (const Result<> checked = check_es_pipelines(api, pending->items); !checked) {
    const Failure failure = failure_of(request, api.ingest.refusal(checked.error()));
    return pending->fail(failure,
                         ingest::refused_results(pending->items, es_failure(failure.error)));
  }
  if (request.delivery != nullptr) request.delivery->warn_of_ignored_pipeline();
  store_items(api.ingest, pending, body);
}

void store(const Api& api, const EsRoute& route, const ExchangePtr& exchange) {
  Ingester& ingester = api.ingest;
  const Request& request = exchange->request();
  const std::size_t body_bytes_max = ingester.limits().body_bytes_max;
  if (request.too_large)
    return refuse_items(ingester, route, exchange, body_too_large(body_bytes_max));
  auto unpacked_body = unpacked_text(*exchange, body_bytes_max, ingester.counters());
  if (const auto* error = std::get_if<ApiError>(&unpacked_body)) {
    if (error->status == 413) return refuse_items(ingester, route, exchange, {.error = *error});
    return exchange->respond(es_error_response(request, *error));
  }
  auto& body = std::get<ingest::Body>(unpacked_body);
  if (const auto refusal =
          ingest::reserve_for_lines(body.view(), ingester.limits(), memory_of(*exchange))) {
    if (ingest::is_for_now(refusal->reason))
      return refuse_items(ingester, route, exchange, failure_of(request, *refusal));
    // An answer for each of so many items would take the memory that the limit protects.
    return exchange->respond(es_error_response(request, api_error(*refusal)));
  }
  auto items = route.read(request, body);
  if (!items.has_value())
    return exchange->respond(es_error_response(request, api_error(items.error())));
  const auto pending = std::make_shared<EsRequest>(route, exchange, std::move(*items));
  if (!assign_pipelines(request, pending->items)) return store_items(ingester, pending, body);
  if (!api.catch_up) return check_and_store_items(api, pending, body);
  // In a cluster the check may wait for the metadata leader, and this may be an HTTP thread.
  ingester.run_soon([&api, pending, body] { check_and_store_items(api, pending, body); });
}

void ingest_items(const Api& api, const EsRoute& route, const ExchangePtr& exchange) {
  Ingester& ingester = api.ingest;
  const auto refusal = submit_request(ingester, exchange->request(),
                                      [&api, &route, exchange] { store(api, route, exchange); });
  if (!refusal) return;
  // Reading what is refused takes time, too.
  ingester.run_soon(
      [&ingester, &route, exchange, failure = failure_of(exchange->request(), *refusal)] {
        refuse_items(ingester, route, exchange, failure);
      });
}

Result<Items> bulk_items(const Request& request, ingest::Body& body) {
  Items items = TRY(ingest::read_bulk(body.view(), request.path_parameters.get("index")));
  if (items.empty()) return Error{ErrorCode::kParse, "request body is required"};
  return items;
}

Response bulk_answer(const Request& request, const Items& items,
                     const std::vector<BulkResult>& results, std::int64_t took_ms) {
  const std::string_view filter = request.query.get("filter_path");
  if (filter.empty()) return es_response(request, 200, ingest::bulk_json(items, results, took_ms));
  const auto keeps = [filter](std::string_view path) { return filter_keeps(filter, path); };
  return es_response(request, 200, ingest::filtered_bulk_json(items, results, took_ms, keeps));
}

Result<Items> document_item(const Request& request, ingest::Body& body) {
  if (TRY(ingest::plan_body({.format = "json"}, body.view())).is_one_document)
    body = ingest::make_body(ingest::compact_document(body.view()));
  std::string_view document = ingest::without_byte_order_mark(body.view());
  while (document.ends_with('\n') || document.ends_with('\r')) document.remove_suffix(1);
  if (document.find('\n') != std::string_view::npos)
    return Error{ErrorCode::kParse, "the body is not one JSON document"};
  BulkItem item;
  const bool creates = request.path.find("/_create") != std::string::npos ||
                       request.query.get("op_type") == "create";
  item.action = creates ? ingest::BulkAction::kCreate : ingest::BulkAction::kIndex;
  item.index = request.path_parameters.get("index");
  item.id = request.path_parameters.get("id");
  item.document = document;
  return Items{std::move(item)};
}

Response document_answer(const Request& request, const Items& items,
                         const std::vector<BulkResult>& results, std::int64_t /*took_ms*/) {
  const BulkResult& result = results.front();
  return es_response(request, result.status,
                     result.error_type.empty() ? ingest::document_json(items.front(), result)
                                               : ingest::es_error_json({.status = result.status,
                                                                        .type = result.error_type,
                                                                        .reason = result.reason}));
}

constexpr EsRoute kBulk{.read = bulk_items, .answer = bulk_answer, .answers_items = true};
constexpr EsRoute kDocument{
    .read = document_item, .answer = document_answer, .answers_items = false};

}  // namespace

void ingest_bulk(const Api& api, const ExchangePtr& exchange) {
  ingest_items(api, kBulk, exchange);
}

void ingest_document(const Api& api, const ExchangePtr& exchange) {
  ingest_items(api, kDocument, exchange);
}

}  // namespace lynxdb::server
