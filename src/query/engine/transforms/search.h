// The search language on batches: which rows match (docs/guide/search.md).
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/transforms/row_mask.h"
#include "query/expression/nodes/expression.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// A compiled search expression. Immutable, thread-safe.
class SearchMatcher {
 public:
  virtual ~SearchMatcher() = default;
  // Takes the rows that do not match out of `mask`; looks at rows of the mask only.
  virtual void filter(const event::EventBatch& batch, RowMask& mask) const = 0;
};

using SearchMatcherPtr = std::shared_ptr<const SearchMatcher>;

// A matcher whose filter() is this function.
template <typename Filter>
SearchMatcherPtr matcher_of(Filter function) {
  struct Made final : SearchMatcher {
    explicit Made(Filter given) : run(std::move(given)) {}
    void filter(const event::EventBatch& batch, RowMask& mask) const override { run(batch, mask); }
    const Filter run;
  };
  return std::make_shared<Made>(std::move(function));
}

// Matches the rows for which the condition is true.
SearchMatcherPtr condition_matcher(ExpressionPtr condition);

// `now_ns` gives relative times (`_time>-1h`) their meaning.
SearchMatcherPtr make_matcher(const spl2::SearchExpr& expr, std::int64_t now_ns);

// Strings that the `_raw` of every matching event contains, ASCII case ignored: the longest few
// pieces of text terms that all must match. Empty when nothing is certain. Of a string with several
// lines it contains one of these: the forms of a piece that may be written in several ways.
std::vector<std::string> required_literals(const spl2::SearchExpr& expr);

}  // namespace lynxdb::query
