// The query that `lynxdb last` repeats: a small file in the user's data directory.
#pragma once

#include <string>

#include "cli/arguments/arguments.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

struct LastQuery {
  std::string text;
  Arguments arguments{};  // What was read, and how. The files are absolute.
};

// Best effort: a query does not fail because it cannot be remembered. What reads standard input is
// not remembered, for its data is gone.
void remember_query(const std::string& text, const Arguments& arguments);

// Errors: kNotFound (nothing remembered), kCorruption.
Result<LastQuery> remembered_query();

}  // namespace lynxdb::cli
