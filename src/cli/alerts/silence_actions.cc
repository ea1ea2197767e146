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
  event::JsonObject out;
  const auto& own = arguments.own<AlertsFlags>();
  out.member("rule", operands[0]).member("for", own.silence_for.value_or("1h"));
  if (arguments.from) out.member("from", *arguments.from).member("tz", arguments.zone.value_or(""));
  if (own.group) out.member("group", *own.group);
  if (own.description) out.member("comment", *own.description);
  out.name("labels").begin_object();
  for (const auto& [name, value] : TRY(silence_labels(operands.subspan(1))))
    out.member(name, value);
  out.end_object();
  return out.finish();
}

std::string silence_table_row(const std::string& silence) {
  event::JsonObject out;
  const std::string group = json_string_member(silence, "group");
  out.member("id", json_string_member(silence, "id"));
  out.member("rule", group + (group.empty() ? "" : "/") + json_string_member(silence, "rule"));
  out.member("labels", alert_labels_text(silence));
  out.member("from", alert_time_text(silence, "starts_at"));
  out.member("until", alert_time_text(silence, "ends_at"));
  out.name("muting").raw(json_member(silence, "matches").value_or("0"));
  out.member("by", json_string_member(silence, "created_by"));
  out.member("comment", json_string_member(silence, "comment"));
  return out.finish();
}

std::string silence_subject(const std::string& silence) {
  const std::string labels = alert_labels_text(silence);
  return visible_text(json_string_member(silence, "rule") + (labels.empty() ? "" : " " + labels));
}

}  // namespace

int list_silences(const Session& session, AlertOperands /*operands*/) {
  const ServerReply answer = TRY(get_from_server(session, "/api/v1/silences"));
  const std::vector<std::string> silences = json_items(answer.data, "silences");
  if (silences.empty()) session.console.hint("nothing is silenced");
  return print_alert_items(session, silences, silence_table_row);
}

// Prints only the id, for `ID=$(lynxdb alerts silence ...)`; the whole silence with --format.
int add_silence(const Session& session, AlertOperands operands) {
  const std::string body =
      TRY(or_usage_error(session, silence_request(session.arguments, operands)));
  const bool is_dry_run = session.arguments.dry_run;
  const ServerReply answer = TRY(ask_server(
      session, "POST",
      for_team(session, is_dry_run ? "/api/v1/silences?dry_run=true" : "/api/v1/silences"), body));
  const std::string& silence = answer.data;
  const std::string matches = json_member(silence, "matches").value_or("0");
  const std::string from =
      session.arguments.from ? " from " + alert_time_text(silence, "starts_at") : "";
  session.console.note(
      fmt::format("{} {}{} until {}; it matches {} current alert{}",
                  is_dry_run ? "would silence" : "silenced", silence_subject(silence), from,
                  alert_time_text(silence, "ends_at"), matches, matches == "1" ? "" : "s"));
  if (session.arguments.format) return print_alert_items(session, {silence}, silence_table_row);
  if (is_dry_run) return kExitOk;
  return print_text(session, json_string_member(silence, "id") + "\n");
}

int remove_silence(const Session& session, AlertOperands operands) {
  const ServerReply answer =
      TRY(ask_server(session, "DELETE", "/api/v1/silences/" + base::percent_encode(operands[0])));
  session.console.note("ended the silence of " + silence_subject(answer.data));
  return session.arguments.format ? print_alert_items(session, {answer.data}, silence_table_row)
                                  : kExitOk;
}

}  // namespace lynxdb::cli
