// lynxdb alerts silence, silences and unsilence.
#include <fmt/format.h>

#include <map>

#include "cli/alerts/alert_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

Result<std::map<std::string, std::string>> silence_labels(AlertOperands words) {
  std::map<std::string, std::string> labels;
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos || equals == 0 || word[equals - 1] == '!')
      return Error{ErrorCode::kInvalidArgument, "expected LABEL=VALUE, not '" + word + "'",
                   "for example: lynxdb alerts silence ManyErrors host=web-1 --for 2h"};
    if (!labels.emplace(word.substr(0, equals), word.substr(equals + 1)).second)
      return Error{ErrorCode::kInvalidArgument,
                   "the label '" + word.substr(0, equals) + "' is given twice",
                   "create one silence for each value"};
  }
  return labels;
}

Result<std::string> silence_request(const Arguments& arguments, AlertOperands operands) {
  std::string body;
  event::JsonWriter out(body);
  const auto& own = arguments.own<AlertsFlags>();
  out.begin_object().member("rule", operands[0]).member("for", own.silence_for.value_or("1h"));
  if (arguments.from) out.member("from", *arguments.from).member("tz", arguments.zone.value_or(""));
  if (own.group) out.member("group", *own.group);
  if (own.description) out.member("comment", *own.description);
  out.name("labels").begin_object();
  for (const auto& [name, value] : TRY(silence_labels(operands.subspan(1))))
    out.member(name, value);
  out.end_object().end_object();
  return body;
}

std::string silence_table_row(const std::string& silence) {
  std::string row;
  event::JsonWriter out(row);
  const std::string group = json_string_member(silence, "group");
  out.begin_object().member("id", json_string_member(silence, "id"));
  out.member("rule", group + (group.empty() ? "" : "/") + json_string_member(silence, "rule"));
  out.member("labels", alert_labels_text(silence));
  out.member("from", alert_time_text(silence, "starts_at"));
  out.member("until", alert_time_text(silence, "ends_at"));
  out.name("muting").raw(json_member(silence, "matches").value_or("0"));
  out.member("by", json_string_member(silence, "created_by"));
  out.member("comment", json_string_member(silence, "comment")).end_object();
  return row;
}

std::string silence_subject(const std::string& silence) {
  const std::string labels = alert_labels_text(silence);
  return visible_alert_text(json_string_member(silence, "rule") +
                            (labels.empty() ? "" : " " + labels));
}

}  // namespace

int list_silences(const Session& session, AlertOperands /*operands*/) {
  const CallOutcome answer = get_from_server(session, "/api/v1/silences");
  if (!answer.data) return answer.exit_code;
  const std::vector<std::string> silences = alert_items(*answer.data, "silences");
  if (silences.empty()) session.console.hint("nothing is silenced");
  return print_alert_items(session, silences, silence_table_row);
}

// Prints only the id, for `ID=$(lynxdb alerts silence ...)`; the whole silence with --format.
int add_silence(const Session& session, AlertOperands operands) {
  const Result<std::string> body = silence_request(session.arguments, operands);
  if (!body) {
    session.console.error(body.error());
    return kExitUsage;
  }
  const bool is_dry_run = session.arguments.dry_run;
  const CallOutcome answer = ask_server(
      session, "POST",
      for_team(session, is_dry_run ? "/api/v1/silences?dry_run=true" : "/api/v1/silences"), *body);
  if (!answer.data) return answer.exit_code;
  const std::string& silence = *answer.data;
  const std::string matches = json_member(silence, "matches").value_or("0");
  const std::string from =
      session.arguments.from ? " from " + alert_time_text(silence, "starts_at") : "";
  session.console.note(
      fmt::format("{} {}{} until {}; it matches {} current alert{}",
                  is_dry_run ? "would silence" : "silenced", silence_subject(silence), from,
                  alert_time_text(silence, "ends_at"), matches, matches == "1" ? "" : "s"));
  if (session.arguments.format) return print_alert_items(session, {silence}, silence_table_row);
  if (is_dry_run) return kExitOk;
  return print_data(session.console, json_string_member(silence, "id") + "\n") ? kExitOk
                                                                               : kExitFailure;
}

int remove_silence(const Session& session, AlertOperands operands) {
  const CallOutcome answer =
      ask_server(session, "DELETE", "/api/v1/silences/" + base::percent_encode(operands[0]));
  if (!answer.data) return answer.exit_code;
  session.console.note("ended the silence of " + silence_subject(*answer.data));
  return session.arguments.format ? print_alert_items(session, {*answer.data}, silence_table_row)
                                  : kExitOk;
}

}  // namespace lynxdb::cli
