// How a query ends without a result, in the terms that its client is shown.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/error.h"

namespace lynxdb::queries {

struct Failure {
  std::string_view code{};  // A literal that is part of the API, such as "TOO_MANY_QUERIES".
  std::string message{};
  std::string suggestion{};
};

// Why a query is not run.
struct Refusal {
  ErrorCode kind = ErrorCode::kOverloaded;  // Or kUnavailable; kConflict if it was cancelled.
  Failure failure{};
};

}  // namespace lynxdb::queries
