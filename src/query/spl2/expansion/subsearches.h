// Subsearches inside a search or an expression. The parser leaves a placeholder for each; the
// engine runs them first and puts their results in with bind_subsearches().
#pragma once

#include <functional>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/ast.h"
#include "query/spl2/expansion/subsearch_text.h"

namespace lynxdb::spl2 {

struct Context;

// Whether the `[` at `position` starts one. `[17]` was meant as text.
bool at_inner_subsearch(const Context& context, std::size_t position);
// Reads it. Null, with errors recorded, if it is wrong.
PipelinePtr parse_inner_subsearch(Context& context, bool is_value);

// In the default dialect, a subsearch that names its columns and is combined with AND is a join.
// Takes those out of the last command, a search, and appends their joins.
void join_plain_subsearches(Context& context, std::vector<Command>& commands);

// Sets Command::inner, and turns `where [subsearch]` into a search.
void collect_subsearches(Context& context, std::vector<Command>& commands);

// The rows of a subsearch, as `format` would take them.
using RunSubsearch =
    std::function<Result<SubsearchRows>(const Pipeline& pipeline, const FormatCommand& format)>;

// The command with results in place of its placeholders. Text from a result is only ever parsed as
// a search expression, so it cannot add commands. Errors: those of `run`; kInvalidArgument.
Result<Command> bind_subsearches(Command command, base::FeatureLevel level,
                                 const RunSubsearch& run);

}  // namespace lynxdb::spl2
