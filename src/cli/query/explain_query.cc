#include "cli/query/explain_query.h"

#include <memory>

#include "cli/exit_code.h"
#include "cli/query/query_setup.h"
#include "cli/terminal/console.h"
#include "query/engine/engine.h"
#include "query/engine/explain.h"

namespace lynxdb::cli {

int explain_query(const Session& session, const std::string& text) {
  if (session.arguments.format.value_or("auto") != "auto")
    return usage_error(session, "--format does nothing here: the plan for files is plain text");
  const query::QueryOptions options = TRY(or_usage_error(session, query_options(session)));
  const std::shared_ptr<const spl2::Query> query = parse_or_report(session, text, true);
  if (query == nullptr) return kExitQuery;
  if (const Result<> planned = query::check(query, options); !planned.has_value())
    return report_query_error(session.console, planned.error(), text);
  for (const spl2::Hint& hint : query->hints) session.console.hint(hint.message);
  const std::string plan = query::render(query::describe(*query, options));
  return print_data(session.console, plan) ? kExitOk : kExitFailure;
}

}  // namespace lynxdb::cli
