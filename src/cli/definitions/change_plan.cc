#include "cli/definitions/change_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <span>
#include <sstream>
#include <vector>

#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "platform/base/json.h"

namespace lynxdb::cli {
namespace {

std::vector<std::string> definition_lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) {
    if (line.ends_with('\r')) line.pop_back();
    lines.push_back(line);
  }
  return lines;
}

// One hunk, from the first line that differs to the last.
std::string definition_diff(std::span<const std::string> before,
                            std::span<const std::string> after) {
  while (!before.empty() && !after.empty() && before.front() == after.front()) {
    before = before.subspan(1);
    after = after.subspan(1);
  }
  while (!before.empty() && !after.empty() && before.back() == after.back()) {
    before = before.first(before.size() - 1);
    after = after.first(after.size() - 1);
  }
  std::string text;
  for (const std::string& line : before) text += "  - " + line + "\n";
  for (const std::string& line : after) text += "  + " + line + "\n";
  return text;
}

std::string describe_apply_plan(const std::string& plan) {
  std::string text;
  if (const std::string team = json_string_member(plan, "team"); !team.empty())
    text = "team " + team + "\n";
  std::map<std::string, int> counts;
  for (const std::string& change : json_items(plan, "changes")) {
    const auto member = std::bind_front(json_string_member, std::string_view(change));
    ++counts[member("action")];
    if (member("action") == "unchanged") continue;
    text += fmt::format("{} {} '{}'\n", member("action"), member("kind"), member("name"));
    const std::string before = member("before");
    const std::string after = member("after");
    const std::string diff = definition_diff(definition_lines(before), definition_lines(after));
    if (!member("reason").empty())
      text += diff + "  " + member("reason") + "\n";
    else if (before == after)
      text += "  the text is the same, but `lynxdb apply` will manage it\n";
    else
      text += diff.empty() ? "  only line endings differ\n" : diff;
  }
  for (const std::string label : {"warning", "note"})
    for (const std::string& quoted : json_items(plan, label + "s"))
      text += label + ": " + base::Json(quoted).text() + "\n";
  text += fmt::format("{} to create, {} to update, {} to delete, {} unchanged\n", counts["create"],
                      counts["update"], counts["delete"], counts["unchanged"]);
  return visible_text(text, "\n\t");
}

bool confirms_apply(const Session& session, const std::string& plan) {
  if (session.arguments.yes || json_member(plan, "destructive") != "true") return true;
  if (session.arguments.format) session.console.print(describe_apply_plan(plan));
  if (session.console.ask("Apply these changes?")) return true;
  session.console.error("nothing was applied: these changes delete definitions or events",
                        "add --yes to confirm them");
  return false;
}

}  // namespace

int preview_and_commit(const Session& session, std::string_view method, const std::string& path,
                       const std::string& body) {
  const Arguments& arguments = session.arguments;
  std::string target = for_team(session, path);
  target += target.find('?') == std::string::npos ? '?' : '&';
  ServerReply outcome = TRY(ask_server(session, method, target + "dry_run=true", body));
  const std::string plan = outcome.data;
  if (!arguments.format && !print_data(session.console, describe_apply_plan(plan)))
    return kExitFailure;
  if (!arguments.dry_run) {
    if (!confirms_apply(session, plan)) return kExitFailure;
    outcome =
        TRY(ask_server(session, method, target + "plan=" + json_string_member(plan, "plan"), body));
    const std::vector<std::string> shown = json_items(plan, "warnings");
    for (const std::string& quoted : json_items(outcome.data, "warnings"))
      if (std::ranges::count(shown, quoted) == 0)
        session.console.print("warning: " + base::Json(quoted).text());
  }
  session.console.note(arguments.dry_run ? "dry run: nothing was changed" : "applied");
  return arguments.format ? print_object(session, outcome.data) : kExitOk;
}

}  // namespace lynxdb::cli
