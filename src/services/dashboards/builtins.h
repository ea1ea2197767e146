// The dashboards that need no setup.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lynxdb::dashboards {

// The message templates of the events before it, by the size of their text.
inline constexpr std::string_view kPatternBytesQuery =
    "| eval pattern = template(coalesce(message, msg, log, MESSAGE, Message, body, Body, _raw)) "
    "| stats count AS events, sum(len(_raw)) AS bytes by _index, pattern "
    "| rename _index AS index | sort -bytes, index, pattern";

struct Builtin {
  // Log formats and shippers name the same fields differently. A variant fills in the
  // {placeholders} of the YAML; {events} is the search for events that have the fields.
  using Variant = std::vector<std::pair<std::string_view, std::string_view>>;

  std::string_view name;
  std::vector<Variant> variants;
  std::string_view yaml;
  std::string_view probe = "FROM * | search {events} | head 1 | table _time";

  // Whether a query gives a row.
  using HasRows = std::function<bool(const std::string& query)>;
  // The YAML of the first variant that has events.
  std::optional<std::string> fitting_text(const HasRows& has_rows) const;
  std::string default_text() const;
};

std::span<const Builtin> builtins();
const Builtin* find_builtin(std::string_view name);

}  // namespace lynxdb::dashboards
