// lynxdb definitions: lists, exports, deletes, shares and restores stored definitions, and checks
// files offline.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>

#include "cli/command.h"
#include "cli/definitions/change_plan.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/user_files.h"
#include "data/event/json_writer.h"
#include "platform/base/hash.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

struct DefinitionsFlags {
  bool force = false;
};

void declare_definitions_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--force", arguments.declare<DefinitionsFlags>().force,
               "export: overwrite files that differ");
  flags.value("--dialect", "NAME", arguments.dialect,
              "check: language of alert rules that name none");
  declare_team_flag(flags, arguments);
  flags.toggle("--dry-run", arguments.dry_run,
               "delete, undo, share, unshare, adopt: change nothing");
  flags.toggle("--yes", arguments.yes, "delete, undo: do not ask before deleting anything");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

std::string count_definitions(std::size_t count) {
  return fmt::format("{} definition{}", count, count == 1 ? "" : "s");
}

int list_definitions(const Session& session, std::span<const std::string> kinds) {
  const std::string kind = kinds.empty() ? "" : "/" + base::percent_encode(kinds.front());
  const ServerReply outcome =
      TRY(get_from_server(session, for_team(session, "/api/v1/definitions" + kind + "?all=true")));
  std::vector<std::string> rows;
  for (const std::string& definition : json_items(outcome.data, "definitions")) {
    event::JsonWriter out(rows.emplace_back());
    out.begin_object();
    for (const char* name : {"kind", "name", "revision", "from_apply", "audience", "team", "author",
                             "shared", "paused"})
      if (const auto value = json_member(definition, name)) out.name(name).raw(*value);
    out.end_object();
  }
  return print_rows(session, rows);
}

// One visible path component, whatever the name holds.
std::string definition_file_name(const std::string& name) {
  constexpr std::size_t kBytesMax = 200;
  std::string encoded = base::percent_encode(name);
  if (encoded.starts_with('.')) encoded.replace(0, 1, "%2E");
  if (encoded.size() <= kBytesMax) return encoded;
  return fmt::format("{}-{:08x}", encoded.substr(0, kBytesMax), base::crc32c(name));
}

Result<> write_definitions(const std::vector<std::string>& definitions,
                           const std::filesystem::path& directory, bool overwrites) {
  std::vector<catalog::SourceFile> files;
  std::set<std::string> paths;
  for (const std::string& definition : definitions) {
    const auto member = std::bind_front(json_string_member, std::string_view(definition));
    const std::string path = directory / definition_file_name(member("kind")) /
                             (definition_file_name(member("name")) + ".yaml");
    if (!paths.insert(path).second)
      return Error{ErrorCode::kConflict,
                   fmt::format("several teams have the {} '{}'", member("kind"), member("name")),
                   "nothing was written; export one at a time with --team"};
    const Result<std::string> present = read_definition_file(path);
    if (present && *present == member("text")) continue;
    if (std::error_code ignored; !overwrites && std::filesystem::exists(path, ignored))
      return Error{ErrorCode::kConflict, path + " differs from the stored definition",
                   "nothing was written; add --force to overwrite it"};
    files.push_back({path, member("text")});
  }
  for (const catalog::SourceFile& file : files) TRY(write_private_file(file.path, file.text));
  return {};
}

std::set<std::string> owning_teams(const std::vector<std::string>& definitions) {
  std::set<std::string> teams;
  // A role names a team without belonging to it.
  for (const std::string& definition : definitions)
    if (json_string_member(definition, "kind") != "role")
      teams.insert(json_string_member(definition, "team"));
  teams.erase("");
  return teams;
}

// Restricted callers whose roles name no team own their definitions too.
std::set<std::string> unnamed_teams(const std::vector<std::string>& definitions) {
  std::set<std::string> audiences;
  for (const std::string& definition : definitions)
    if (json_string_member(definition, "team").empty())
      audiences.insert(json_string_member(definition, "audience"));
  audiences.erase("");
  return audiences;
}

// An export holds only the caller's own definitions, so that applying it changes no owner.
void warn_of_other_teams(const Session& session, const std::vector<std::string>& exported) {
  const OrExit<ServerReply> visible =
      get_from_server(session, for_team(session, "/api/v1/definitions?all=true"));
  if (!visible) return;
  const std::vector<std::string> all = json_items(visible->data, "definitions");
  if (!std::ranges::includes(unnamed_teams(exported), unnamed_teams(all)))
    session.console.print(
        "warning: the definitions of restricted keys without a named team are not included; export "
        "them with such a key");
  std::set<std::string> teams = owning_teams(all);
  for (const std::string& team : owning_teams(exported)) teams.erase(team);
  if (teams.empty()) return;
  session.console.print(
      fmt::format("warning: the definitions of other teams ({}) are not included; an "
                  "administrator can export them with --team NAME",
                  fmt::join(teams, ", ")));
}

