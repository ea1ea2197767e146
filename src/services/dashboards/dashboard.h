// A dashboard as plain data. catalog/kinds/dashboard.h reads and validates one.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/parser.h"

namespace lynxdb::dashboards {

inline constexpr std::array<std::string_view, 7> kPanelTypes = {"stat",  "line",   "area", "bar",
                                                                "table", "events", "text"};
inline constexpr std::size_t kColumns = 12;
inline constexpr std::size_t kDefaultHeight = 2;
inline constexpr std::string_view kDefaultSince = "1h";

// A value that reaches one is marked.
struct Thresholds {
  std::optional<double> warn{};
  std::optional<double> critical{};
  bool below = false;  // Lower values are worse.

  bool is_set() const { return warn || critical; }
  friend bool operator==(const Thresholds&, const Thresholds&) = default;
};

struct Panel {
  std::string title{};
  std::string description{};
  std::string query{};
  std::string text{};  // Instead of a query, if the type is "text".
  std::string type{};  // Empty: chosen by the result.
  std::string unit{};
  std::size_t width = kColumns;
  std::size_t height = kDefaultHeight;
  std::string comment{};  // The comment lines above it, without their `#`.
  Thresholds thresholds{};
  bool sparkline = false;
  bool compare = false;  // With the previous period.

  bool is_text() const { return type == "text"; }
  friend bool operator==(const Panel&, const Panel&) = default;
};

struct Variable {
  std::string name{};
  std::string label{};
  spl2::Literal value{};                // The default.
  std::vector<spl2::Literal> values{};  // The choices; empty: any value.

  friend bool operator==(const Variable&, const Variable&) = default;
};

struct Dashboard {
  std::string name{};
  std::string title{};
  std::string description{};
  std::string since{kDefaultSince};  // A duration, or "all".
  std::string refresh = "off";       // Or a duration.
  spl2::Dialect dialect = spl2::Dialect::kLynx;
  std::vector<std::string> filters{};
  std::vector<Variable> variables{};
  std::vector<Panel> panels{};
  std::string comment{};

  spl2::Variables default_variables() const;
  friend bool operator==(const Dashboard&, const Dashboard&) = default;
};

// A number or boolean if it prints as exactly this text, so "007" and "1.10" remain text.
spl2::Literal typed_value(std::string_view text);
std::string value_json(const spl2::Literal& value);

// With every default filled in.
std::string to_json(const Dashboard& dashboard);
// Without defaults. Both forms read back as the same dashboard.
std::string to_yaml(const Dashboard& dashboard);

}  // namespace lynxdb::dashboards
