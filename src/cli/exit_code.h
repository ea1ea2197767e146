// Exit codes: part of what scripts rely on (docs/guide/cli.md).
#pragma once

#include <expected>
#include <string_view>
#include <utility>

#include "platform/base/result.h"

namespace lynxdb::cli {

enum ExitCode : int {
  kExitOk = 0,
  kExitFailure = 1,      // I/O, out of memory budget, anything without a code of its own.
  kExitUsage = 2,        // Flags, arguments, values, unknown command, bad configuration.
  kExitUnreachable = 3,  // No server.
  kExitQuery = 4,        // The query does not parse or plan.
  kExitTimeout = 5,      // Of a query.
  kExitEmpty = 6,        // No results and --fail-on-empty.
  kExitAccess = 7,       // The server wants a key, or another one.
  kExitUndecided = 8,    // `verify --find` found nothing, but could not decode every file.
  kExitOtherTimeout = 124,
  kExitInterrupted = 130,
};

// Of a failure while a query runs.
ExitCode exit_code_of(base::ErrorCode code);

struct Session;

// These report what is wrong with the arguments, and return kExitUsage.
int usage_error(const Session& session, const base::Error& error);
int usage_error(const Session& session, std::string_view message, std::string_view hint = "");
// These report any other failure, and return kExitFailure.
int command_error(const Session& session, const base::Error& error);
int command_error(const Session& session, std::string_view message, std::string_view hint = "");

// Reports an error of files or their flags: kExitUsage for kInvalidArgument, else kExitFailure.
int input_error(const Session& session, const base::Error& error);

// A value, or the exit code of an error that has been reported. TRY() takes the value, or returns
// the code, so use it only in a function that returns an exit code.
template <typename T = void>
using OrExit = std::expected<T, int>;

// `report` takes the error, and returns its exit code.
template <typename T>
OrExit<T> or_exit(Result<T> result, const auto& report) {
  if (!result) return std::unexpected(report(result.error()));
  if constexpr (std::is_void_v<T>)
    return {};
  else
    return *std::move(result);
}
template <typename T>
OrExit<T> or_usage_error(const Session& session, Result<T> result) {
  return or_exit(std::move(result), [&](const Error& why) { return usage_error(session, why); });
}
template <typename T>
OrExit<T> or_command_error(const Session& session, Result<T> result) {
  return or_exit(std::move(result), [&](const Error& why) { return command_error(session, why); });
}
template <typename T>
OrExit<T> or_input_error(const Session& session, Result<T> result) {
  return or_exit(std::move(result), [&](const Error& why) { return input_error(session, why); });
}

}  // namespace lynxdb::cli
