// The actions of `lynxdb alerts`. Each gets the words after its name, and gives the exit code.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"

namespace lynxdb::cli {

struct AlertsFlags {
  std::optional<std::string> group;
  std::optional<std::string> history_limit;
  std::optional<std::string> silence_for;
  std::optional<std::string> description;
  std::optional<std::string> expect;
};

using AlertOperands = std::span<const std::string>;

int list_alert_rules(const Session& session, AlertOperands operands);
int show_alert_history(const Session& session, AlertOperands operands);
int list_silences(const Session& session, AlertOperands operands);
int add_silence(const Session& session, AlertOperands operands);
int remove_silence(const Session& session, AlertOperands operands);
int test_alert_rules(const Session& session, AlertOperands operands);
int list_receivers(const Session& session, AlertOperands operands);
int test_receiver(const Session& session, AlertOperands operands);

// JSON objects: as a table of `table_row` for people, else complete.
int print_alert_items(const Session& session, const std::vector<std::string>& items,
                      const std::function<std::string(const std::string&)>& table_row);

// The strings in the array `name`.
std::vector<std::string> alert_strings(std::string_view object, std::string_view name);
// The member `labels` as "host=a service=api", without the label `omitted`.
std::string alert_labels_text(std::string_view object, std::string_view omitted = "");
// The time `name`, to the second; "" if there is none.
std::string alert_time_text(std::string_view object, std::string_view name);
// The member `problems`, on standard error.
void warn_of_alert_problems(const Session& session, std::string_view object);

}  // namespace lynxdb::cli
