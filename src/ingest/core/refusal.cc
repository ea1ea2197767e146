#include "ingest/core/refusal.h"

#include "data/event/parse/event_parser.h"

namespace lynxdb::ingest {

Reason reason_of(const Error& error) {
  switch (error.code) {
    case ErrorCode::kInvalidArgument:
      return Reason::kInvalid;
    case ErrorCode::kParse:
      return Reason::kMalformed;
    case ErrorCode::kOutOfBudget:
      return Reason::kIndexLimit;
    case ErrorCode::kConflict:
      return Reason::kBatchConflict;
    case ErrorCode::kForbidden:
      return Reason::kForbidden;
    case ErrorCode::kOverloaded:
      return Reason::kBusy;
    case ErrorCode::kUnavailable:
      return Reason::kUnavailable;
    case ErrorCode::kNotFound:
    case ErrorCode::kCancelled:
    case ErrorCode::kTimeout:
    case ErrorCode::kTooNew:
    case ErrorCode::kCorruption:
    case ErrorCode::kIo:
      break;
  }
  return Reason::kFailed;
}

Reason reason_of(const event::LineError& error) {
  return error.code == "EVENT_TOO_LARGE" ? Reason::kTooLarge : Reason::kMalformed;
}

}  // namespace lynxdb::ingest
