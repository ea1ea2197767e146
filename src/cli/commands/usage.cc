// lynxdb usage: who sends how much, and how close that is to the quotas.
#include <fmt/format.h>

#include <cstdlib>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_call.h"
#include "cli/status/readable.h"
#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

struct UsageFlags {
  std::optional<std::string> usage_by;
  std::optional<std::string> usage_key;
  std::optional<std::string> shown_rows;
  bool quotas = false;
};

// Sizes with their units, and without the columns that are zero everywhere.
std::vector<std::string> usage_rows_for_people(const std::vector<std::string>& objects,
                                               const std::string& total) {
  std::vector<std::string> rows;
  for (const std::string& object : objects) {
    const auto members = event::read_json_object(object, event::RepeatedMember::kLastWins);
    if (!members) continue;
    event::JsonWriter out(rows.emplace_back());
    out.begin_object();
    for (const event::JsonMember& member : *members) {
      const bool is_loss = member.name == "dropped_events" || member.name == "refused_requests";
      if (is_loss && json_member(total, member.name) == "0") continue;
      const bool is_rate = member.name == "ingest_rate";
      if (is_rate || member.name.ends_with("bytes"))
        out.member(member.name, status::readable_bytes(std::strtod(member.json.c_str(), nullptr)) +
                                    (is_rate ? "/s" : ""));
      else
        out.name(member.name).raw(member.json);
    }
    out.end_object();
  }
  return rows;
}

Result<std::string> usage_path(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<UsageFlags>();
  if (arguments.since && arguments.from)
    return Error{ErrorCode::kInvalidArgument, "--since and --from cannot be combined"};
  std::string path = "/api/v1/usage";
  const auto add = [&path](std::string_view name, const std::optional<std::string>& value) {
    if (value)
      path += fmt::format("{}{}={}", path.ends_with("/usage") ? '?' : '&', name,
                          base::percent_encode(*value));
  };
  add("by", own.usage_by);
  add("from", arguments.since ? "-" + *arguments.since : arguments.from);
  add("to", arguments.to);
  add("index", arguments.index);
  add("source", arguments.source);
  add("key", own.usage_key);
  add("limit", own.shown_rows.value_or("20"));
  return path;
}

std::string_view empty_usage_hint(const Arguments& arguments) {
  const auto& own = arguments.own<UsageFlags>();
  if (own.quotas) return "no quotas are set; see lynxdb indexes set --help";
  if (own.usage_by == "pattern")
    return "no events have a time in this range; patterns use the events' own time, while the "
           "other reports use arrival time, so backfilled events need a longer --since";
  return arguments.since || arguments.from ? "nothing arrived in this time range; try a longer one"
                                           : "nothing arrived in this time range; try --since 7d";
}

int run_usage(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<UsageFlags>();
  if (own.quotas && own.usage_by)
    return wrong_arguments(session, kUsageCommand, "--quotas and --by cannot be combined");
  const std::string path = TRY(or_usage_error(session, usage_path(session)));
  const ServerReply answer = TRY(get_from_server(session, path));
  const std::vector<std::string> rows = json_items(answer.data, own.quotas ? "quotas" : "usage");
  const std::string sums = json_member(answer.data, "total").value_or("{}");
  const int code =
      print_rows(session, shows_table(session) ? usage_rows_for_people(rows, sums) : rows);
  if (const auto nodes = json_member(answer.meta, "silent_nodes").value_or("[]"); nodes != "[]")
    session.console.print("warning: the usage is incomplete; no report from the nodes " + nodes);
  if (rows.empty()) session.console.hint(empty_usage_hint(arguments));
  if (own.quotas) return code;
  if (const std::string total = json_member(answer.meta, "total").value_or("0");
      std::strtoull(total.c_str(), nullptr, 10) > rows.size())
    session.console.hint(
        fmt::format("these are the largest {} of {}; --limit shows more", rows.size(), total));
  for (const base::Json& quota : base::Json(answer.data)["quotas"].items())
    if (quota["state"].text() != "ok")
      session.console.note("warning: " + status::quota_warning(quota) +
                           "; see lynxdb usage --quotas");
  return code;
}

void declare_usage_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<UsageFlags>();
  flags.value("--by", "FIELDS", own.usage_by,
              "index (default), source or key, separated by commas; or pattern");
  flags.value("--since,-s", "DURATION", arguments.since, "how far back to look (default 24h)");
  flags.value("--from", "TIME", arguments.from, "start of the time range");
  flags.value("--to", "TIME", arguments.to, "end of the time range");
  flags.value("--index", "NAME", arguments.index, "only this index");
  flags.value("--source", "NAME", arguments.source, "only this source");
  flags.value("--key", "NAME", own.usage_key, "only this API key");
  flags.value("--limit", "N", own.shown_rows, "rows to show (default 20)");
  flags.toggle("--quotas", own.quotas, "show the quotas and today's use of them");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

}  // namespace

const Command kUsageCommand = {
    .name = "usage",
    .summary = "show stored bytes by index, source, key or pattern, and quotas",
    .declare_flags = declare_usage_flags,
    .run = run_usage};

}  // namespace lynxdb::cli
