#include "ingest/protocols/datadog/levels.h"

#include <algorithm>
#include <span>

#include "ingest/protocols/json_values.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::datadog {
namespace {

bool is_one_of(std::span<const std::string_view> words, std::string_view text) {
  return std::ranges::any_of(
      words, [text](std::string_view word) { return base::equal_ignoring_case(word, text); });
}

bool is_hidden_name(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "severity",  "levelname",     "level_name",   "log.level",     "loglevel",
      "log_level", "lvl",           "level",        "levelno",       "@l",
      "@level",    "severity_text", "severitytext", "error_severity"};
  // Only `level`, in lower case, is read before `severity`.
  return name != "level" && is_one_of(kNames, name);
}

}  // namespace

bool is_level(std::string_view status) {
  constexpr std::string_view kLevels[] = {
      "info",     "error",  "warn",      "warning",     "debug",        "notice", "trace",
      "critical", "alert",  "emergency", "fatal",       "err",          "crit",   "emerg",
      "panic",    "severe", "verbose",   "information", "informational"};
  return is_one_of(kLevels, status);
}

bool severity_hides_level(std::string_view message) {
  if (message.starts_with("<Event")) return message.find("<Level>") != std::string_view::npos;
  if (message.starts_with('{')) {
    bool hides = false;
    input::for_each_member(
        JsonValues(message).next(), [&](std::string_view name, std::string_view value) {
          hides = hides || is_hidden_name(name);
          if (name != "log") return;
          input::for_each_member(value, [&](std::string_view inner, std::string_view) {
            hides = hides || inner == "level";
          });
        });
    return hides;
  }
  for (std::size_t equals = 0; (equals = message.find('=')) != std::string_view::npos;
       message.remove_prefix(equals + 1)) {
    const std::string_view before = message.substr(0, equals);
    if (is_hidden_name(before.substr(before.find_last_of(" \t") + 1))) return true;
  }
  return false;
}

}  // namespace lynxdb::protocols::datadog
