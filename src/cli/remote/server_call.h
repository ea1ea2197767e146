// One short request to a server, for commands that show what it answers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"
#include "cli/terminal/result_output.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// What came of a call: the answer's `data`, or the exit code of a failure that was reported.
struct CallOutcome {
  std::optional<std::string> data;  // JSON text without spaces.
  std::string meta{};
  int exit_code = 0;
};

// GET `path`. Errors in the query are shown in `query`. --timeout, else half a minute, ends it.
CallOutcome get_from_server(const Session& session, const std::string& path,
                            std::string_view query = "");

// `method` with a JSON `body` ("": none), as get_from_server.
CallOutcome ask_server(const Session& session, std::string_view method, const std::string& path,
                       std::string_view body = "", std::string_view query = "");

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

// An object on standard output: lines for people on a terminal, one JSON line otherwise; other
// formats as one row with dotted names. Gives the exit code.
int print_object(const Session& session, const std::string& json);
// Objects as rows, in the format that was asked for. Gives the exit code.
int print_rows(const Session& session, const std::vector<std::string>& rows,
               const MakeWriter& make = output::make_writer);

}  // namespace lynxdb::cli
