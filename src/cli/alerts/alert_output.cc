
#include <ranges>

#include "cli/alerts/alert_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "platform/base/json.h"

namespace lynxdb::cli {

int print_alert_items(const Session& session, const std::vector<std::string>& items,
                      const std::function<std::string(const std::string&)>& table_row) {
  if (!shows_table(session)) return print_nested_rows(session, items);
  return print_rows(session,
                    std::views::transform(items, table_row) | std::ranges::to<std::vector>());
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

void warn_of_alert_problems(const Session& session, std::string_view object) {
  for (const std::string& problem : alert_strings(object, "problems"))
    session.console.print("warning: " + visible_text(problem));
}

}  // namespace lynxdb::cli
