// lynxdb alerts test: what rules would have sent, from a server's past events or from log files.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>

#include "cli/alerts/alert_actions.h"
#include "cli/alerts/offline_events.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_call.h"
#include "data/event/json_object.h"
#include "platform/base/units.h"
#include "platform/base/utf8.h"
#include "query/output/number_text.h"
#include "services/alerts/logql_rule.h"
#include "services/alerts/rule_hints.h"
#include "services/alerts/test_report.h"
#include "services/catalog/kinds/alerts.h"

namespace lynxdb::cli {
namespace {

using TestRows = std::vector<std::string>;

using RuleWarnings = std::set<std::pair<std::string, std::string>>;  // A rule's name, and a text.

RuleWarnings warn_of_rule_mistakes(const Session& session, const DefinitionFiles& loaded) {
  for (const catalog::Definition& definition : loaded.definitions)
    if (const auto group = catalog::read_rules(definition.text))
      for (const alerts::Rule& rule : *group)
        if (rule.is_recording())
          session.console.print(
              fmt::format("warning: rule {}: recording rules are not tested", rule.name));
  RuleWarnings warnings;
  const Result<std::vector<alerts::Rule>> rules = catalog::read_rule_files(loaded.files);
  if (!rules) return warnings;
  for (const alerts::Rule& rule : *rules) {
    for (const std::string& text : alerts::rule_warnings(rule)) {
      session.console.print(fmt::format("warning: rule {}: {}", rule.name, text));
      warnings.emplace(rule.name, text);
    }
  }
  return warnings;
}

Result<std::string> test_offline(const Session& session, const DefinitionFiles& loaded,
                                 const query::QueryOptions& options) {
  std::vector<alerts::Rule> rules =
      TRY(catalog::read_rule_files(loaded.files, TRY(parse_options(session)).definitions));
  for (alerts::Rule& rule : rules) rule.query = TRY(alerts::query_for_files(rule.query));
  const OfflineEvents events = TRY(load_offline_events(session, options));
  if (!events.times && !(options.from_ns && options.to_ns))
    return Error{ErrorCode::kInvalidArgument, "there are no events to take a time range from",
                 "name a log file with events, or give --from and --to"};
  const alerts::TimeRange of_events = events.times.value_or(alerts::TimeRange());
  alerts::TestLimits limits;
  if (options.timeout) limits.time = *options.timeout;
  return test_rules(
      events.runner, rules,
      {options.from_ns.value_or(of_events.first_ns), options.to_ns.value_or(of_events.last_ns)},
      !options.to_ns, limits);
}

OrExit<ServerReply> test_on_server(Session session, const DefinitionFiles& loaded,
                                   const query::QueryOptions& options) {
  const std::chrono::nanoseconds time = options.timeout.value_or(std::chrono::minutes(2));
  std::string rules;
  for (const catalog::Definition& definition : loaded.definitions) {
    std::string_view text = definition.text;
    if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
    if (definition.kind->name == catalog::kAlertsKind.name || is_query_definition(*definition.kind))
      rules += fmt::format("---\n{}\n", text);
  }
  event::JsonObject out;
  out.member("rules", rules.empty() ? "#" : rules);
  out.member("timeout", base::duration_text(time.count()));
  if (options.from_ns) out.member("from", event::ValueView::timestamp(*options.from_ns));
  if (options.to_ns) out.member("to", event::ValueView::timestamp(*options.to_ns));
  session.arguments.timeout = base::duration_text((2 * time + std::chrono::seconds(30)).count());
  return ask_server(session, "POST", "/api/v1/alerts/test", out.finish());
}

// One row for each alert in each message, in time order.
TestRows test_rows(const std::string& report) {
  TestRows rows;
  for (const std::string& rule : json_items(report, "rules")) {
    for (const std::string& message : json_items(rule, "messages")) {
      for (const std::string& alert : json_items(message, "alerts")) {
        event::JsonWriter out(rows.emplace_back());
        out.begin_object().member("time", json_string_member(message, "time"));
        out.member("group", json_string_member(rule, "group"));
        out.member("rule", json_string_member(rule, "name"));
        for (const char* name : {"status", "labels", "value", "summary"})
          out.name(name).raw(json_member(alert, name).value_or("null"));
        out.end_object();
      }
    }
  }
  std::ranges::sort(rows);
  return rows;
}

std::string test_table_row(const std::string& row) {
  event::JsonObject out;
  for (const char* name : {"time", "rule", "status", "summary"})
    out.member(name, json_string_member(row, name));
  return out.finish();
}

// Returns whether the report covers the whole range and lists every message.
bool summarize_test(const Session& session, const std::string& report, const RuleWarnings& shown) {
  bool is_complete = true;
  for (const std::string& rule : json_items(report, "rules")) {
    const std::string name = visible_text(json_string_member(rule, "name"));
    const std::string count = json_member(rule, "message_count").value_or("0");
    const std::string listed = std::to_string(json_items(rule, "messages").size());
    const bool is_truncated = json_member(rule, "truncated") == "true";
    session.console.note(fmt::format("{}: {} message{} from {} to {}", name, count,
                                     count == "1" ? "" : "s", alert_time_text(rule, "from"),
                                     alert_time_text(rule, "to")));
    for (const std::string& hint : alert_strings(rule, "hints"))
      if (!shown.contains({json_string_member(rule, "name"), hint}))
        session.console.hint(name + ": " + visible_text(hint));
    if (is_truncated)
      session.console.hint(name +
                           ": only the newest part of the range was tested; narrow the "
                           "range or raise --timeout");
    if (listed != count) session.console.hint(name + ": only the last " + listed + " are listed");
    if (is_truncated || listed != count) is_complete = false;
  }
  return is_complete;
}

// Members that `expected` leaves out may have any value. Scalars are compared as text.
bool fits_expectation(std::string_view expected, std::string_view actual) {
  const auto wanted = event::read_json_object(expected, event::RepeatedMember::kLastWins);
  return wanted && std::ranges::all_of(*wanted, [&](const event::JsonMember& member) {
           if (member.json.starts_with('{'))
             return fits_expectation(member.json, json_member(actual, member.name).value_or("{}"));
           return event::text(member.value) == json_string_member(actual, member.name);
         });
}

Result<TestRows> read_expectations(const std::string& path) {
  std::string text = TRY(read_definition_file(path));
  if (text.starts_with(base::kByteOrderMark)) text.erase(0, base::kByteOrderMark.size());
  std::istringstream lines(text);
  TestRows expected;
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    line.erase(line.find_last_not_of(" \t\r") + 1);
    if (line.empty() || line.starts_with('#')) continue;
    if (!event::read_json_object(line, event::RepeatedMember::kRefused))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("{}:{}: expected one JSON object per line, in UTF-8", path, number),
                   "start from the output of this command with --format ndjson"};
    expected.push_back(std::move(line));
  }
  return expected;
}

