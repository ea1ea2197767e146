#include "query/spl2/expansion/deferred.h"

#include <algorithm>
#include <set>
#include <utility>

#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/context.h"
#include "query/spl2/syntax/globs.h"
#include "query/spl2/syntax/pipeline_parser.h"

namespace lynxdb::spl2 {
namespace {

constexpr const char* kPlaceholderColumn = "column";

Names placeholder_columns(const std::vector<FieldName>& patterns) {
  Names names;
  for (const FieldName& pattern : patterns)
    if (pattern.glob)
      names.push_back(fill_glob(
          pattern.name, Names(static_cast<std::size_t>(std::ranges::count(pattern.name, '*')),
                              kPlaceholderColumn)));
  return names;
}

}  // namespace

Names input_columns(Context& context, const std::vector<Command>& commands) {
  if (std::optional<Names> known = known_columns(commands)) return *std::move(known);
  context.input_needs.columns = true;
  context.input_needs.patterns.emplace_back("*");
  return {kPlaceholderColumn};
}

Names matching_columns(Context& context, const std::vector<Command>& commands,
                       const std::vector<FieldName>& patterns) {
  std::optional<Names> columns;
  if (std::ranges::any_of(patterns, &FieldName::glob)) {
    columns = known_columns(commands);
    context.input_needs.columns = context.input_needs.columns || !columns;
    for (const FieldName& pattern : patterns)
      if (pattern.glob && !columns) context.input_needs.patterns.push_back(pattern.name);
    if (!columns) columns = placeholder_columns(patterns);
  }
  Names names;
  std::set<std::string_view> seen;
  for (const FieldName& pattern : patterns) {
    if (!pattern.glob) {
      if (seen.insert(pattern.name).second) names.push_back(pattern.name);
      continue;
    }
    for (const std::string& column : *columns)
      if (match_glob(pattern.name, column) && seen.insert(column).second) names.push_back(column);
  }
  return names;
}

const InputFacts& input_facts(Context& context, const InputNeeds& needs) {
  static const InputFacts unknown;
  if (context.input != nullptr) return *context.input;
  InputNeeds& all = context.input_needs;
  all.columns = all.columns || needs.columns;
  all.times = all.times || needs.times;
  all.searched = all.searched || needs.searched;
  if (needs.columns) all.patterns.emplace_back("*");
  return unknown;
}

std::shared_ptr<const ParseOptions> options_for_later(const Context& context) {
  ParseOptions options = context.options;
  options.dialect = context.dialect;
  options.saved_search = nullptr;  // It need not outlive parse().
  return std::make_shared<const ParseOptions>(std::move(options));
}

void defer_command(Context& context, InputNeeds needs, Command written, std::size_t first,
                   std::vector<Command>& commands) {
  const Span span = written.span;
  const auto begin = commands.begin() + static_cast<std::ptrdiff_t>(first);
  Pipeline sample{.sources = {}, .commands = {begin, commands.end()}, .span = span};
  sample.continues = true;
  commands.erase(begin, commands.end());
  written.node =
      DeferredCommand{.text = std::string(context.cursor.text().substr(span.offset, span.length)),
                      .options = options_for_later(context),
                      .needs = std::move(needs),
                      .sample = std::make_shared<const Pipeline>(std::move(sample))};
  commands.push_back(std::move(written));
}

Result<std::vector<Command>> expand_deferred(const DeferredCommand& command,
                                             const InputFacts& facts) {
  Context context(command.text, *command.options);
  context.input = &facts;
  const PipelinePtr pipeline =
      parse_continuation(context, command.needs.columns ? &facts.columns : nullptr);
  if (pipeline != nullptr) return pipeline->commands;
  const ParseError& error = context.errors.front();
  return Error{ErrorCode::kInvalidArgument, error.message,
               error.suggestion.empty() && command.needs.columns
                   ? "select the fields with `fields` first"
                   : error.suggestion};
}

}  // namespace lynxdb::spl2
