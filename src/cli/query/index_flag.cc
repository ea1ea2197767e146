#include "cli/query/index_flag.h"

#include <algorithm>
#include <ranges>
#include <variant>
#include <vector>

#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "platform/base/index_name.h"
#include "platform/base/text.h"
#include "platform/config/values.h"
#include "query/engine/parse_query.h"
#include "query/spl2/command_table.h"
#include "query/spl2/traits.h"

namespace lynxdb::cli {
namespace {

Result<std::string> from_clause_of(const std::string& list) {
  const Error wrong{ErrorCode::kInvalidArgument, "--index must be index names, not '" + list + "'",
                    "write web, or web,audit, or 'app-*'"};
  std::string clause;
  for (const std::string& name : config::split_list(list)) {
    std::string plain = name;
    std::ranges::replace(plain, '*', 'x');
    if (!base::is_index_name(plain)) return wrong;
    clause += (clause.empty() ? "FROM \"" : ", \"") + name + '"';
  }
  if (clause.empty()) return wrong;
  return clause;
}

// What stands between FROM and a pipeline that began as `start` does.
std::string_view joint_before(std::string_view start) {
  start = base::trim_start(start);
  if (start.starts_with('|')) return " ";
  const std::string_view word = start.substr(0, start.find_first_of(" \t\r\n|"));
  const bool is_compared = base::trim_start(start.substr(word.size())).find_first_of("=!<>") == 0;
  return spl2::is_leading_command(word) && !is_compared ? " | " : " | search ";
}

bool parses(const std::string& text, const spl2::ParseOptions& options) {
  return std::holds_alternative<spl2::Query>(query::parse_query(text, options));
}

// A subsearch inherits the indexes of the pipeline around it, unless that makes its own rows.
void add_open_pipelines(const spl2::Pipeline& pipeline, bool inherits,
                        std::vector<std::size_t>& starts) {
  const bool makes_rows = pipeline.sources.empty() && !pipeline.commands.empty() &&
                          spl2::makes_rows(pipeline.commands.front());
  if (pipeline.sources.empty() && !makes_rows && !inherits) starts.push_back(pipeline.span.offset);
  for (const spl2::Command& command : pipeline.commands)
    for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command))
      add_open_pipelines(*sub, !makes_rows, starts);
}

// Where the pipelines begin that would read main, in the order of the text.
std::vector<std::size_t> open_pipelines(const std::string& text,
                                        const spl2::ParseOptions& options) {
  const auto parsed = query::parse_query(text, options);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr) return {0};  // The server says what is wrong.
  std::vector<std::size_t> starts;
  for (const spl2::Cte& cte : query->ctes) add_open_pipelines(*cte.pipeline, false, starts);
  add_open_pipelines(*query->main, false, starts);
  // With macros, the offsets are not those of `text`.
  if (query->expansion != nullptr && !starts.empty()) return {0};
  std::ranges::sort(starts);
  return starts;
}

}  // namespace

void declare_index_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--index", "NAME", arguments.index,
              "indexes to read on a server, such as web,audit or '*' (default main)");
}

void declare_filter_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "set _source on every event");
  declare_run_flags(flags, arguments);
  declare_index_flag(flags, arguments);
}

Result<std::string> in_chosen_index(const Session& session, const std::string& text) {
  if (!session.arguments.index) return text;
  if (choose_mode(session) != Mode::kServer)
    return Error{ErrorCode::kInvalidArgument,
                 "--index is for a server, not for files or piped input",
                 "leave it out, or name the server with --server URL"};
  if (session.arguments.dialect == "logql")
    return Error{ErrorCode::kInvalidArgument, "LogQL reads all indexes and takes no --index",
                 "select one with its label: {index=\"NAME\"}"};
  const std::string clause = TRY(from_clause_of(*session.arguments.index));
  spl2::ParseOptions options = remote_parse_options(session);
  options.allows_undefined = true;
  const std::vector<std::size_t> starts = open_pipelines(text, options);
  if (starts.empty()) session.console.hint("--index is ignored: the query names what it reads");
  std::string scoped = text;
  for (const std::size_t start : std::views::reverse(starts))
    scoped.insert(start, clause + std::string(joint_before(std::string_view(text).substr(start))));
  if (!parses(scoped, options) && parses(text, options))
    return Error{ErrorCode::kInvalidArgument, "--index cannot be combined with this query",
                 "name the index in its first command: index=NAME"};
  return scoped;
}

}  // namespace lynxdb::cli
