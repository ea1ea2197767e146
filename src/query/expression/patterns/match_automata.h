// From patterns to the automaton that a source of events is given (base/match_automaton.h).
#pragma once

#include <memory>
#include <span>

#include "platform/base/match_automaton.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::query {

// Accepts the matches of all `patterns`. Null when one of them may match the empty text, or when
// they need too many states.
std::shared_ptr<const base::MatchAutomaton> match_automaton(std::span<const RegexTree> patterns);

}  // namespace lynxdb::query
