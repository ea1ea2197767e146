// What a part of the program reports for people. Whoever puts parts together says where it goes.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace lynxdb::base {

enum class Severity : std::uint8_t { kInfo, kWarning, kError };

// Called from any thread, sometimes with locks held: must not call back, and must be quick.
using Log = std::function<void(Severity, std::string_view)>;

}  // namespace lynxdb::base
