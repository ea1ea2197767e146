#include "event/parse/trace_lines.h"

#include <algorithm>
#include <array>

#include "base/ascii.h"

namespace lynxdb::event {
namespace {

bool is_class_char(char c) {
  return base::is_alphanumeric(c) || c == '.' || c == '_' || c == '$' || c == '\\';
}

// The name of a class, alone or before a colon or a code: `SqlException (0x80131904): ...`.
bool begins_with_exception_class(std::string_view line) {
  constexpr std::array<std::string_view, 3> kEndings = {"Exception", "Error", "Throwable"};
  const auto size =
      static_cast<std::size_t>(std::ranges::find_if_not(line, is_class_char) - line.begin());
  const std::string_view name = line.substr(0, size);
  const std::string_view behind = line.substr(size);
  if (std::ranges::none_of(kEndings,
                           [name](std::string_view e) { return name.ends_with(e.back()); }))
    return false;
  if (!behind.empty() && !behind.starts_with(':') && !behind.starts_with(" (0x")) return false;
  // `Error:` alone is a level.
  return name != "Error" &&
         std::ranges::any_of(kEndings, [name](std::string_view e) { return name.ends_with(e); });
}

}  // namespace

bool tells_exception(std::string_view line) {
  return line.starts_with("Caused by: ") || line.starts_with("Exception in thread \"") ||
         line.starts_with("Unhandled exception. ") || begins_with_exception_class(line);
}

bool goes_on_with_trace(std::string_view line) {
  constexpr std::array<std::string_view, 6> kBeginnings = {
      "Caused by:",
      "Traceback (most recent call last):",
      "During handling of the above exception",
      "The above exception was the direct cause",
      "Stack trace:",
      "--- End of "};
  return begins_with_exception_class(line) || std::ranges::any_of(kBeginnings, [line](auto start) {
           return line.starts_with(start.front()) && line.starts_with(start);
         });
}

}  // namespace lynxdb::event
