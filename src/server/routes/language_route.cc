// GET /language: the names that a query may use.
#include "data/event/json_writer.h"
#include "query/spl2/command_table.h"
#include "query/spl2/parser.h"
#include "query/spl2/traits.h"
#include "server/http/exchange.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

void write_command_details(event::JsonWriter& out) {
  out.name("command_details").begin_object();
  for (const spl2::CommandEntry& entry : spl2::command_entries()) {
    const spl2::Traits traits = spl2::traits_of_word(entry.word);
    out.name(entry.word).begin_object();
    out.member("arguments", entry.arguments).member("summary", entry.summary);
    out.name("traits").begin_array();
    for (const auto& [name, holds] : {std::pair("leading", entry.leading),
                                      {"row_wise", traits.is_row_wise()},
                                      {"filters", traits.filters()},
                                      {"keeps_row_count", traits.keeps_row_count()},
                                      {"keeps_order", traits.keeps_order()},
                                      {"keeps_events", traits.keeps_events()},
                                      {"takes_aggregates", spl2::takes_aggregates(entry.word)},
                                      {"writes", traits.writes()}})
      if (holds) out.string(name);
    out.end_array().end_object();
  }
  out.end_object();
}

std::string language_json() {
  event::JsonObject out;
  for (const auto& [kind, names] : {std::pair("commands", spl2::command_names()),
                                    {"functions", spl2::function_names()},
                                    {"aggregates", spl2::aggregate_names()}}) {
    out.name(kind).strings(names);
  }
  write_command_details(out);
  return out.finish();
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
