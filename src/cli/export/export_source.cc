#include "cli/export/export_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "cli/import/store_answers.h"
#include "data/event/json_writer.h"
#include "data/event/time/timestamp.h"
#include "platform/base/clock.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/wildcard.h"
#include "platform/client/row_stream.h"
#include "platform/retention/period.h"
#include "query/engine/explain.h"
#include "query/engine/parse_query.h"
#include "query/spl2/command_table.h"
#include "query/spl2/traits.h"

namespace lynxdb::cli {
namespace {

// `too_much` is the code for a query that was too slow or too large.
Error export_error_of(const client::ServerError& error, ErrorCode too_much) {
  const client::Refusal refusal = client::refusal_of(error);
  ErrorCode code = error.status == 0 ? ErrorCode::kUnavailable : answers::code_of(error.status);
  if (refusal == client::Refusal::kAccess) code = ErrorCode::kForbidden;
  if (refusal == client::Refusal::kQuery) code = ErrorCode::kParse;
  if (refusal == client::Refusal::kTimeout || error.status == 504 ||
      error.code == "QUERY_MEMORY_EXCEEDED")
    code = too_much;
  return {code, error.message, code == ErrorCode::kUnavailable ? "" : error.suggestion};
}

Error needs_all_events(std::string_view part) {
  return {ErrorCode::kParse,
          fmt::format("export cannot run {}, which needs more than one event at a time", part),
          "export the events without it, or use lynxdb query -o FILE"};
}

}  // namespace

Result<> ExportSource::check() {
  // Only the server can expand macros and saved searches.
  const base::Json plan = base::Json(TRY(short_calls_.call(
      "GET", fmt::format("/query/explain?reads=false&dialect={}&q={}", search_.dialect(),
                         base::percent_encode(search_.search())))))["data"];
  if (const auto errors = plan["errors"].items(); !errors.empty())
    return Error{ErrorCode::kParse, errors[0]["message"].text(), errors[0]["suggestion"].text()};
  for (const base::Json& command : plan["parsed"]["pipeline"].items()) {
    const std::string word = command["type"].text();
    if (spl2::is_command(word) && !spl2::traits_of_word(word).is_row_wise())
      return needs_all_events("'" + command["text"].text() + "'");
  }
  const auto parsed =
      query::parse_query(search_.search(), {.dialect = *spl2::dialect_named(search_.dialect())});
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr) return {};
  const auto has_subsearch = [](const auto& command) {
    return !spl2::subsearches_of(command).empty();
  };
  if (!query->ctes.empty() || std::ranges::any_of(query->main->commands, has_subsearch))
    return needs_all_events("a subsearch");
  query::QueryOptions options;
  options.now_ns = base::real_clock().wall_ns();
  const query::PipelineDescription main = query::describe(*query, options).back();
  // A range such as earliest=-1h would move while the export runs.
  if (main.scan.from_ns > 0 || main.scan.to_ns < INT64_MAX)
    return Error{ErrorCode::kParse, "the search has a time range of its own",
                 "give it with --since, or --from and --to"};
  indexes_.assign(main.indexes.empty() ? 1 : 0, "main");
  for (const spl2::SourceName& index : main.indexes) indexes_.push_back(index.name);
  return {};
}

Result<std::chrono::seconds> ExportSource::shortest_retention() {
  std::chrono::seconds shortest = std::chrono::years(1);
  for (const base::Json& index :
       base::Json(TRY(short_calls_.call("GET", "/indexes")))["data"]["indexes"].items()) {
    const std::chrono::seconds period = TRY(retention::parse_period(index["retention"].text("0")));
    for (const std::string& pattern : indexes_)
      if (period.count() > 0 && base::matches_wildcards(pattern, index["name"].text()))
        shortest = std::min(shortest, period);
  }
  return shortest;
}

Result<> ExportSource::read(Period period, const OnExactLine& on_line, std::string_view commands) {
  event::JsonObject json;
  // On a line of their own, because the search may end in a comment.
  json.member("q", fmt::format("{}\n{}", search_.search(), commands));
  json.member("dialect", search_.dialect()).member("tz", search_.zone());
  json.member("from", answers::iso_time(period.from_ns));
  if (period.to_ns < INT64_MAX) json.member("to", answers::iso_time(period.to_ns));
  json.member("exact", commands.empty()).member("partial_results", false);

  client::RowStream rows(on_line);
  Result<> taken;
  const Result<client::Response> response =
      client_.send({.method = "POST",
                    .path = "/api/v1/query/stream",
                    .headers = {{"Content-Type", "application/json"},
                                {"X-Allow-Writes", "false"},
                                {"X-Keep-Range", "true"}},
                    .body = json.finish(),
                    .compressed_answer = false,
                    .silence_max = std::chrono::minutes(2)},
                   [&](std::string_view bytes) { return taken = rows.add(bytes); });
  TRY(std::move(taken));
  if (response && response->ok() && rows.end() && !rows.failure()) return {};
  client_.pass_on();
  // If even the shortest period times out, the server is down, as behind a balancer's 504.
  const ErrorCode too_much =
      period.to_ns - period.from_ns > 1 ? ErrorCode::kOutOfBudget : ErrorCode::kUnavailable;
  if (!response)
    return Error{response.error().code == ErrorCode::kTimeout ? too_much : ErrorCode::kUnavailable,
                 response.error().message};
  if (!response->ok()) return export_error_of(client::read_server_error(*response), too_much);
  if (rows.failure()) return export_error_of(*rows.failure(), too_much);
  return Error{ErrorCode::kUnavailable, "the server's response was cut off"};
}

Result<std::map<std::int64_t, export_state::Tally>> ExportSource::tally(Period period) {
  // A count alone stays the same when as many events arrive as expire or are deleted.
  constexpr std::string_view kCommands =
      "| bin _time span=1d tz=UTC "
      "| stats count, sum(tonumber(substr(md5(_id), 1, 7), 16)) AS checksum by _time";
  std::map<std::int64_t, export_state::Tally> days;
  const auto take = [&](std::string_view line) -> Result<> {
    const base::Json row(line);
    const auto day_ns = event::parse_timestamp(row["_time"].text(), {});
    if (!day_ns || *day_ns <= period.from_ns - kDayInNs || *day_ns >= period.to_ns)
      return Error{ErrorCode::kInvalidArgument, "the search changes _time or removes it",
                   "leave _time as it is"};
    days[*day_ns].set_events(row["count"].count().value_or(0));
    days[*day_ns].set_checksum(row["checksum"].count().value_or(0));
    return {};
  };
  if (period.from_ns < period.to_ns) TRY(read(period, take, kCommands));
  return days;
}

}  // namespace lynxdb::cli
