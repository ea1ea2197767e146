// Whose meaning a query has where LynxDB and Splunk read the same text differently.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace lynxdb::spl2 {

// Only the parser knows the dialect: it builds a tree whose printed text means the same without it.
enum class Dialect : std::uint8_t { kLynx, kSplunk };

constexpr std::string_view dialect_name(Dialect dialect) {
  return dialect == Dialect::kSplunk ? "splunk" : "lynxdb";
}

// An empty name is the default dialect.
constexpr std::optional<Dialect> dialect_named(std::string_view name) {
  if (name.empty() || name == dialect_name(Dialect::kLynx)) return Dialect::kLynx;
  if (name == dialect_name(Dialect::kSplunk)) return Dialect::kSplunk;
  return std::nullopt;
}

}  // namespace lynxdb::spl2
