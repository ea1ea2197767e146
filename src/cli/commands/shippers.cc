// lynxdb shippers: who sent events recently, and what was refused.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "data/event/time/timestamp.h"
#include "platform/base/clock.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kExplainedShippersMax = 20;

struct ShippersFlags {
  bool refused = false;
};

std::string last_seen_text(std::string_view object) {
  const auto ns = event::parse_timestamp(json_string_member(object, "last_seen"), {});
  if (!ns) return "never";
  const std::int64_t seconds =
      std::max<std::int64_t>(0, base::real_clock().wall_ns() - *ns) / 1'000'000'000;
  if (seconds < 120) return fmt::format("{}s ago", seconds);
  return seconds < 7200 ? fmt::format("{}m ago", seconds / 60)
                        : fmt::format("{}h ago", seconds / 3600);
}

// "3 events"; "" for none.
std::string counted_member(std::string_view object, std::string_view name, std::string_view noun) {
  const std::string digits = json_member(object, name).value_or("0");
  const std::uint64_t count = std::strtoull(digits.c_str(), nullptr, 10);
  return count == 0 ? "" : output::counted(count, noun);
}

std::string shipper_table_row(std::string_view shipper) {
  const std::string agent = json_string_member(shipper, "agent");
  const std::string events = counted_member(shipper, "refused_events", "event");
  event::JsonObject out;
  for (const char* name : {"protocol", "client"})
    out.member(name, json_string_member(shipper, name));
  out.member("agent", agent.substr(0, agent.find(" (")));
  out.member("key", json_string_member(shipper, "key"));
  out.name("events").raw(json_member(shipper, "events").value_or("0"));
  out.name("events/s").raw(json_member(shipper, "events_per_second").value_or("0"));
  out.member("refused",
             events.empty() ? counted_member(shipper, "refused_requests", "request") : events);
  out.member("last seen", last_seen_text(shipper));
  return out.finish();
}

std::string explain_refusals(std::string_view shipper) {
  std::string lines;
  for (const std::string& refusal : json_items(shipper, "refusals")) {
    const std::string events = counted_member(refusal, "events", "event");
    lines += fmt::format(
        "  {} ({}, last {}): {}\n    fix: {}\n", json_string_member(refusal, "cause"),
        events.empty() ? counted_member(refusal, "count", "time") : events, last_seen_text(refusal),
        json_string_member(refusal, "message"), json_string_member(refusal, "remedy"));
  }
  if (const std::string warning = json_string_member(shipper, "warning"); !warning.empty())
    lines += "  warning: " + warning + "\n";
  if (lines.empty()) return lines;
  std::string title = "\n" + json_string_member(shipper, "protocol");
  for (const auto& [label, name] :
       {std::pair(" from ", "client"), {", ", "agent"}, {", key ", "key"}})
    if (const std::string value = json_string_member(shipper, name); !value.empty())
      title += label + value;
  return title + "\n" + lines;
}

// The server lists the most recently refused shippers first.
int print_shipper_table(const Session& session, const std::vector<std::string>& shippers) {
  std::vector<std::string> rows;
  std::string explanations;
  std::size_t refused = 0;
  for (const std::string& shipper : shippers) {
    rows.push_back(shipper_table_row(shipper));
    const std::string explanation = explain_refusals(shipper);
    if (!explanation.empty() && ++refused <= kExplainedShippersMax) explanations += explanation;
  }
  if (refused > kExplainedShippersMax)
    explanations += fmt::format("\n{} more with refusals; --format json shows them all\n",
                                refused - kExplainedShippersMax);
  if (const int code = print_rows(session, rows); code != kExitOk) return code;
  return print_text(session, explanations);
}

void report_list_gaps(const Session& session, const std::string& meta, bool is_empty) {
  if (const auto nodes = json_member(meta, "silent_nodes").value_or("[]"); nodes != "[]")
    session.console.print("warning: the list is incomplete; no report from the nodes " + nodes);
  if (const std::string evicted = counted_member(meta, "evicted", "shipper"); !evicted.empty())
    session.console.hint("the list reached its size limit and dropped " + evicted);
  if (json_string_member(meta, "scope") == "own")
    session.console.hint(
        "this key sees only its own traffic; use an admin key to see all shippers");
  else if (is_empty && session.arguments.own<ShippersFlags>().refused)
    session.console.hint("nothing was refused recently");
  else if (is_empty)
    session.console.hint(
        "no shipper has reached the server recently; check the shipper's address, port and log");
}

int run_shippers(const Session& session) {
  const Arguments& arguments = session.arguments;
  const ServerReply list = TRY(get_from_server(session, arguments.own<ShippersFlags>().refused
                                                            ? "/api/v1/shippers?refused=true"
                                                            : "/api/v1/shippers"));
  const auto shippers = json_items(list.data, "shippers");
  report_list_gaps(session, list.meta, shippers.empty());
  return shows_table(session) ? print_shipper_table(session, shippers)
                              : print_nested_rows(session, shippers);
}

void declare_shippers_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--refused", arguments.declare<ShippersFlags>().refused,
               "list only shippers with refusals");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

}  // namespace

const Command kShippersCommand = {
    .name = "shippers",
    .summary = "show who is sending logs, and what was refused and why",
    .declare_flags = declare_shippers_flags,
    .run = run_shippers};

}  // namespace lynxdb::cli
