// /api/v1/lookups (docs/guide/lookups.md).
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "data/event/json_writer.h"
#include "query/lookups/csv_table.h"
#include "query/lookups/csv_text.h"
#include "query/output/formula_guard.h"
#include "server/auth/local_caller.h"
#include "server/auth/named_audience.h"
#include "server/http/body_stream.h"
#include "server/ingest/ingest_request.h"
#include "server/query/internal_query.h"
#include "server/routes/list_response.h"
#include "server/routes/long_request.h"
#include "server/routes/revision_conditions.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/catalog/sharing.h"
#include "services/messages/change_barrier.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::server {
namespace {

using metadata::LookupTable;

std::string lookup_table_json(const LookupTable& table) {
  event::JsonObject out;
  out.member("name", table.name).member("rows", table.rows);
  out.member("size_bytes", table.size_bytes)
      .name("columns")
      .strings(table.first_columns)
      .member("column_count", table.column_count)
      .member("shared", table.is_shared);
  if (table.revision != 0) out.member("revision", table.revision);
  out.member("updated_at", event::ValueView::timestamp(table.updated_ns));
  if (!table.updated_by.empty()) out.member("updated_by", table.updated_by);
  if (!table.audience.empty()) out.member("audience", table.audience);
  auth::write_owner(out, table.audience, auth::decode_ownership(table.ownership));
  return out.finish();
}

Response table_change_response(const std::optional<LookupTable>& before,
                               const std::optional<LookupTable>& after, bool is_dry_run) {
  return data_response(fmt::format(R"({{"dry_run":{},"before":{},"after":{}}})", is_dry_run,
                                   before ? lookup_table_json(*before) : "null",
                                   after ? lookup_table_json(*after) : "null"));
}

Response stale_table_response(const std::string& name) {
  return error_response(
      ApiError{.status = 412,
               .code = "PRECONDITION_FAILED",
               .message = fmt::format("the lookup table '{}' changed since you read it", name),
               .suggestion = "review the current version, then try again"});
}

Result<LookupTable> addressed_table(Api& api, const Request& request) {
  const std::string name = TRY(lookups::table_name(request.path_parameters.get("name")));
  const auth::Access access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  const metadata::Records records = api.lookups.current();
  auth::Visibility looked_in = access;
  if (named) looked_in = {.audiences = {*named}, .takes_from_teams = false};
  std::optional<LookupTable> table = tables::LookupStore::visible(records, name, looked_in);
  if (named && !access.sees(*named) && !(table && table->is_shared && table->audience == *named))
    return foreign_audience(access, *named);
  if (!table) {
    std::set<std::string> owners;
    for (const LookupTable& other : metadata::lookup_tables(records))
      if (other.name == name && tables::LookupStore::check_readable(other, access))
        owners.insert(other.audience);
    TRY(point_to_team(access, fmt::format("the lookup table '{}'", name), owners));
    return Error{ErrorCode::kNotFound, fmt::format("no lookup table '{}'", name),
                 "see lynxdb lookups list"};
  }
  TRY(tables::LookupStore::check_readable(*table, access));
  return *std::move(table);
}

// Without its contents.
Result<LookupTable> table_to_upload(Api& api, const Request& request) {
  const auth::Access access(request.caller.get());
  const metadata::Records records = api.lookups.current();
  LookupTable table{.name = TRY(lookups::table_name(request.path_parameters.get("name"))),
                    .is_shared = TRY(flag_parameter(request, "shared"))};
  const auto has_it = [&](const std::string& audience) {
    return metadata::find_lookup_table(records, table.name, audience).has_value();
  };
  const std::optional<std::string> named = TRY(named_audience(request));
  table.audience = named ? *named : TRY(access.place_for(auth::Permission::kTables, has_it));
  TRY(require_change_in(request, access, table.audience, auth::Permission::kTables));
  if (!access.belongs_to(table.audience)) TRY(catalog::check_team_exists(records, table.audience));
  if (!table.is_shared || table.audience.empty()) return table;
  const bool is_taken =
      std::ranges::any_of(metadata::lookup_tables(records), [&](const LookupTable& other) {
        return other.is_shared && other.name == table.name && other.audience != table.audience;
      });
  TRY(catalog::check_sharing(table.audience, is_taken));
  return table;
}

Result<tables::Author> table_author(const Request& request) {
  if (request.caller != nullptr && !request.caller->require(auth::Permission::kTables))
    return Error{ErrorCode::kForbidden, "this key may not change lookup tables",
                 "use a key with the scope full or admin, or a role that can edit"};
  return tables::Author{request.caller, request.client, request.id};
}

Result<Response> list_lookup_tables(Api& api, Exchange& exchange) {
  const Request& request = exchange.request();
  const ListPage page = TRY(read_list_page(request));
  const auth::Access access(request.caller.get());
  const bool lists_all = TRY(flag_parameter(request, "all")) && access.sees_all;
  const metadata::Records records = api.lookups.current();
  const auto is_shadowed = [&](const LookupTable& table) {
    return std::ranges::any_of(access.audiences, [&](const std::string& own) {
      return metadata::find_lookup_table(records, table.name, own).has_value();
    });
  };
  std::vector<std::string> items;
  for (const LookupTable& table : metadata::lookup_tables(records))
    if ((lists_all || access.belongs_to(table.audience) ||
         (table.is_shared && !is_shadowed(table))) &&
        tables::LookupStore::check_readable(table, access))
      items.push_back(lookup_table_json(table));
  return list_response(page, "lookups", items, "", "");
}

Result<std::string_view> build_table_object(const lookups::Table& csv,
                                            lookups::TableObjectBuilder& builder,
                                            Exchange& exchange) {
  const LongRequest work(&exchange);
  TRY(builder.begin(csv.columns()));
  for (std::size_t block = 0; block < csv.blocks(); ++block) {
    TRY(builder.add(TRY(csv.read(block, csv.all_columns()))));
    TRY(work.proceed());
  }
  return builder.finish();
}

Result<Response> put_lookup_table(Api& api, Exchange& exchange) {
  const Request& request = exchange.request();
  const tables::Author author = TRY(table_author(request));
  const bool is_dry_run = TRY(flag_parameter(request, "dry_run"));
  LookupTable table = TRY(table_to_upload(api, request));
  const std::uint64_t bytes_max = api.lookups.config().table_bytes_max;
  ingest::IngestCounters uncounted;
  auto body = unpacked_text(exchange, bytes_max, uncounted);
  if (auto* refusal = std::get_if<ApiError>(&body)) {
    if (refusal->status == 413) refusal->suggestion = "raise lookups.max_table_size";
    return error_response(*refusal);
  }
  const lookups::TablePtr csv = TRY(lookups::open_csv_text(
      table.name, std::get<ingest::Body>(body).view(), /*owner=*/nullptr, /*limits_padding=*/true));
  if (csv->columns().empty())
    return Error{ErrorCode::kInvalidArgument, "the table is empty", "send CSV with a header row"};
  base::MemoryBudget unlimited(SIZE_MAX / 2);
  lookups::TableObjectBuilder builder(unlimited, bytes_max);
  const std::string_view object = TRY(build_table_object(*csv, builder, exchange));
  const auto before =
      metadata::find_lookup_table(api.lookups.current(), table.name, table.audience);
  if (before) TRY(tables::LookupStore::check_readable(*before, auth::Access(request.caller.get())));
  if (before && !is_dry_run)
    TRY(check_may_remove(request, auth::Permission::kTables,
                         fmt::format("replacing the lookup table '{}'", table.name)));
  const std::uint64_t revision = before ? before->revision : 0;
  if (!meets_revision_conditions(request, revision)) return stale_table_response(table.name);
  TRY(api.lookups.describe(builder, object, author, /*is_result=*/false, table));
  if (!is_dry_run) {
    const auto expected = has_revision_conditions(request) ? std::optional(revision) : std::nullopt;
    const bool is_stored = TRY(api.lookups.publish(table, object, expected, author));
    if (!is_stored) return stale_table_response(table.name);
    api.barrier.await_nodes();
  }
  return table_change_response(before, table, is_dry_run);
}

Result<Response> delete_lookup_table(Api& api, Exchange& exchange) {
  const Request& request = exchange.request();
  const tables::Author author = TRY(table_author(request));
  const bool is_dry_run = TRY(flag_parameter(request, "dry_run"));
  const LookupTable table = TRY(addressed_table(api, request));
  const auth::Access access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  if (named ? table.audience != *named : !access.belongs_to(table.audience))
    return Error{ErrorCode::kForbidden,
                 fmt::format("the table '{}' is only shared with this audience", table.name),
                 "delete it with a key of its owners, or name its team with an unrestricted key"};
  TRY(require_change_in(request, access, table.audience, auth::Permission::kTables));
  if (!meets_revision_conditions(request, table.revision)) return stale_table_response(table.name);
  if (!is_dry_run) {
    TRY(api.lookups.remove(table, author));
    api.barrier.await_nodes();
  }
  return table_change_response(table, std::nullopt, is_dry_run);
}

class CsvStreamSink final : public lookups::TableSink {
 public:
  CsvStreamSink(BodyStream& stream, bool escapes_formulas)
      : stream_(stream), escapes_formulas_(escapes_formulas) {}

