#include "server/alerts/alert_routes.h"

#include <utility>

#include "data/event/json_writer.h"
#include "server/routes/routes.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/list_items.h"

namespace lynxdb::server {

Result<std::string> alert_audience(const Request& request, std::string_view named) {
  std::string own = auth::audience_of(request.caller.get());
  if (named.empty() || named == own) return own;
  if (own.empty()) return std::string(named);
  return Error{ErrorCode::kForbidden, "a restricted key can only use its own audience",
               "leave out the audience"};
}

Result<Response> AlertRoutes::list(const Request& request) {
  const std::string audience = auth::audience_of(request.caller.get());
  const alerting::RuleList list = parts_.rule_lists.list(audience);
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member(
      "can_edit", request.caller == nullptr || request.caller->may(auth::Permission::kAlerts));
  out.member("evaluator", list.evaluator).name("problems").begin_array();
  for (const std::string& problem : list.problems) out.string(problem);
  out.end_array().name("receivers").begin_array();
  for (const notify::ReceiverStatus& receiver : parts_.dispatcher.status())
    out.begin_object().member("name", receiver.name).member("type", receiver.type).end_object();
  out.end_array().name("rules").raw(list.rules).end_object();
  return data_response(text);
}

Result<Response> AlertRoutes::group(const Request& request) {
  const std::string audience = TRY(alert_audience(request, request.query.get("audience")));
  const std::string_view name = request.path_parameters.get("name");
  catch_up();
  const metadata::RecordPtr record =
      parts_.metadata.state()->records.find(catalog::kAlertsKind.name, name, audience);
  if (record == nullptr) return missing_definition(catalog::kAlertsKind, name);
  const catalog::Node document = TRY(catalog::parse_document(record->body));
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("name", name).member("revision", record->revision);
  out.member("from_apply", record->from_apply).member("text", record->body);
  out.name("group").raw(to_json(TRY(group_of(document)))).end_object();
  return data_response(text);
}

void AlertRoutes::add_to(Router& router, base::ThreadPool& work) {
  const auto add = [&](Method method, const std::string& path, auth::Permission needs,
                       Handler handler, std::vector<std::string_view> parameters) {
    router.add({.method = method,
                .pattern = "/api/v1" + path,
                .needs = needs,
                .handler = std::move(handler),
                .body_bytes_max = method == Method::kPost ? kSmallBodyBytes : 0,
                .cancellable = needs == auth::Permission::kQuery,
                .parameters = std::move(parameters)});
  };
  const auto queued = [this, &work](Result<Response> (AlertRoutes::*handle)(const Request&)) {
    return [this, &work, handle](const ExchangePtr& exchange) {
      const bool is_queued = work.try_submit([this, handle, exchange] {
        if (exchange->cancelled()) return;
        Result<Response> response = (this->*handle)(exchange->request());
        exchange->respond(response ? *std::move(response) : request_failure(response.error()));
      });
      if (!is_queued)
        exchange->respond(error_response(
            Error{ErrorCode::kOverloaded, "too many requests about alerts are waiting"}));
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
  add(Method::kGet, "/alerts/groups/{name}", kRead, queued(&AlertRoutes::group), {"audience"});
  add(Method::kGet, "/alerts/history", kRead, as_query(&AlertRoutes::history),
      {"rule", "group", "audience", "from", "to", "limit"});
  add(Method::kPost, "/alerts/test", kRead, as_query(&AlertRoutes::test), {});
  add(Method::kGet, "/silences", kRead, queued(&AlertRoutes::list_silences), {});
  add(Method::kPost, "/silences", kChange, queued(&AlertRoutes::add_silence), {"dry_run"});
  add(Method::kDelete, "/silences/{id}", kChange, queued(&AlertRoutes::remove_silence), {});
}

}  // namespace lynxdb::server
