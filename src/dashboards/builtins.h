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

struct Builtin {
  // Log formats and shippers name the same fields differently. A variant fills in the
  // {placeholders} of the YAML; {events} is the search for events that have the fields.
  using Variant = std::vector<std::pair<std::string_view, std::string_view>>;

  std::string_view name;
  std::vector<Variant> variants;
  std::string_view yaml;

  // Whether a query gives a row.
  using HasRows = std::function<bool(const std::string& query)>;
  // The YAML of the first variant that has events.
  std::optional<std::string> fitting_text(const HasRows& has_rows) const;
  std::string default_text() const;
};

std::span<const Builtin> builtins();
const Builtin* find_builtin(std::string_view name);

}  // namespace lynxdb::dashboards
