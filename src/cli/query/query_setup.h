// What a query needs before it runs, here or on a server: its options, and its text parsed.
#pragma once

#include <memory>
#include <string>

#include "cli/query/query_watch.h"
#include "cli/session.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/result.h"
#include "query/engine/run/query_options.h"
#include "query/spl2/parser.h"

namespace lynxdb::cli {

// Limits, clock and time range of a query as arguments and settings have them.
// Errors: kInvalidArgument.
Result<query::QueryOptions> query_options(const Session& session);

// The value of --dialect. Errors: kInvalidArgument.
Result<spl2::Dialect> chosen_dialect(const Session& session);
// For queries that run here: zone, dialect, and the files of --definitions or query.definitions.
// Errors: kInvalidArgument; mistakes in those files have been printed.
Result<spl2::ParseOptions> parse_options(const Session& session);
// For a look at a query that the server will run: zone and dialect.
spl2::ParseOptions remote_parse_options(const Session& session);

// `table` asks for one, whatever its rows are.
bool asks_for_table(const spl2::Query& query);

// Parses, or reports the errors and gives null. `only_shown`: as ParseOptions::allows_undefined.
std::shared_ptr<const spl2::Query> parse_or_report(const Session& session, const std::string& text,
                                                   bool only_shown = false);

// Shows where the error is in the query, when it is about its text. Gives the exit code.
int report_query_error(const Console& console, const Error& error, const std::string& text);

// Says that a query was interrupted, or else that it timed out. Gives the exit code.
int report_early_end(const Session& session, bool interrupted);

// For the watch of a query that draws `progress`.
QueryWatch::Options watch_options(const Session& session,
                                  std::optional<std::chrono::milliseconds> timeout,
                                  ProgressLine& progress);

}  // namespace lynxdb::cli
