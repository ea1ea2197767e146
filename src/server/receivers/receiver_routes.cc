#include "server/receivers/receiver_routes.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "platform/base/suggest.h"
#include "server/auth/named_audience.h"
#include "services/alerting/evaluator.h"
#include "services/alerting/receivers.h"
#include "services/notify/receiver_names.h"

namespace lynxdb::server {
namespace {

void write_receiver_state(event::JsonWriter& out, const notify::ReceiverStatus& receiver) {
  const auto time = [](std::int64_t ns) {
    return ns == 0 ? event::ValueView() : event::ValueView::timestamp(ns);
  };
  const char* state = receiver.last_success_ns == 0 ? "unused" : "ok";
  out.member("state", receiver.error.empty() ? state : "failing").member("queued", receiver.queued);
  out.member("delivered", receiver.delivered).member("failed", receiver.failed);
  out.member("last_success", time(receiver.last_success_ns));
  out.member("last_failure", time(receiver.last_failure_ns));
  if (!receiver.error.empty()) out.member("error", receiver.error);
}

// The state of a shared receiver tells of other teams' messages, so only monitors see it.
Response receiver_list(Api& api, const Request& request) {
  api.receivers.sync();
  const auth::Access access(request.caller.get());
  const bool is_monitor =
      request.caller == nullptr || request.caller->may(auth::Permission::kMonitor);
  const alerting::ReceiverOverview all = api.receivers.overview();
  config::AlertsConfig known = api.receivers.dispatcher().configuration();
  std::ranges::sort(known.receivers, {}, &config::ReceiverConfig::name);
  event::JsonObject out;
  out.name("receivers").begin_array();
  for (const config::ReceiverConfig& receiver : known.receivers) {
    if (!is_monitor && !may_notify(access, receiver)) continue;
    out.begin_object()
        .member("name", own_receiver_name(receiver))
        .member("type", to_string(receiver.type));
    if (receiver.audience)
      auth::write_owner(out.member("audience", *receiver.audience), *receiver.audience, {});
    const auto state =
        std::ranges::find(all.receivers, receiver.name, &notify::ReceiverStatus::name);
    if (state != all.receivers.end() && (is_monitor || receiver.name.contains('/')))
      write_receiver_state(out, *state);
    out.end_object();
  }
  out.end_array().name("problems").strings(is_monitor ? all.problems : std::vector<std::string>());
  return data_response(out.finish());
}

// A refusal by the receiver is a result, not an error: clients and proxies would repeat a 5xx.
Response test_response(const std::string& name, const std::string& node,
                       const Result<notify::Outcome>& outcome) {
  if (!outcome) return error_response(outcome.error());
  event::JsonObject out;
  out.member("receiver", name).member("node", node);
  out.member("delivered", outcome->is_delivered);
  if (!outcome->error.empty()) out.member("error", outcome->error);
  return data_response(out.finish());
}

bool is_notified_by_own_rule(Api& api, const auth::Access& access, const std::string& name) {
  bool is_notified = false;
  api.alerts.inspect(true, [&](const alerting::EvaluatorStatus& now) {
    is_notified = std::ranges::any_of(now.table.slots(), [&](const auto& entry) {
      const alerting::RuleSlot& slot = *entry.second;
      return !slot.is_deleted && std::ranges::count(slot.rule->notify, name) > 0 &&
             access.may_change(slot.audience, auth::Permission::kAlerts);
    });
  });
  return is_notified;
}

struct TestedReceiver {
  std::string audience;
  std::string receiver;  // As the dispatcher knows it.
};

Error unknown_receiver(const auth::Access& access, const config::AlertsConfig& known,
                       const std::string& name) {
  std::vector<std::string> names;
  for (const config::ReceiverConfig& receiver : known.receivers)
    if (may_notify(access, receiver)) names.push_back(own_receiver_name(receiver));
  const auto nearest =
      base::suggest(name, std::vector<std::string_view>(names.begin(), names.end()));
  return {ErrorCode::kNotFound, "your rules can notify no receiver of that name",
          nearest ? "did you mean " + *nearest + "?"
                  : "see `lynxdb alerts receivers`; for a team's receiver, add --team"};
}

// Blocks: the receiver or its rule may have been stored through another node a moment ago.
Result<TestedReceiver> receiver_to_test(Api& api, const Request& request, const std::string& name) {
  if (api.catch_up) api.catch_up();
  api.receivers.sync();
  const auth::Access access(request.caller.get());
  const config::AlertsConfig known = api.receivers.dispatcher().configuration();
  const auto has_it = [&](const std::string& audience) {
    return notify::find_receiver(known.receivers, audience, name).has_value();
  };
  std::optional<std::string> audience = TRY(named_audience(request));
  if (!audience) audience = TRY(access.place_for(auth::Permission::kAlerts, has_it));
  TRY(require_change_in(request, access, *audience, auth::Permission::kAlerts));
  const auto found = notify::find_receiver(known.receivers, *audience, name);
  if (!found) return unknown_receiver(access, known, name);
  if ((*found)->audience == *audience || !(*found)->teams.empty() ||
      access.may_change("", auth::Permission::kAlerts) || known.receiver_tests == "any" ||
      is_notified_by_own_rule(api, access, name))
    return TestedReceiver{*audience, (*found)->name};
  return request.caller->refuse_always(
      {ErrorCode::kForbidden,
       "the receiver '" + name + "' is not your team's, and none of your rules notifies it",
       "store the rule first, or have your team added to the receiver's `teams`"});
}

}  // namespace

std::string own_receiver_name(const config::ReceiverConfig& receiver) {
  return receiver.name.substr(receiver.name.find('/') + 1);
}

bool may_notify(const auth::Access& access, const config::ReceiverConfig& receiver) {
  return std::ranges::any_of(access.audiences, [&](const std::string& audience) {
    return notify::find_receiver({&receiver, 1}, audience, own_receiver_name(receiver)).has_value();
  });
}

void add_receiver_routes(Router& router, Api& api, RouteQueue& work) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/receivers",
              .needs = auth::Permission::kQuery,
              .handler =
                  [&api, &work](const ExchangePtr& exchange) {
                    work.submit(exchange, [&api, exchange] {
                      exchange->respond(receiver_list(api, exchange->request()));
                    });
                  },
              .parameters = std::vector<std::string_view>()});
  const auto submit_test = [&api](const ExchangePtr& exchange) {
    const std::string name(exchange->request().path_parameters.get("name"));
    const Result<TestedReceiver> tested = receiver_to_test(api, exchange->request(), name);
    if (!tested) return exchange->respond(error_response(tested.error()));
    const auto respond = [&api, name, exchange](const Result<notify::Outcome>& outcome) {
      exchange->respond(test_response(name, api.node_name, outcome));
    };
    if (!api.receivers.try_test(tested->audience, tested->receiver, respond))
      exchange->respond(
          error_response(Error{ErrorCode::kOverloaded, "too many receiver tests are running"}));
  };
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/receivers/{name}/test",
              .needs = auth::Permission::kAlerts,
              .handler =
                  [&work, submit_test](const ExchangePtr& exchange) {
                    work.submit(exchange, [submit_test, exchange] { submit_test(exchange); });
                  },
              .parameters = {{"team", "audience"}},
              .is_harmless = true});
}

}  // namespace lynxdb::server
