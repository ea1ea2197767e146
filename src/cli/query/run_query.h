// Runs one query, from its text to the exit code: what query, count, sample, fields and explain
// --analyze have in common.
#pragma once

#include <string>

#include "cli/session.h"
#include "cli/terminal/result_output.h"

namespace lynxdb::cli {

struct RunOptions {
  MakeWriter make{};              // Without one, the rows are printed.
  bool analysis_is_data = false;  // --analyze goes to standard output, not standard error.
  // The writer says itself why there are no rows.
  bool explains_no_rows = false;
  // Only for commands that run the user's query once, as it was written.
  bool allows_writes = false;
  std::string saved_search_id{};  // Where the text came from, if the user did not write it.
};

// Over files or standard input, or on a server (remote_query.h; `run` is for the former only). Rows
// go to the output that the arguments name, everything else to standard error. Handles --explain
// and --analyze, too. Returns the exit code; errors were reported.
int run_query(const Session& session, const std::string& text, const RunOptions& run = {});

// Runs the SPL2 `commands`, which begin with `|`, on the events of the user's `filter`, which may
// be empty. LogQL is translated first, and so is refused on a server, whose settings are not known
// here.
int run_filtered_query(const Session& session, const std::string& filter,
                       const std::string& commands);

}  // namespace lynxdb::cli
