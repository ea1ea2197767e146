// The options of spotlight's troubleshooting modes.
#pragma once

#include <cstdint>
#include <string>

#include "spl2/ast.h"

namespace lynxdb::spl2 {

enum class SpotlightMode : std::uint8_t { kPlain, kRanked, kOnset };

struct SpotlightOptions {
  ExprPtr condition{};  // Null for facets.
  SpotlightMode mode = SpotlightMode::kPlain;
  std::string since{};  // The earliest onset, as written...
  std::string zone{};   // ...and the zone to read it in.
};

// Except in plain mode, FacetsCommand::condition is a call node that holds the options after the
// condition itself. It reads the same fields, but only the condition given here can be compiled.
SpotlightOptions spotlight_options(const FacetsCommand& command);

}  // namespace lynxdb::spl2
