// GET /language: the names that a query may use.
#include "event/json_writer.h"
#include "server/http/exchange.h"
#include "server/routes/routes.h"
#include "spl2/parser.h"

namespace lynxdb::server {
namespace {

std::string language_json() {
  std::string text;
  event::JsonWriter out(text);
  out.begin_object();
  for (const auto& [kind, names] : {std::pair("commands", spl2::command_names()),
                                    {"functions", spl2::function_names()},
                                    {"aggregates", spl2::aggregate_names()}}) {
    out.name(kind).begin_array();
    for (const std::string_view name : names) out.string(name);
    out.end_array();
  }
  out.end_object();
  return text;
}

}  // namespace

void add_language_route(Router& router) {
  router.add(
      {.method = Method::kGet,
       .pattern = "/api/v1/language",
       .needs = auth::Permission::kAnyKey,
       .handler = [json = language_json()](
                      const ExchangePtr& exchange) { exchange->respond(data_response(json)); },
       .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
