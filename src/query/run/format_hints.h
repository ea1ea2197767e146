// Advice about fields that no event has, but that an unpack_* command would extract.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "event/event_batch.h"
#include "query/plan/shape.h"
#include "query/run/query_options.h"
#include "spl2/ast.h"

namespace lynxdb::query {

class FormatHints {
 public:
  // `hints`: those of the finished query, which tell what is missing on any node.
  FormatHints(const spl2::Query& query, const std::vector<std::string>& hints);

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
