// The scale of `_level`, and the words that programs write for its steps.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "data/event/value.h"

namespace lynxdb::spl2 {

inline constexpr std::string_view kLevelField = "_level";

inline constexpr std::array<std::string_view, 6> kLevelNames = {"trace", "debug", "info",
                                                                "warn",  "error", "fatal"};

// The place in kLevelNames of a word such as `WARNING` or `crit`, in any case.
std::optional<std::size_t> level_place(std::string_view word);

// What a value sorts as where levels are expected: a level as its place, anything else as itself.
event::ValueView level_order(event::ValueView value);

}  // namespace lynxdb::spl2
