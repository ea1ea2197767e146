// GET /sources, /indexes.
#include <fmt/format.h>

#include <cmath>

#include "data/event/json_writer.h"
#include "server/query/internal_query.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

std::string source_json(const event::EventBatch& batch, std::size_t row, double bytes_per_event) {
  const auto view = [&](std::string_view name) { return (*batch.find(name))->view(row); };
  const auto count = static_cast<std::uint64_t>(view("count").as_int());
  const event::ValueView first = view("first");
  const event::ValueView last = view("last");
  const double seconds =
      first.is_null() ? 0 : static_cast<double>(last.as_int() - first.as_int()) / 1e9;
  event::JsonObject out;
  out.member("name", view("_source")).member("event_count", count);
  out.member("first_event", first).member("last_event", last);
  out.member("rate", seconds > 0 ? static_cast<double>(count) / seconds : 0.0);
  out.member("storage_bytes",
             static_cast<std::uint64_t>(static_cast<double>(count) * bytes_per_event));
  return out.finish();
}

Result<Response> list_sources(const StoreStatus& store, queries::QueryContext& context,
                              const std::string& from, const ListPage& page) {
  const auto running = TRY(context.start_text(
      from + " | stats count, min(_time) AS first, max(_time) AS last by _source", {}));
  // Segments do not know what each source takes: its share is by events.
  const double bytes_per_event = store.events == 0 ? 0
                                                   : static_cast<double>(store.storage_bytes) /
                                                         static_cast<double>(store.events);
  // Every loaded file may be a source.
  constexpr std::uint64_t kSourcesByDefault = 10'000;
  const bool has_limit = page.limit != ListPage().limit;
  std::vector<std::string> items;
  std::uint64_t total = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      if (total++ < page.offset || items.size() >= (has_limit ? page.limit : kSourcesByDefault))
        continue;
      items.push_back(source_json(*batch, row, bytes_per_event));
      TRY(context.answer_memory()->add(3 * items.back().size()));
    }
  }
  context.finished(*running);
  const bool has_more = total > page.offset + items.size();
  std::vector<std::string> hints;
  if (has_more && !has_limit) hints.emplace_back("there are more sources; use limit and offset");
  Response response = list_response({.is_ndjson = page.is_ndjson}, "sources", items,
                                    fmt::format(R"(,"total":{},"has_more":{})", total, has_more),
                                    context.meta_json(hints));
  if (has_more) response.headers.add("X-Has-More", "true");
  return response;
}

void sources(Api& api, const ExchangePtr& exchange) {
  const auto from = from_clause(exchange->request(), "pattern");
  const auto page = read_list_page(exchange->request());
  if (!from || !page) return exchange->respond(error_response(from ? page.error() : from.error()));
  api.query.answer(exchange, [&api, exchange, from, page](queries::QueryContext& context) {
    return list_sources(store_status(api, exchange->request()), context, *from, *page);
  });
}

std::string index_json(const IndexStatus& index, const std::string& retention, bool with_figures) {
  event::JsonObject out;
  out.member("name", index.name);
  if (index.is_immutable) out.member("immutable", true);
  if (!with_figures) {
    out.member("retention", retention);
    return out.finish();
  }
  out.member("event_count", index.events);
  out.member("storage_bytes", index.storage_bytes).member("retention", retention);
  out.time_member("first_event", index.first_ns);
  out.time_member("last_event", index.last_ns);
  if (index.max_size_bytes > 0) out.member("max_size_bytes", index.max_size_bytes);
  if (index.max_size_bytes > 0 && index.storage_bytes > 0 && index.first_ns < index.last_ns) {
    const double days =
        (static_cast<double>(*index.last_ns) - static_cast<double>(*index.first_ns)) / 86'400e9;
    const double room =
        static_cast<double>(index.max_size_bytes) / static_cast<double>(index.storage_bytes);
    out.member("days_that_fit", std::round(days * room * 100) / 100);
  }
  return out.finish();
}

void indexes(Api& api, const ExchangePtr& exchange) {
  const auto page = read_list_page(exchange->request());
  if (!page.has_value()) return exchange->respond(error_response(page.error()));
  const StoreStatus store = store_status(api, exchange->request());
  std::vector<std::string> items;
  const auth::Caller* caller = exchange->request().caller.get();
  for (const IndexStatus& index : store.indexes)
    items.push_back(index_json(index, index.retention.empty() ? store.retention : index.retention,
                               caller == nullptr || caller->sees_whole(index.name)));
  exchange->respond(list_response(*page, "indexes", items, "", ""));
}

// A leader stops reporting events once it has flushed them, which this node may not know yet.
void current_indexes(Api& api, const ExchangePtr& exchange) {
  if (!api.catch_up) return indexes(api, exchange);
  api.inquiries.submit(exchange, [&api, exchange] {
    api.catch_up();  // Without a quorum, reads use this node's state.
    indexes(api, exchange);
  });
}

// The caller's indexes and their totals. Figures are kept only for whole indexes, so they are zero
// where rows or fields are hidden.
StoreStatus restricted_status(StoreStatus all, const auth::Caller& caller) {
  StoreStatus visible;
  visible.retention = std::move(all.retention);
  for (IndexStatus& index : all.indexes) {
    if (!caller.sees(index.name)) continue;
    if (!caller.sees_whole(index.name)) {
      index.events = index.storage_bytes = 0;
      index.first_ns = index.last_ns = std::nullopt;
    }
    visible.events += index.events;
    visible.storage_bytes += index.storage_bytes;
    visible.indexes.push_back(std::move(index));
  }
  return visible;
}

}  // namespace

StoreStatus store_status(const Api& api, const Request& request) {
  if (request.caller == nullptr) return api.store.status();
  return restricted_status(api.store.status(), *request.caller);
}

void add_source_routes(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/sources",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { sources(api, exchange); },
              .cancellable = true,
              .parameters = {{"index", "pattern", "limit", "offset"}}});
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/indexes",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { current_indexes(api, exchange); },
              .parameters = {{"limit", "offset"}}});
}

}  // namespace lynxdb::server
