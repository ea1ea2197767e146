// The SPL2 in a pipeline: conditions, which are searches, and lists of commands.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/transforms/search.h"
#include "query/spl2/ast.h"

namespace lynxdb::pipelines {

// Errors: kInvalidArgument.
Result<spl2::Query> parse_commands(const std::string& text, const std::string& log_zone = {});

// Immutable and thread-safe.
class Condition {
 public:
  // An empty `search` holds for all events. Errors: kInvalidArgument.
  static Result<Condition> compile(const std::string& search, std::int64_t now_ns);

  // Removes the rows that do not match.
  void filter(const event::EventBatch& batch, query::RowMask& rows) const;

 private:
  query::SearchMatcherPtr matcher_;
  bool has_words_ = false;
};

}  // namespace lynxdb::pipelines
