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
  client::Request request;
  request.method = method;
  request.path = path;
  request.body = body;
  if (!body.empty()) request.headers.emplace_back("Content-Type", "application/json");
  request.total_max = TRY(time_limit(session.arguments, std::chrono::seconds(30)));
  client::HttpClient client(TRY(client_options(session)));
  return client.send(request);
}

CallOutcome call(const Session& session, std::string_view method, const std::string& path,
                 std::string_view body, std::string_view query) {
  CallOutcome outcome;
  const Result<client::Response> response = send(session, method, path, body);
  if (!response.has_value()) {
    outcome.exit_code = report_failure(session.console, response.error());
    if (outcome.exit_code == kExitOtherTimeout && !query.empty()) outcome.exit_code = kExitTimeout;
    return outcome;
  }
  if (!response->ok()) {
    outcome.exit_code =
        report_refusal(session.console, client::read_server_error(*response), query);
    return outcome;
  }
  outcome.data = response->status == 204 ? "{}" : json_member(response->body, "data");
  outcome.meta = json_member(response->body, "meta").value_or("{}");
  if (outcome.data) return outcome;
  session.console.error("the server's response to " + path.substr(0, path.find('?')) +
                        " cannot be read");
  outcome.exit_code = kExitFailure;
  return outcome;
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

CallOutcome get_from_server(const Session& session, const std::string& path,
                            std::string_view query) {
  return call(session, "GET", path, "", query);
}

CallOutcome ask_server(const Session& session, std::string_view method, const std::string& path,
                       std::string_view body, std::string_view query) {
  return call(session, method, path, body, query);
}

int print_rows(const Session& session, const std::vector<std::string>& rows,
               const MakeWriter& make) {
  Result<output::WriterOptions> options = writer_options(session);
  if (!options.has_value()) return report_failure(session.console, options.error());
  options->aggregate_result = true;
  const auto print = [&]() -> Result<> {
    const std::unique_ptr<output::ByteSink> sink = TRY(open_output(session));
    output::OutputBuffer buffer(*sink);
    query::SpillSpace spill(temporary_directory(session), std::uint64_t{1} << 30U);
    const std::unique_ptr<output::Writer> writer = make(*options, buffer, spill);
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
  const Result<> printed = print();
  if (!printed.has_value()) return report_failure(session.console, printed.error());
  return rows.empty() && session.arguments.fail_on_empty ? kExitEmpty : kExitOk;
}

}  // namespace lynxdb::cli
