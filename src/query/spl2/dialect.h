// The languages in which a query can be written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::spl2 {

// Only the parser knows the dialect: it builds a tree whose printed text means the same without it.
// kSplunk applies where LynxDB and Splunk read the same text differently. query::parse_query()
// translates kLogql before spl2::parse() sees it.
enum class Dialect : std::uint8_t { kLynx, kSplunk, kLogql };

constexpr std::string_view dialect_name(Dialect dialect) {
  if (dialect == Dialect::kLogql) return "logql";
  return dialect == Dialect::kSplunk ? "splunk" : "lynxdb";
}

// An empty name is the default dialect.
constexpr std::optional<Dialect> dialect_named(std::string_view name) {
  if (name.empty() || name == dialect_name(Dialect::kLynx)) return Dialect::kLynx;
  if (name == dialect_name(Dialect::kSplunk)) return Dialect::kSplunk;
  if (name == dialect_name(Dialect::kLogql)) return Dialect::kLogql;
  return std::nullopt;
}

// The `loki.*` settings.
struct LogqlOptions {
  // The stream labels of events that have none recorded. Nullopt: the setting's default.
  std::optional<std::vector<std::string>> labels{};
  std::size_t series_max = 500;
  std::size_t lines_max = 5000;
  bool scopes_tenants = false;
};

}  // namespace lynxdb::spl2
