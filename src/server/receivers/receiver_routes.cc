// GET /receivers and POST /receivers/{name}/test.
#include "server/http/exchange.h"
#include "server/receivers/receivers.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

void write_receiver(event::JsonWriter& out, const notify::ReceiverStatus& receiver) {
  const auto time = [](std::int64_t ns) {
    return ns == 0 ? event::ValueView() : event::ValueView::timestamp(ns);
  };
  const char* state = receiver.last_success_ns == 0 ? "unused" : "ok";
  out.begin_object().member("name", receiver.name).member("type", receiver.type);
  out.member("state", receiver.error.empty() ? state : "failing").member("queued", receiver.queued);
  out.member("delivered", receiver.delivered).member("failed", receiver.failed);
  out.member("last_success", time(receiver.last_success_ns));
  out.member("last_failure", time(receiver.last_failure_ns));
  if (!receiver.error.empty()) out.member("error", receiver.error);
  out.end_object();
}

}  // namespace

Response Receivers::list() const {
  const ReceiverOverview all = overview();
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().name("receivers").begin_array();
  for (const notify::ReceiverStatus& receiver : all.receivers) write_receiver(out, receiver);
  out.end_array().name("problems").begin_array();
  for (const std::string& problem : all.problems) out.string(problem);
  out.end_array().end_object();
  return data_response(text);
}

// A refusal by the receiver is a result, not an error: clients and proxies would repeat a 5xx.
Response Receivers::test(const Request& request) {
  const std::string name(request.path_parameters.get("name"));
  const Result<notify::Outcome> outcome = dispatcher_.test(name);
  if (!outcome) return error_response(outcome.error());
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("receiver", name).member("node", node_name_);
  out.member("delivered", outcome->is_delivered);
  if (!outcome->error.empty()) out.member("error", outcome->error);
  out.end_object();
  return data_response(text);
}

void Receivers::add_routes(Router& router) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/receivers",
              .needs = auth::Permission::kMonitor,
              .handler = [this](const ExchangePtr& exchange) { exchange->respond(list()); },
              .parameters = std::vector<std::string_view>()});
  const auto submit_test = [this](const ExchangePtr& exchange) {
    if (!tests_->try_submit([this, exchange] { exchange->respond(test(exchange->request())); }))
      exchange->respond(
          error_response(Error{ErrorCode::kOverloaded, "too many receiver tests are running"}));
  };
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/receivers/{name}/test",
              .needs = auth::Permission::kAlerts,
              .handler = submit_test,
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