  Result<> begin(const std::vector<std::string>& columns) override {
    std::string text;
    lookups::append_csv_header(columns, text);
    return send(std::move(text));
  }
  Result<> add(const event::EventBatch& batch) override {
    std::string text;
    lookups::append_csv_rows(batch, text);
    return send(std::move(text));
  }

 private:
  Result<> send(std::string rows) {
    if (rows.empty()) return {};
    if (!escapes_formulas_) return stream_.write(std::move(rows));
    std::string escaped;
    output::FormulaGuard(output::Delimited::kCsv).add(rows, escaped);
    return stream_.write(std::move(escaped));
  }

  BodyStream& stream_;
  const bool escapes_formulas_;
};

// Errors come before the response has begun.
Result<> send_lookup_table(Api& api, queries::QueryContext& context, Exchange& exchange) {
  const bool escapes_formulas = TRY(flag_parameter(exchange.request(), "escape_formulas"));
  TRY(context.view());  // Keeps the version from being deleted.
  const LookupTable stored = TRY(addressed_table(api, exchange.request()));
  const lookups::TablePtr table = TRY(api.lookups.open(stored));
  const auto stream = std::make_shared<BodyStream>();
  Response response;
  response.content_type = "text/csv; charset=utf-8";
  response.headers.add("Content-Disposition",
                       fmt::format("attachment; filename=\"{}.csv\"", stored.name));
  response.stream = stream;
  exchange.respond(std::move(response));
  context.activity().on_cancel([stream] { stream->close(); });
  CsvStreamSink sink(*stream, escapes_formulas);
  lookups::copy_table(*table, sink, query::Cancellation()) ? stream->finish() : stream->abort();
  return {};
}

void get_lookup_table(Api& api, const ExchangePtr& exchange) {
  api.query.submit_streaming(
      exchange, std::chrono::nanoseconds(0), [&api, exchange](queries::QueryContext& context) {
        if (const Result<> sent = send_lookup_table(api, context, *exchange); !sent)
          exchange->respond(error_response(sent.error()));
      });
}

Response lookup_route_failure(const Error& error) {
  ApiError api = api_error(error);
  if (error.code == ErrorCode::kOutOfBudget) {
    api.status = 413;
    api.code = "PAYLOAD_TOO_LARGE";
  }
  return error_response(api);
}

}  // namespace

