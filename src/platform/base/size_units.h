// The units of sizes in logs, where `kB` is 1000 bytes. Settings have their own (units.h).
#pragma once

#include <optional>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::base {

// `k` to `E` are powers of 1000, `Ki` to `Ei` of 1024; in any case, with or without `B`.
inline std::optional<double> size_unit_bytes(std::string_view unit) {
  if (!unit.empty() && to_lower(unit.back()) == 'b') unit.remove_suffix(1);
  if (unit.empty()) return 1;
  const std::size_t power = std::string_view("kmgtpe").find(to_lower(unit[0]));
  const bool is_binary = unit.size() == 2 && to_lower(unit[1]) == 'i';
  if (power == std::string_view::npos || (unit.size() > 1 && !is_binary)) return std::nullopt;
  double bytes = 1;
  for (std::size_t i = 0; i <= power; ++i) bytes *= is_binary ? 1024 : 1000;
  return bytes;
}

}  // namespace lynxdb::base
