// What went wrong, for those who must act on it: a code (what the caller can do), a message (lower
// case, no full stop) and, where there is one, a suggestion (what the user can do).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::base {

enum class ErrorCode {
  kInvalidArgument,  // The request is wrong; repeating it cannot help.
  kParse,            // Text that is not in the language or format it should be in.
  kNotFound,
  kConflict,
  kOverloaded,   // Retry later.
  kUnavailable,  // Retry, perhaps elsewhere.
  kCancelled,
  kTimeout,
  kOutOfBudget,  // A limit of memory or temporary disk space was reached; the message names it.
  kCorruption,
  kIo,
  kTooNew,     // Made by, or for, a newer version of LynxDB than this one.
  kForbidden,  // The caller's key does not allow it.
};

// Particular failures that callers act on. Unlike the message, a cause survives rewording and
// Error::in(). The numbers travel between nodes.
enum class ErrorCause : std::uint8_t {
  kNone = 0,
  kNotLeader = 1,      // The metadata command was certainly not taken.
  kMissingObject = 2,  // The object store lacks an object that the metadata lists.
  kBatchIdReused = 3,
  kNoTenant = 4,
};

// "invalid_argument", "parse", ...
std::string_view to_string(ErrorCode code);

// A piece of the text that the user wrote, a query for one: where it starts and how long it is, in
// bytes.
struct TextSpan {
  std::uint32_t offset = 0;
  std::uint32_t length = 0;
};

struct Error {
  // Out of line: thousands of call sites would otherwise each compile these.
  Error();
  Error(ErrorCode error_code, std::string what, std::string advice = {},
        std::optional<TextSpan> where = {});
  Error(const Error&);
  Error(Error&&) noexcept;
  Error& operator=(const Error&);
  Error& operator=(Error&&) noexcept;
  ~Error();

  ErrorCode code = ErrorCode::kInvalidArgument;
  ErrorCause cause = ErrorCause::kNone;
  std::string message;
  std::string suggestion{};        // May be empty.
  std::optional<TextSpan> span{};  // Of the request's text, when that is where it went wrong.

  // The same error seen from one layer up: "segment 42: bad footer checksum".
  Error in(std::string_view where) &&;
  Error caused_by(ErrorCause why) &&;
};

// `what` is of a format that only newer versions of LynxDB know: nothing is damaged.
Error too_new(std::string_view what);

}  // namespace lynxdb::base
