#include "cli/exit_code.h"

#include "cli/session.h"

namespace lynxdb::cli {

ExitCode exit_code_of(base::ErrorCode code) {
  switch (code) {
    case base::ErrorCode::kForbidden:
      return kExitAccess;
    case base::ErrorCode::kInvalidArgument:
    case base::ErrorCode::kParse:
      return kExitQuery;
    case base::ErrorCode::kUnavailable:
      return kExitUnreachable;
    case base::ErrorCode::kCancelled:
      return kExitInterrupted;
    case base::ErrorCode::kTimeout:
      return kExitTimeout;
    case base::ErrorCode::kNotFound:
    case base::ErrorCode::kConflict:
    case base::ErrorCode::kOverloaded:
    case base::ErrorCode::kOutOfBudget:
    case base::ErrorCode::kCorruption:
    case base::ErrorCode::kIo:
    case base::ErrorCode::kTooNew:
      break;
  }
  return kExitFailure;
}

int usage_error(const Session& session, const base::Error& error) {
  return usage_error(session, error.message, error.suggestion);
}

int usage_error(const Session& session, std::string_view message, std::string_view hint) {
  session.console.error(message, hint);
  return kExitUsage;
}

int command_error(const Session& session, const base::Error& error) {
  return command_error(session, error.message, error.suggestion);
}

int command_error(const Session& session, std::string_view message, std::string_view hint) {
  session.console.error(message, hint);
  return kExitFailure;
}

int input_error(const Session& session, const base::Error& error) {
  session.console.error(error);
  return error.code == ErrorCode::kInvalidArgument ? kExitUsage : kExitFailure;
}

}  // namespace lynxdb::cli
