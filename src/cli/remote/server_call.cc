#include "cli/remote/server_call.h"

#include <chrono>

#include "cli/exit_code.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/json_rows.h"
#include "cli/terminal/result_output.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

Result<client::Response> send(const Session& session, std::string_view method,
                              const std::string& path, std::string_view body) {
  client::Request request{.method = std::string(method), .path = path, .body = body};
  if (!body.empty()) request.headers.emplace_back("Content-Type", "application/json");
  request.total_max = TRY(time_limit(session.arguments, std::chrono::seconds(30)));
  client::HttpClient client(TRY(client_options(session)));
  return client.send(request);
}

}  // namespace

std::string team_suffix(std::string_view object) {
  const std::string team = json_string_member(object, "team");
  return team.empty() ? "" : " for the team " + team;
}

std::string for_team(const Session& session, const std::string& path) {
  if (!session.arguments.team) return path;
  return path + (path.find('?') == std::string::npos ? "?" : "&") +
         "team=" + base::percent_encode(*session.arguments.team);
}

OrExit<ServerReply> get_from_server(const Session& session, const std::string& path,
                                    std::string_view query) {
  return ask_server(session, "GET", path, "", query);
}

OrExit<ServerReply> ask_server(const Session& session, std::string_view method,
                               const std::string& path, std::string_view body,
                               std::string_view query) {
  const Result<client::Response> response = send(session, method, path, body);
  if (!response) {
    const ExitCode code = report_failure(session.console, response.error());
    return std::unexpected(code == kExitOtherTimeout && !query.empty() ? kExitTimeout : code);
  }
  if (!response->ok())
    return std::unexpected(
        report_refusal(session.console, client::read_server_error(*response), query));
  for (const auto& [name, value] : response->headers)
    if (name == "x-lynxdb-warning")
      session.console.print("warning: " + base::percent_decode(value));
  const auto data = response->status == 204 ? "{}" : json_member(response->body, "data");
  if (data) return ServerReply{*data, json_member(response->body, "meta").value_or("{}")};
  return std::unexpected(command_error(
      session, "the server's response to " + path.substr(0, path.find('?')) + " cannot be read"));
}

bool shows_table(const Session& session) {
  const std::string format = session.arguments.format.value_or("auto");
  return format == "table" || (format == "auto" && session.streams.output_is_terminal);
}

int print_text(const Session& session, std::string_view text) {
  return print_data(session.console, text) ? kExitOk : kExitFailure;
}

int print_list(const Session& session, const std::vector<std::string>& rows,
               std::string_view if_none) {
  if (rows.empty()) session.console.hint(if_none);
  return print_rows(session, rows);
}

int print_nested_rows(const Session& session, const std::vector<std::string>& rows) {
  const std::string format = session.arguments.format.value_or("auto");
  if (format != "auto" && format != "json" && format != "ndjson") return print_rows(session, rows);
  std::string lines;
  for (const std::string& row : rows) lines += row + "\n";
  return print_text(session, lines);
}

int print_rows(const Session& session, const std::vector<std::string>& rows,
               const MakeWriter& make) {
  output::WriterOptions options = TRY(or_failure(session, writer_options(session)));
  options.aggregate_result = true;
  const auto print = [&]() -> Result<> {
    const std::unique_ptr<output::ByteSink> sink = TRY(open_output(session));
    output::OutputBuffer buffer(*sink);
    query::SpillSpace spill(temporary_directory(session), std::uint64_t{1} << 30U);
    const std::unique_ptr<output::Writer> writer = make(options, buffer, spill);
    JsonRows batches([&](const event::EventBatch& batch) { return writer->write(batch); });
    const auto write = [&]() -> Result<> {
      for (const std::string& row : rows) TRY(batches.add(row));
      TRY(batches.flush());
      TRY(writer->finish());
      TRY(buffer.flush());
      return sink->commit();
    };
    const Result<> written = write();
    if (!written.has_value() && !sink->reader_gone()) return written.error();
    return {};
  };
  TRY(or_failure(session, print()));
  return rows.empty() && session.arguments.fail_on_empty ? kExitEmpty : kExitOk;
}

}  // namespace lynxdb::cli
