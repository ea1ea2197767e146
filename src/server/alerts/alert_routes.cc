#include "server/alerts/alert_routes.h"

#include <optional>
#include <utility>

#include "data/event/json_writer.h"
#include "server/auth/named_audience.h"
#include "server/receivers/receiver_routes.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/list_items.h"
#include "services/catalog/sharing.h"

namespace lynxdb::server {

Result<Response> AlertRoutes::list(const Request& request) {
  const auth::Access access(request.caller.get());
  const alerting::RuleList list = parts_.rule_lists.list(access.encode());
  const config::AlertsConfig known = parts_.dispatcher.configuration();
  event::JsonObject out;
  out.member("can_edit",
             request.caller == nullptr || request.caller->may(auth::Permission::kAlerts));
  out.member("evaluator", list.evaluator)
      .name("problems")
      .strings(list.problems)
      .name("receivers")
      .begin_array();
  for (const config::ReceiverConfig& receiver : known.receivers)
    if (may_notify(access, receiver))
      out.begin_object()
          .member("name", own_receiver_name(receiver))
          .member("type", to_string(receiver.type))
          .end_object();
  out.end_array().name("rules").raw(list.rules);
  return data_response(out.finish());
}

Result<Response> AlertRoutes::group(const Request& request) {
  const auth::Access access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  const std::string_view name = request.path_parameters.get("name");
  catch_up();
  const metadata::Records records = parts_.metadata.state()->records;
  const bool is_named = named && !named->empty();
  const metadata::RecordPtr record =
      is_named ? records.find(catalog::kAlertsKind.name, name, *named)
               : catalog::find_visible(records.list(catalog::kAlertsKind.name), name, access);
  if (is_named && !access.sees(*named) && !(record && catalog::is_shared(*record)))
    return foreign_audience(access, *named);
  if (record == nullptr) return missing_definition(catalog::kAlertsKind, name);
  const catalog::Node document = TRY(catalog::parse_document(record->body));
  event::JsonObject out;
  out.member("name", name).member("revision", record->revision);
  out.member("from_apply", record->from_apply).member("text", record->body);
  auth::write_owner(out, record->audience, auth::decode_ownership(record->ownership));
  out.name("group").raw(to_json(TRY(group_of(document))));
  return data_response(out.finish());
}

void AlertRoutes::add_to(Router& router, RouteQueue& work) {
  const auto add = [&](Method method, const std::string& path, auth::Permission needs,
                       Handler handler, std::vector<std::string_view> parameters) {
    router.add({.method = method,
                .pattern = "/api/v1" + path,
                .needs = needs,
                .handler = std::move(handler),
                .body_bytes_max = method == Method::kPost ? kSmallBodyBytes : 0,
                .cancellable = needs == auth::Permission::kQuery,
                .parameters = std::move(parameters),
                .is_harmless = true});
  };
  const auto queued = [this, &work](Result<Response> (AlertRoutes::*handle)(const Request&)) {
    return [this, &work, handle](const ExchangePtr& exchange) {
      work.submit(exchange, [this, handle, exchange] {
        Result<Response> response = (this->*handle)(exchange->request());
        exchange->respond(response ? *std::move(response) : request_failure(response.error()));
      });
    };
  };
  const auto as_query = [this](Result<Response> (AlertRoutes::*handle)(const Request&,
                                                                       queries::QueryContext&)) {
    return [this, handle](const ExchangePtr& exchange) {
      parts_.queries.submit(exchange, {}, [this, handle, exchange](queries::QueryContext& context) {
        Result<Response> response = (this->*handle)(exchange->request(), context);
        return response ? *std::move(response) : request_failure(response.error());
      });
    };
  };
  constexpr auto kRead = auth::Permission::kQuery;
  constexpr auto kChange = auth::Permission::kAlerts;
  add(Method::kGet, "/alerts", kRead, queued(&AlertRoutes::list), {});
  add(Method::kGet, "/alerts/groups/{name}", kRead, queued(&AlertRoutes::group),
      {"audience", "team"});
  add(Method::kGet, "/alerts/history", kRead, as_query(&AlertRoutes::history),
      {"rule", "group", "audience", "team", "from", "to", "limit"});
  add(Method::kPost, "/alerts/test", kRead, as_query(&AlertRoutes::test), {});
  add(Method::kGet, "/silences", kRead, queued(&AlertRoutes::list_silences), {});
  add(Method::kPost, "/silences", kChange, queued(&AlertRoutes::add_silence), {"dry_run", "team"});
  add(Method::kDelete, "/silences/{id}", kChange, queued(&AlertRoutes::remove_silence), {});
}

}  // namespace lynxdb::server
