// GET /events/{id}: one event, or one whole value of it, by what stays the same as long as it is
// kept.
#include <string>
#include <utility>

#include "server/query/internal_query.h"
#include "server/routes/routes.h"
#include "services/queries/cut_values.h"
#include "services/queries/query_result.h"

namespace lynxdb::server {
namespace {

// `=` takes "07" for 7, so each row is looked at once more.
bool has_label(const event::EventBatch& batch, std::size_t row, std::string_view name,
               std::string_view label) {
  const event::ColumnPtr* column = batch.find(name);
  return label.empty() || (column != nullptr && event::text((*column)->value(row)) == label);
}

Result<event::EventBatch> find_event(queries::QueryContext& context, const Request& request) {
  const std::string_view id = request.path_parameters.get("id");
  queries::TimeBounds bounds = TRY(context.time_bounds(request.query.get("time"), ""));
  if (bounds.from_ns && *bounds.from_ns < INT64_MAX) bounds.to_ns = *bounds.from_ns + 1;
  const auto running = TRY(context.start_text(
      TRY(from_clause(request, "")) + " | where _id=" + queries::spl2_string(id), bounds));
  std::optional<event::EventBatch> found;
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      if (!has_label(*batch, row, event::kId, id) ||
          !has_label(*batch, row, event::kSource, request.query.get("source")))
        continue;
      // Clients can choose ids, and none may put its event in the place of another.
      if (found)
        return Error{ErrorCode::kConflict, "several events have this address",
                     "add time, index and source, or search for the _id to see them all"};
      found = event::compact(batch->slice(row, 1));
    }
  }
  if (found) return *std::move(found);
  return Error{ErrorCode::kNotFound, "no event has this address",
               "it may be older than the retention"};
}

Result<Response> show_event(queries::QueryContext& context, const Request& request) {
  const std::uint64_t bytes_max =
      TRY(count_parameter(request, "max_value_bytes", 0, UINT32_MAX, 0));
  event::EventBatch event = TRY(find_event(context, request));
  if (const std::string* field = request.query.find("field")) {
    const std::optional<std::size_t> place = event.index_of(*field);
    if (!place || event.fields()[*place].column->is_null(0))
      return Error{ErrorCode::kNotFound, "the event has no field '" + *field + "'"};
    event.replace_fields({event.fields()[*place]});
  }
  event = queries::cut_values(std::move(event), bytes_max);
  std::string json = TRY(queries::rows_json({&event, 1}));
  json.pop_back();
  context.count_returned(1);
  return data_response(json, context.meta_json({}));
}

}  // namespace

void add_event_route(Router& router, Api& api) {
  const auto handle = [&api](const ExchangePtr& exchange) {
    api.query.answer(exchange, [exchange](queries::QueryContext& context) {
      return show_event(context, exchange->request());
    });
  };
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/events/{id}",
              .needs = auth::Permission::kQuery,
              .handler = handle,
              .cancellable = true,
              .parameters = {{"time", "index", "source", "field", "max_value_bytes"}}});
}

}  // namespace lynxdb::server