int compare_with_expectations(const Session& session, const TestRows& expected, TestRows rows) {
  std::string differences;
  for (const std::string& line : expected) {
    const auto found = std::ranges::find_if(
        rows, [&](const std::string& row) { return fits_expectation(line, row); });
    if (found == rows.end())
      differences += "missing:    " + visible_text(line) + "\n";
    else
      rows.erase(found);
  }
  for (const std::string& row : rows) differences += "unexpected: " + visible_text(row) + "\n";
  if (differences.empty()) {
    session.console.note("ok: " + output::counted(expected.size(), "alert") + " as expected");
    return kExitOk;
  }
  session.console.print(differences);
  return command_error(session, "the alerts differ from " +
                                    session.arguments.own<AlertsFlags>().expect.value_or(""));
}

}  // namespace

int test_alert_rules(const Session& given, AlertOperands operands) {
  Session session = given;
  session.arguments.files.assign(operands.begin() + 1, operands.end());
  const std::optional<DefinitionFiles> loaded =
      load_definitions(session.console, operands.first(1), session.arguments.dialect.value_or(""));
  if (!loaded) return kExitUsage;
  const RuleWarnings warnings = warn_of_rule_mistakes(session, *loaded);
  const query::QueryOptions options = TRY(or_usage_error(session, query_options(session)));
  const auto& own = session.arguments.own<AlertsFlags>();
  const TestRows expected =
      TRY(or_usage_error(session, own.expect ? read_expectations(*own.expect) : TestRows()));
  const std::string report =
      choose_mode(session) == Mode::kServer
          ? TRY(test_on_server(session, *loaded, options)).data
          : TRY(or_input_error(session, test_offline(session, *loaded, options)));
  const TestRows rows = test_rows(report);
  const int printed =
      own.expect || rows.empty() ? kExitOk : print_alert_items(session, rows, test_table_row);
  const bool is_complete = summarize_test(session, report, warnings);
  if (!own.expect) return printed;
  if (is_complete) return compare_with_expectations(session, expected, rows);
  return command_error(session, "an incomplete result cannot be compared with --expect");
}

}  // namespace lynxdb::cli