void add_lookup_routes(Router& router, Api& api, RouteQueue& work) {
  const auto queued = [&api, &work](Result<Response> (*handle)(Api&, Exchange&)) -> Handler {
    return work.answering(std::bind_front(handle, std::ref(api)), lookup_route_failure);
  };
  const auto add = [&](Method method, const std::string& path, Handler handler,
                       std::vector<std::string_view> parameters) {
    const bool is_upload = method == Method::kPut;
    router.add({.method = method,
                .pattern = "/api/v1/lookups" + path,
                .needs = auth::Permission::kQuery,  // Changes also need kTables.
                .handler = std::move(handler),
                .body_bytes_max = is_upload ? api.lookups.config().table_bytes_max : 0,
                .cancellable = method != Method::kDelete,
                .parameters = std::move(parameters),
                .body_setting = is_upload ? "lookups.max_table_size" : "",
                .is_harmless = is_upload});
  };
  add(Method::kGet, "", queued(list_lookup_tables), {"all", "limit", "offset"});
  add(Method::kGet, "/{name}", std::bind_front(get_lookup_table, std::ref(api)),
      {"audience", "team", "escape_formulas"});
  add(Method::kPut, "/{name}", queued(put_lookup_table), {"shared", "team", "dry_run"});
  add(Method::kDelete, "/{name}", queued(delete_lookup_table), {"audience", "team", "dry_run"});
}

}  // namespace lynxdb::server
