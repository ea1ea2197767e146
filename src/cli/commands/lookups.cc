// lynxdb lookups: list, download, upload and delete a server's lookup tables.
#include <fmt/format.h>

#include <filesystem>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/utf8.h"
#include "query/lookups/directory.h"

namespace lynxdb::cli {
namespace {

struct LookupsFlags {
  bool all = false;
  std::optional<std::string> table_audience;
  bool shared = false;
};

void declare_lookups_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<LookupsFlags>();
  flags.toggle("--all", own.all, "list: also show the tables of restricted keys");
  flags.value("--audience", "JSON", own.table_audience,
              "get, delete: a table of restricted keys, with the audience that list --all shows");
  declare_team_flag(flags, arguments);
  flags.toggle("--shared", own.shared, "put: let everyone read the table");
  flags.value("--encoding", "NAME", arguments.encoding,
              "put: encoding of the file (default UTF-8)");
  flags.value("--output,-o", "FILE", arguments.output, "get: write the CSV to a file");
  flags.toggle("--dry-run", arguments.dry_run, "put, delete: show the change without making it");
  flags.toggle("--yes", arguments.yes, "delete: do not ask for confirmation");
}

std::string lookup_path(const Session& session, const std::string& name,
                        std::string parameters = "") {
  if (const auto& audience = session.arguments.own<LookupsFlags>().table_audience)
    parameters +=
        (parameters.empty() ? "audience=" : "&audience=") + base::percent_encode(*audience);
  return for_team(session, "/api/v1/lookups/" + base::percent_encode(name) +
                               (parameters.empty() ? "" : "?") + parameters);
}

std::string lookup_rows_text(const std::string& table) {
  const std::string rows = json_member(table, "rows").value_or("0");
  return rows + (rows == "1" ? " row" : " rows");
}

int list_lookups(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(
      session, fmt::format("/api/v1/lookups?all={}", session.arguments.own<LookupsFlags>().all)));
  const auto rows = json_items(outcome.data, "lookups");
  return print_list(session, rows, "no lookup tables yet; add one with lynxdb lookups put FILE");
}

// Gives the exit code of a refusal, which it has reported.
Result<int> get_lookup(const Session& session, const std::string& name) {
  const std::unique_ptr<output::ByteSink> sink = TRY(open_csv_output(session));
  client::Request request{.path = lookup_path(session, name), .compressed_answer = false};
  client::HttpClient client(TRY(client_options(session)));
  const auto response =
      client.send(request, [&](std::string_view bytes) { return sink->write(bytes); });
  if (!response) return sink->reader_gone() ? Result<int>(kExitOk) : response.error();
  if (!response->ok())
    return report_refusal(session.console, client::read_server_error(*response), "");
  TRY(sink->commit());
  return kExitOk;
}

// Without a named encoding it stays as it is: the server reads UTF-16 and Windows-1252 itself.
std::string table_in_utf8(const Session& session, std::string csv, const input::Encoding& named) {
  const input::Encoding encoding = input::guess_encoding(csv, named);
  if (encoding.is_utf8() && !base::is_utf8(csv))
    session.console.hint(input::invalid_bytes_hint(encoding));
  if (encoding.is_utf8() || named.is_utf8()) return csv;
  input::Decoder decoder(encoding);
  std::string text;
  decoder.decode(csv, text);
  if (decoder.met_invalid_bytes()) session.console.hint(input::invalid_bytes_hint(encoding));
  return text;
}

Result<int> put_lookup(const Session& session, const std::string& name, const std::string& file) {
  constexpr std::uint64_t kUploadBytesMax = std::uint64_t{2} << 30U;
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<LookupsFlags>();
  const input::Encoding named = TRY(input_encoding(arguments));
  const std::string csv = table_in_utf8(
      session, TRY(lookups::read_table_file(file, kUploadBytesMax, query::Cancellation())), named);
  client::Request request{
      .method = "PUT",
      .path = lookup_path(session, name,
                          fmt::format("shared={}&dry_run={}", own.shared, arguments.dry_run)),
      .headers = {{"Content-Type", "text/csv"}},
      .body = csv};
  const client::Response response =
      TRY(client::HttpClient(TRY(client_options(session))).send(request));
  if (!response.ok())
    return report_refusal(session.console, client::read_server_error(response), "");
  const std::string change = json_member(response.body, "data").value_or("{}");
  if (arguments.format) return print_object(session, change);
  const std::string before = json_member(change, "before").value_or("null");
  const std::string after = json_member(change, "after").value_or("{}");
  if (json_member(before, "shared") == "true" && !own.shared)
    session.console.hint("the previous version was shared; add --shared to keep it that way");
  const std::string text =
      fmt::format("{} {} in '{}'{}{}.\n", arguments.dry_run ? "Would store" : "Stored",
                  lookup_rows_text(after), json_string_member(after, "name"), team_suffix(after),
                  before == "null" ? "" : ", replacing " + lookup_rows_text(before));
  return print_text(session, text);
}

int delete_lookup(const Session& session, const std::string& name) {
  const Arguments& arguments = session.arguments;
  ServerReply outcome =
      TRY(ask_server(session, "DELETE", lookup_path(session, name, "dry_run=true")));
  const std::string what = fmt::format(
      "'{}' ({})", name, lookup_rows_text(json_member(outcome.data, "before").value_or("{}")));
  if (!arguments.dry_run) {
    if (!arguments.yes && !session.console.confirm("Delete " + what + "?")) return kExitFailure;
    outcome = TRY(ask_server(session, "DELETE", lookup_path(session, name)));
  }
  if (arguments.format) return print_object(session, outcome.data);
  const std::string text = (arguments.dry_run ? "Would delete " : "Deleted ") + what + ".\n";
  return print_text(session, text);
}

int run_lookups_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  const std::string action = words.empty() ? "list" : words[0];
  if (action == "list" && words.size() <= 1) return list_lookups(session);
  if (action == "get" && words.size() == 2)
    return TRY(or_failure(session, get_lookup(session, words[1])));
  if (action == "delete" && words.size() == 2) return delete_lookup(session, words[1]);
  if (action == "put" && words.size() == 3)
    return TRY(or_failure(session, put_lookup(session, words[1], words[2])));
  if (action == "put" && words.size() == 2 && words[1] != "-")
    return TRY(or_failure(
        session, put_lookup(session, std::filesystem::path(words[1]).filename(), words[1])));
  const bool is_known =
      action == "list" || action == "get" || action == "put" || action == "delete";
  return wrong_arguments(
      session, kLookupsCommand,
      is_known ? "wrong arguments for " + action : "unknown subcommand '" + action + "'");
}

}  // namespace

const Command kLookupsCommand = {
    .name = "lookups",
    .arguments = "[list | get NAME | put [NAME] FILE | delete NAME]",
    .summary = "list, download, upload or delete a server's lookup tables",
    .declare_flags = declare_lookups_flags,
    .run = run_lookups_command};

}  // namespace lynxdb::cli
