// Advice about fields that no event has, but that an unpack_* command would extract.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/plan/shape.h"
#include "query/engine/run/query_options.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Where other nodes aggregate, nobody sees which fields the events have. A missing one shows only
// in the result: it has no rows, or a column of nothing but nulls and zeros.
class BlankResult {
 public:
  void see(const event::EventBatch& batch);
  bool is_blank() const;
  // If a column has only nulls: those of `names` that the pipeline's first filters do not read.
  std::set<std::string> suspects(const spl2::Pipeline& pipeline, std::set<std::string> names) const;

 private:
  std::map<std::string, bool> has_value_;
  std::set<std::string> not_null_;
};

class FormatHints {
 public:
  // The fields that `hints` of the finished query call missing count, and so do `suspects`.
  FormatHints(const spl2::Query& query, const std::vector<std::string>& hints,
              std::set<std::string> suspects);

  // False for nearly all queries, which then need no sample.
  bool wants_sample() const { return !missing_.empty(); }
  // A few events that the query's search would find if it ignored the missing fields. It gives up
  // after a second, and hides its errors.
  event::EventBatch read_sample(QueryOptions options, const OpenSource& open) const;
  void add(const event::EventBatch& sample, std::vector<std::string>& hints) const;

 private:
  std::shared_ptr<const spl2::Query> sample_query() const;

  const spl2::Query& query_;
  std::set<std::string> missing_;
};

}  // namespace lynxdb::query
