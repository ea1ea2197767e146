
#include "cli/alerts/alert_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "platform/base/json.h"
#include "query/output/terminal_text.h"

namespace lynxdb::cli {

bool shows_alert_table(const Session& session) {
  const std::string format = session.arguments.format.value_or("auto");
  return format == "table" || (format == "auto" && session.streams.output_is_terminal);
}

int print_alert_items(const Session& session, const std::vector<std::string>& items,
                      const std::function<std::string(const std::string&)>& table_row) {
  if (shows_alert_table(session)) {
    std::vector<std::string> rows;
    rows.reserve(items.size());
    for (const std::string& item : items) rows.push_back(table_row(item));
    return print_rows(session, rows);
  }
  const std::string format = session.arguments.format.value_or("auto");
  if (format != "auto" && format != "json" && format != "ndjson") return print_rows(session, items);
  // print_rows() would turn nested labels and alerts into strings.
  std::string lines;
  for (const std::string& item : items) lines += item + "\n";
  return print_data(session.console, lines) ? kExitOk : kExitFailure;
}

std::vector<std::string> alert_items(std::string_view object, std::string_view name) {
  return json_elements(json_member(object, name).value_or("[]"));
}

std::vector<std::string> alert_strings(std::string_view object, std::string_view name) {
  return base::Json(object)[name].texts();
}

std::string alert_labels_text(std::string_view object, std::string_view omitted) {
  std::string text;
  for (const base::Json& label : base::Json(object)["labels"].members())
    if (label.name() != omitted && label.is_string())
      text.append(text.empty() ? "" : " ").append(label.name()).append("=").append(label.text());
  return text;
}

std::string alert_time_text(std::string_view object, std::string_view name) {
  const std::string time = json_string_member(object, name);
  const std::size_t dot = time.find('.');
  return dot == std::string::npos ? time : time.substr(0, dot) + "Z";
}

std::string visible_alert_text(std::string_view text) {
  std::string visible;
  output::append_visible_text(text, "", visible);
  return visible;
}

void warn_of_alert_problems(const Session& session, std::string_view object) {
  for (const std::string& problem : alert_strings(object, "problems"))
    session.console.print("warning: " + visible_alert_text(problem));
}

}  // namespace lynxdb::cli
