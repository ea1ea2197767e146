// Advice about names of fields that no event has, where another name is near: `status` for
// `Status`, `resp-ms` without backticks.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "query/engine/plan/shape.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Advice about what `command` reads, but rows of the shape `before` do not have: `_time` or a
// misspelt column behind stats. Nothing where the columns depend on the data.
std::vector<std::string> missing_column_hints(const spl2::Command& command, const Shape& before);

// Advice about the fields and words that a pipeline looks for in a view with these columns.
std::vector<std::string> missing_view_column_hints(const spl2::Pipeline& pipeline,
                                                   std::span<const std::string> columns,
                                                   const ShapeOfCte& cte);

// Whether one of these columns has a value in some row.
bool has_value_in(const event::EventBatch& batch, std::span<const std::string> columns);

// Of one pipeline. Belongs to the query's thread; the transform that it makes is thread-safe and
// keeps what it needs alive.
class MissingFields {
 public:
  // `before`: the shape of what the pipeline reads.
  MissingFields(const spl2::Pipeline& pipeline, Shape before, const ShapeOfCte& cte);

  // Lets all rows through, with an eye on the fields that the pipeline reads. Null: it reads none.
  TransformPtr watch() const;

  // The fields of events that the pipeline names.
  std::set<std::string> names() const;
  // Those of them that are neither in `known` nor were seen.
  std::set<std::string> missing(const std::set<std::string>& known) const;

  // `known`: fields that events have, as far as the sources can tell. `of_files`: they are those of
  // the first events; else a node has taken them from a sample of its part. `may_be_in_text`: also
  // show a rex that would make the field.
  std::vector<std::string> hints(const std::set<std::string>& known, bool of_files,
                                 bool may_be_in_text) const;

 private:
  struct Read;

  std::vector<std::shared_ptr<Read>> reads_;
  std::set<std::string> made_;  // By the commands that read them.
};

}  // namespace lynxdb::query
