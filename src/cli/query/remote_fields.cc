#include "cli/query/remote_fields.h"

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "cli/query/field_name_match.h"
#include "cli/query/field_rows.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "platform/client/address.h"
#include "query/spl2/syntax/time_bound.h"

namespace lynxdb::cli {
namespace {

using Parameters = std::vector<std::pair<std::string, std::string>>;

// All columns, so that every row has them.
std::string row_of(const base::Json& field) {
  constexpr std::array<const char*, 10> kColumns = {
      "name", "type", "count", "coverage", "min", "max", "avg", "p50", "p99", "top_values"};
  std::string row = "{";
  for (const char* column : kColumns)
    row += "\"" + std::string(column) + "\":" + field[column].compact("null") + ",";
  row.back() = '}';
  return row;
}

Result<Parameters> parameters(const Session& session) {
  Session range = session;  // --source filters here: it is no label that a server would not know.
  range.arguments.source.reset();
  TRY(refuse_input_flags(range));
  Parameters all = TRY(remote_range(session));
  // These routes have no parameter for the zone.
  for (auto& [name, time] : all)
    if (session.arguments.zone && !spl2::names_zone(time)) time += " in " + *session.arguments.zone;
  if (session.arguments.source) all.emplace_back("source", *session.arguments.source);
  if (session.arguments.index) all.emplace_back("index", *session.arguments.index);
  return all;
}

int print_values(const Session& session, Parameters all) {
  const std::string& name = session.arguments.positionals.front();
  all.emplace_back("limit", "50");
  const ServerReply outcome = TRY(get_from_server(
      session,
      client::with_parameters("/api/v1/fields/" + base::percent_encode(name) + "/values", all)));
  const auto rows = json_items(outcome.data, "values");
  return print_list(session, rows,
                    "no event has a field '" + name + "'; lynxdb fields " + name +
                        " shows fields with such a name");
}

}  // namespace

int run_remote_fields(const Session& session) {
  Parameters all = TRY(or_failure(session, parameters(session)));
  const auto& own = session.arguments.own<FieldsFlags>();
  if (own.values) return print_values(session, std::move(all));
  if (own.prefix) all.emplace_back("prefix", *own.prefix);
  const ServerReply outcome =
      TRY(get_from_server(session, client::with_parameters("/api/v1/fields", all)));
  std::vector<std::string> names;
  const std::vector<base::Json> found = base::Json(outcome.data)["fields"].items();
  for (const base::Json& field : found) names.push_back(field["name"].text());
  const auto wanted = wanted_fields(session.arguments, names);
  std::vector<std::string> rows;
  for (const base::Json& field : found)
    if (wanted(field["name"].text())) rows.push_back(row_of(field));
  if (const auto sampled = json_member(outcome.data, "sampled_events"))
    session.console.hint("the values are those of the newest " + *sampled +
                         " events, and the counts are estimates; for older ones, narrow "
                         "--from and --to");
  if (rows.empty()) session.console.hint(no_fields_hint(session.arguments, names));
  return print_rows(session, rows, make_field_rows_writer);
}

}  // namespace lynxdb::cli
