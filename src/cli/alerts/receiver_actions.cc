// lynxdb alerts receivers and test-receiver.
#include "cli/alerts/alert_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

std::string receiver_table_row(const std::string& receiver) {
  event::JsonObject out;
  if (const auto team = json_member(receiver, "team")) out.name("team").raw(*team);
  for (const char* name : {"name", "type", "state", "queued", "delivered", "failed"})
    out.name(name).raw(json_member(receiver, name).value_or("null"));
  out.member("last success", alert_time_text(receiver, "last_success"));
  return out.finish();
}

}  // namespace

int list_receivers(const Session& session, AlertOperands /*operands*/) {
  const ServerReply answer = TRY(get_from_server(session, "/api/v1/receivers"));
  const std::vector<std::string> receivers = json_items(answer.data, "receivers");
  if (receivers.empty())
    session.console.hint("there are no receivers; define one with `lynxdb apply`");
  const int code = print_alert_items(session, receivers, receiver_table_row);
  warn_of_alert_problems(session, answer.data);
  return code;
}

int test_receiver(const Session& session, AlertOperands operands) {
  const std::string& name = operands[0];
  const ServerReply answer = TRY(
      ask_server(session, "POST",
                 for_team(session, "/api/v1/receivers/" + base::percent_encode(name) + "/test")));
  if (session.arguments.format)
    if (const int code = print_object(session, answer.data); code != kExitOk) return code;
  const std::string error = visible_text(json_string_member(answer.data, "error"));
  if (error.empty()) {
    session.console.note(name + " accepted the test message");
    return kExitOk;
  }
  const bool is_partial = json_member(answer.data, "delivered") == "true";
  return command_error(
      session,
      (is_partial ? "the test message reached only part of " : "cannot deliver to ") + name + ": " +
          error,
      "check its definition, or alerts.receivers." + name + " in the server's configuration");
}

}  // namespace lynxdb::cli
