// Recognises logs without times whose events can span several lines, such as the default console
// output of .NET and Python.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace lynxdb::event {

// The level that begins `line`, up to the byte after it: `fail:`, `[INFO]`, `WARN `. Else empty.
std::string_view level_prefix(std::string_view line);

struct UntimedLog {
  std::vector<std::string_view> level_prefixes;  // Distinct, and borrowed from the sample.
};

// Nullopt unless the sample's lines mostly begin with a level, or it shows a level with a
// continuation line, or a stack trace. Other indented text, such as source code, stays as lines.
std::optional<UntimedLog> detect_untimed_log(std::string_view sample);

}  // namespace lynxdb::event
