// Commands whose expansion depends on their input, such as `stats sum(a*)` on events.
//
// A command's parser asks for what it needs with the functions below. If the query text does not
// determine the answer, it gets a placeholder and finishes parsing, so that mistakes are still
// reported. The pipeline parser then wraps the result in a DeferredCommand. At run time the engine
// collects the facts and expand_deferred() parses the command again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

struct Context;

struct TimeBounds {
  std::optional<std::int64_t> from_ns{};
  std::optional<std::int64_t> to_ns{};  // Exclusive.
};

struct InputFacts {
  std::vector<std::string> columns{};
  std::map<std::string, std::size_t> longest_lists{};  // By column. A single value counts as 1.
  TimeBounds searched{};                               // The query's time range.
  TimeBounds times{};  // That range if it has a start, otherwise the range of the rows.
  std::int64_t now_ns = 0;
};

// The columns of the rows after `commands`. Ask before appending to them.
std::vector<std::string> input_columns(Context& context, const std::vector<Command>& commands);
// Replaces each pattern with the columns that match it, and leaves out repeated names.
std::vector<std::string> matching_columns(Context& context, const std::vector<Command>& commands,
                                          const std::vector<FieldName>& patterns);
// Facts that are never known at parse time. Only the members that `needs` names are valid.
const InputFacts& input_facts(Context& context, const InputNeeds& needs);

// The options for parsing the current command again at run time.
std::shared_ptr<const ParseOptions> options_for_later(const Context& context);

// Replaces commands[first..] with a DeferredCommand. `written` has its name and span.
void defer_command(Context& context, InputNeeds needs, Command written, std::size_t first,
                   std::vector<Command>& commands);

// Error: kInvalidArgument, such as too many columns.
Result<std::vector<Command>> expand_deferred(const DeferredCommand& command,
                                             const InputFacts& facts);

}  // namespace lynxdb::spl2
