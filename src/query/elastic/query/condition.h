// Which events a request means, and the commands of LynxDB that select them.
//
// Searches use the indexes of segments, but only expressions have regular expressions. A condition
// has leaves of both kinds; each is true or false for an event, never unknown.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "query/elastic/events.h"

namespace lynxdb::elastic {

struct Condition {
  enum class Kind : std::uint8_t { kAll, kNone, kAnd, kOr, kNot, kTime, kSearch, kExpression };

  Kind kind = Kind::kAll;
  std::vector<Condition> parts{};
  TimeRange range{};
  // One term of a search. Beside an expression: a search that finds its events and maybe more.
  std::string search{};
  std::string expression{};

  static Condition none() { return {.kind = Kind::kNone}; }
  static Condition during(TimeRange range);
  static Condition searched(std::string term);
  static Condition computed(std::string expression, std::string wider_search = "");
};

Condition all_of(std::vector<Condition> parts);
Condition any_of(std::vector<Condition> parts);
Condition negation(Condition part);

// The beginning of a query.
struct Selection {
  std::string text;  // "FROM * | search ..."
  TimeRange range;

  Selection(std::string from_clause, const Condition& condition);

  // Runs `commands` ("| stats count") on its events; nothing at all where there can be none.
  Result<> run(Events& events, const std::string& commands, const Events::Take& take) const;
};

}  // namespace lynxdb::elastic
