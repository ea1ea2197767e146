// For tests: the outcome of a Result as a value that assertions can compare and print.
#pragma once

#include <string>

#include "platform/base/result.h"

namespace lynxdb::base::testing {

// "ok", or the error's code and message, as in "not_found: no such table".
template <typename T>
std::string outcome_of(const Result<T>& result) {
  if (result) return "ok";
  return std::string(to_string(result.error().code)) + ": " + result.error().message;
}

}  // namespace lynxdb::base::testing
