// One short request to a server, for commands that show what it answers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/exit_code.h"
#include "cli/session.h"
#include "cli/terminal/result_output.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// JSON text without spaces.
struct ServerReply {
  std::string data;
  std::string meta{};
};

// GET `path`. Errors in the query are shown in `query`. --timeout, else half a minute, ends it.
OrExit<ServerReply> get_from_server(const Session& session, const std::string& path,
                                    std::string_view query = "");

// `method` with a JSON `body` ("": none), as get_from_server.
OrExit<ServerReply> ask_server(const Session& session, std::string_view method,
                               const std::string& path, std::string_view body = "",
                               std::string_view query = "");

// " for the team NAME" if the JSON object has a `team`, else empty.
std::string team_suffix(std::string_view object);
// `path`, with the parameter for --team if that was given.
std::string for_team(const Session& session, const std::string& path);

// The JSON text of what stands below `name` in the object, or nullopt.
std::optional<std::string> json_member(std::string_view object, std::string_view name);
// The text of the string below `name`; "" when there is none.
std::string json_string_member(std::string_view object, std::string_view name);
// The JSON text of each element; empty when `json` is no array.
std::vector<std::string> json_elements(std::string_view json);
// The same for the array below `name`.
std::vector<std::string> json_items(std::string_view object, std::string_view name);

// JSON as indented `name: value` lines, for people.
std::string json_outline(std::string_view json);

// Whether rows are shown to a person: on a terminal without --format, or with --format table.
bool shows_table(const Session& session);

// print_data(), which gives the exit code.
int print_text(const Session& session, std::string_view text);
// An object on standard output: lines for people on a terminal, one JSON line otherwise; other
// formats as one row with dotted names. Gives the exit code.
int print_object(const Session& session, const std::string& json);
// Objects as rows, in the format that was asked for. Gives the exit code.
int print_rows(const Session& session, const std::vector<std::string>& rows,
               const MakeWriter& make = output::make_writer);
// The same, with a hint if there are none.
int print_list(const Session& session, const std::vector<std::string>& rows,
               std::string_view if_none);
// The same, but JSON formats keep nested objects and arrays, which print_rows() turns into strings.
int print_nested_rows(const Session& session, const std::vector<std::string>& rows);

}  // namespace lynxdb::cli
