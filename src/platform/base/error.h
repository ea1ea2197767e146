// What went wrong, for those who must act on it: a code (what the caller can do), a message (lower
// case, no full stop) and, where there is one, a suggestion (what the user can do).
#pragma once

#include <cstddef>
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
// Error::in(). The numbers travel between nodes: never reuse one, and treat an unknown one, or none
// from an older node, as any other failure with that code.
enum class ErrorCause : std::uint8_t {
  kNone = 0,
  kNotLeader = 1,      // The metadata command was certainly not taken.
  kMissingObject = 2,  // The object store lacks an object that the metadata lists.
  kBatchIdReused = 3,
  kNoTenant = 4,
  kSilentPeer = 5,            // A cluster cannot form or decide, and some node did not answer.
  kUntrustedCertificate = 6,  // A server's TLS certificate failed verification.
  kUnconfirmedWrite = 7,      // A query writes, and the request did not allow that.
  kDamagedSegment = 8,        // The message names the segment.
  kNoQuorum = 9,              // Too few voters still have the metadata.
  kCostlySearch = 10,  // A regular expression is too complex for one text. Retrying cannot help.
  kNotFetched = 11,    // A source that does not wait has only noted the bytes that it lacks.
  kPoolFull = 12,      // The node's memory for all queries refused, not the query's own limit.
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
  std::uint32_t line = 0;          // Of at_line(), unless in() came after it.

  // The same error seen from one layer up: "segment 42: bad footer checksum".
  Error in(std::string_view where) &&;
  // The same error at a line of a document, counted from 1: "line 3: unknown key".
  Error at_line(std::size_t number) &&;
  Error caused_by(ErrorCause why) &&;

  // The message as it was before the latest in() or at_line(), for a caller that names the place
  // itself. Meaningless once `message` has been edited.
  std::string_view reason() const;
  // "MESSAGE; SUGGESTION", or only the message.
  std::string one_line() const;

 private:
  std::uint32_t place_bytes_ = 0;
};

// `what` is of a format that only newer versions of LynxDB know: nothing is damaged.
Error too_new(std::string_view what);

}  // namespace lynxdb::base
