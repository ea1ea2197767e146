#include "platform/base/error.h"

#include <algorithm>

namespace lynxdb::base {

std::string_view to_string(ErrorCode code) {
  // In the order of ErrorCode.
  constexpr std::string_view kNames[] = {"invalid_argument", "parse",       "not_found", "conflict",
                                         "overloaded",       "unavailable", "cancelled", "timeout",
                                         "out_of_budget",    "corruption",  "io",        "too_new",
                                         "forbidden"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(ErrorCode::kForbidden) + 1);
  const auto index = static_cast<std::size_t>(code);
  return index < std::size(kNames) ? kNames[index] : "unknown";
}

Error::Error() = default;
Error::Error(ErrorCode error_code, std::string what, std::string advice,
             std::optional<TextSpan> where)
    : code(error_code), message(std::move(what)), suggestion(std::move(advice)), span(where) {}
Error::Error(const Error&) = default;
Error::Error(Error&&) noexcept = default;
Error& Error::operator=(const Error&) = default;
Error& Error::operator=(Error&&) noexcept = default;
Error::~Error() = default;

Error Error::caused_by(ErrorCause why) && {
  cause = why;
  return std::move(*this);
}

Error Error::in(std::string_view where) && {
  message.insert(0, std::string(where) + ": ");
  place_bytes_ = static_cast<std::uint32_t>(where.size() + 2);
  line = 0;
  return std::move(*this);
}

Error Error::at_line(std::size_t number) && {
  Error placed = std::move(*this).in("line " + std::to_string(number));
  placed.line = static_cast<std::uint32_t>(number);
  return placed;
}

std::string Error::one_line() const {
  return suggestion.empty() ? message : message + "; " + suggestion;
}

std::string_view Error::reason() const {
  return std::string_view(message).substr(std::min<std::size_t>(place_bytes_, message.size()));
}

Error too_new(std::string_view what) {
  return Error{ErrorCode::kTooNew,
               std::string(what) + " was written by a newer version of lynxdb than this one",
               "run the newest version of lynxdb that this data was used with"};
}

}  // namespace lynxdb::base
