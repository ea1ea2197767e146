// Reads the clauses that Flow commands share, and builds the commands that they stand for.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// What `group` and its relatives collect: `[every S] [by k, ...] [compute AGGREGATES]`.
struct FlowGrouping {
  std::optional<TimeSpan> span{};
  std::vector<ByKey> by{};
  std::vector<Aggregate> aggregates{};
};

// For one command. Functions that give false have recorded an error.
class FlowClauses : public Rewriter {
 public:
  FlowClauses(Context& context, std::string_view word, std::vector<Command>& commands)
      : Rewriter(context, commands), parser_(context), word_(word) {}

  // Reads the keyword if it is next, as a whole name.
  bool accept(std::string_view keyword);
  // `usage`: an example of the command.
  bool expect(std::string_view keyword, std::string_view usage);
  bool read_name(std::string& name, std::string_view usage);
  // Each of these is optional, and leaves its result alone if it is absent.
  bool read_limit(std::uint64_t& count);
  bool read_span(std::string_view keyword, FlowGrouping& grouping);
  bool read_by(std::vector<ByKey>& keys);
  bool read_compute(FlowGrouping& grouping);

  // A field, or an expression, which is computed into a hidden column first. A leading minus
  // makes the key descending, as in sort.
  bool read_sort_key(SortKey& key);
  // Removes those columns again.
  void drop_sort_keys();

  ExprPtr has_value(const std::string& name) const;
  Aggregate percentile(const std::string& name, double percent, std::string output) const;
  void sort_by(const std::string& name, bool descending);
  // `[bin _time |] stats`. False if two columns have one name.
  bool add_grouping(FlowGrouping grouping);
  // The first `count` rows that have a value, in that order.
  void add_ranking(const std::string& name, bool descending, std::uint64_t count);

 private:
  std::string column_of(const ExprPtr& expr);

  Context& parser_;
  const std::string word_;
  Names sort_keys_;
};

// For parsing ahead from `position` without consequences. It refuses subsearches.
Context lookahead_context(const Context& context, std::size_t position);

// Whether the cursor is at a call that must be computed: one that is neither an aggregate nor the
// name of an earlier column.
bool at_scalar_call(const Context& context);

}  // namespace lynxdb::spl2
