#include "platform/base/error.h"

#include <algorithm>

namespace lynxdb::base {

std::string_view to_string(ErrorCode code) {
  switch (code) {
    case ErrorCode::kInvalidArgument:
      return "invalid_argument";
    case ErrorCode::kParse:
      return "parse";
    case ErrorCode::kNotFound:
      return "not_found";
    case ErrorCode::kConflict:
      return "conflict";
    case ErrorCode::kOverloaded:
      return "overloaded";
    case ErrorCode::kUnavailable:
      return "unavailable";
    case ErrorCode::kCancelled:
      return "cancelled";
    case ErrorCode::kTimeout:
      return "timeout";
    case ErrorCode::kOutOfBudget:
      return "out_of_budget";
    case ErrorCode::kCorruption:
      return "corruption";
    case ErrorCode::kIo:
      return "io";
    case ErrorCode::kTooNew:
      return "too_new";
    case ErrorCode::kForbidden:
      return "forbidden";
  }
  return "unknown";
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

std::string_view Error::reason() const {
  return std::string_view(message).substr(std::min<std::size_t>(place_bytes_, message.size()));
}

Error too_new(std::string_view what) {
  return Error{ErrorCode::kTooNew,
               std::string(what) + " was written by a newer version of lynxdb than this one",
               "run the newest version of lynxdb that this data was used with"};
}

}  // namespace lynxdb::base
