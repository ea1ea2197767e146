// The query that `lynxdb last` repeats: a small file in the user's data directory.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments/arguments.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

struct LastQuery {
  std::string text;
  std::optional<std::string> since;
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::vector<std::string> files;  // Absolute.
  std::optional<std::string> server{};
  std::optional<std::string> profile{};
  std::optional<std::string> zone{};
  std::optional<std::string> dialect{};
  std::optional<std::string> index{};
  // How the files were read.
  std::optional<std::string> source{};
  std::optional<std::string> sourcetype{};
  std::optional<std::string> encoding{};
  std::vector<std::string> time_fields{};
  bool lines = false;
};

// Best effort: a query does not fail because it cannot be remembered. What reads standard input is
// not remembered, for its data is gone.
void remember_query(const std::string& text, const Arguments& arguments);

// Errors: kNotFound (nothing remembered), kCorruption.
Result<LastQuery> remembered_query();

}  // namespace lynxdb::cli
