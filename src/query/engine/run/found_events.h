// Why a result has no rows, or a column without values, although its search found events.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "query/engine/plan/plan.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

// Whether one of these hints, which may come from a server, says why a result has no rows. Then
// "no events match" may be untrue.
bool explains_no_rows(const std::vector<std::string>& hints);

// Of the main pipeline. Belongs to the query's thread; its transform is thread-safe.
class FoundEvents {
 public:
  // `fields`: those of events that the commands behind the search read. `is_partial`: other nodes
  // search, too, and send only groups.
  FoundEvents(const Plan& plan, const std::set<std::string>& fields, bool is_partial);

  // How many filters a plan begins with; watch() goes behind them.
  static std::size_t filters_of(const Plan& plan);
  TransformPtr watch() const;

  // `columns`: those of the result, where the query names them.
  void expect_columns(const std::vector<std::string>& columns);
  void see_result(const event::EventBatch& batch);
  void end_result() { has_ended_ = true; }

  // `told`: fields that one of `hints` calls missing already.
  void add_hints(const std::set<std::string>& told, std::vector<std::string>& hints) const;

 private:
  class Watch;

  std::string no_rows_hint(const std::vector<std::string>& lacking) const;

  std::shared_ptr<Watch> watch_;
  std::set<std::string> null_columns_;
  // The only key of the last stats or dedup, and that command: Splunk drops rows without it.
  std::string lone_key_;
  std::string grouping_;
  bool has_null_key_ = false;
  bool has_other_key_ = false;
  bool is_partial_;
  bool has_rows_ = false;
  bool has_ended_ = false;
};

}  // namespace lynxdb::query
