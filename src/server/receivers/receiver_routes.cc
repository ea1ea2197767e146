#include "server/receivers/receiver_routes.h"

#include "server/http/exchange.h"
#include "services/alerting/receivers.h"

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

Response receiver_list(const alerting::ReceiverOverview& all) {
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
Response test_response(const std::string& name, const std::string& node,
                       const Result<notify::Outcome>& outcome) {
  if (!outcome) return error_response(outcome.error());
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("receiver", name).member("node", node);
  out.member("delivered", outcome->is_delivered);
  if (!outcome->error.empty()) out.member("error", outcome->error);
  out.end_object();
  return data_response(text);
}

}  // namespace

void add_receiver_routes(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/receivers",
              .needs = auth::Permission::kMonitor,
              .handler =
                  [&api](const ExchangePtr& exchange) {
                    exchange->respond(receiver_list(api.receivers.overview()));
                  },
              .parameters = std::vector<std::string_view>()});
  const auto submit_test = [&api](const ExchangePtr& exchange) {
    const std::string name(exchange->request().path_parameters.get("name"));
    const auto respond = [&api, name, exchange](const Result<notify::Outcome>& outcome) {
      exchange->respond(test_response(name, api.node_name, outcome));
    };
    if (!api.receivers.try_test(name, respond))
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