int export_definitions(const Session& session, const std::string& directory) {
  const ServerReply outcome =
      TRY(get_from_server(session, for_team(session, "/api/v1/definitions")));
  const std::vector<std::string> definitions = json_items(outcome.data, "definitions");
  TRY(or_command_error(
      session,
      write_definitions(definitions, directory, session.arguments.own<DefinitionsFlags>().force)));
  session.console.note("exported " + count_definitions(definitions.size()) + " to " + directory);
  warn_of_other_teams(session, definitions);
  return kExitOk;
}

int check_definitions(const Session& session, std::span<const std::string> paths) {
  const std::optional<DefinitionFiles> loaded =
      load_definitions(session.console, paths, session.arguments.dialect.value_or(""));
  if (!loaded) return kExitUsage;
  for (const catalog::Definition& definition : loaded->definitions)
    for (const std::string& warning : definition.warnings)
      session.console.note("warning: " + warning);
  if (loaded->invalid_stanzas > 0)
    return usage_error(session, "some stanzas are invalid",
                       "correct them; `lynxdb apply` skips them and stores the other " +
                           count_definitions(loaded->definitions.size()));
  session.console.note("no errors in " + count_definitions(loaded->definitions.size()));
  return kExitOk;
}

// `operands`: the kind and the name.
std::string definition_path(std::span<const std::string> operands, std::string_view action = "") {
  return fmt::format("/api/v1/definitions/{}/{}{}{}", base::percent_encode(operands[0]),
                     base::percent_encode(operands[1]), action.empty() ? "" : "/", action);
}

int list_definition_versions(const Session& session, std::span<const std::string> operands) {
  const ServerReply outcome =
      TRY(get_from_server(session, for_team(session, definition_path(operands, "versions"))));
  const auto rows = json_items(outcome.data, "versions");
  return print_list(session, rows, "no earlier version is kept");
}

int forget_definition_versions(const Session& session, std::span<const std::string> operands) {
  const ServerReply outcome =
      TRY(ask_server(session, "DELETE", for_team(session, definition_path(operands, "versions"))));
  session.console.note("earlier versions forgotten: " +
                       json_member(outcome.data, "forgotten").value_or("0"));
  return kExitOk;
}

int change_definition(const Session& session, const std::string& action,
                      std::span<const std::string> operands) {
  if (action == "delete") return preview_and_commit(session, "DELETE", definition_path(operands));
  if (action == "unshare")
    return preview_and_commit(session, "DELETE", definition_path(operands, "share"));
  std::string path = definition_path(operands, action);
  if (operands.size() == 3) path += "?revision=" + base::percent_encode(operands[2]);
  return preview_and_commit(session, "POST", path);
}

int run_definitions_command(const Session& session) {
  const std::span<const std::string> words = session.arguments.positionals;
  const std::string action = words.empty() ? "list" : words.front();
  const auto operands = words.subspan(words.empty() ? 0 : 1);
  if (session.arguments.own<DefinitionsFlags>().force && action != "export")
    return wrong_arguments(session, kDefinitionsCommand, "--force applies only to export");
  if (session.arguments.dialect && action != "check")
    return wrong_arguments(session, kDefinitionsCommand, "--dialect applies only to check");
  const bool is_change = action == "delete" || action == "undo" || action == "share" ||
                         action == "unshare" || action == "adopt";
  if (session.arguments.dry_run && !is_change)
    return wrong_arguments(session, kDefinitionsCommand, "--dry-run does not apply to " + action);
  if (is_change && (operands.size() == 2 || (action == "undo" && operands.size() == 3)))
    return change_definition(session, action, operands);
  if (action == "versions" && operands.size() == 2)
    return list_definition_versions(session, operands);
  if (action == "forget" && operands.size() == 2)
    return forget_definition_versions(session, operands);
  if (action == "list" && operands.size() <= 1) return list_definitions(session, operands);
  if (action == "export" && operands.size() == 1) return export_definitions(session, operands[0]);
  if (action == "check" && !operands.empty()) return check_definitions(session, operands);
  const bool is_known = is_change || action == "versions" || action == "forget" ||
                        action == "list" || action == "export" || action == "check";
  return wrong_arguments(
      session, kDefinitionsCommand,
      is_known ? "wrong number of arguments for " + action : "unknown action '" + action + "'");
}

}  // namespace

const Command kDefinitionsCommand = {
    .name = "definitions",
    .arguments =
        "[list [KIND]|export DIR|check PATH...|delete|versions|undo|forget|share|unshare|adopt "
        "KIND "
        "NAME]",
    .summary = "list, export, check, delete, share or restore definitions",
    .declare_flags = declare_definitions_flags,
    .run = run_definitions_command};

}  // namespace lynxdb::cli
