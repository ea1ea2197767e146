// The command `regex`: rows whose field matches.
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::query {
namespace {

class RegexCondition final : public ScalarCondition {
 public:
  explicit RegexCondition(RegexPtr regex) : regex_(std::move(regex)) {}
  bool text(std::string_view text) const override { return regex_->matches(text); }

 private:
  RegexPtr regex_;
};

}  // namespace

Result<TransformPtr> make_regex(const spl2::RegexCommand& command) {
  const RegexCondition condition(TRY(Regex::compile(command.regex, false, command.rules)));
  return make_transform([command, condition](event::EventBatch batch) {
    RowMask passing(batch.rows(), true);
    keep_passing(*resolve_field(batch, command.field), condition, passing);
    RowMask kept = passing;
    if (command.negated) {
      kept = RowMask(batch.rows(), true);
      kept.subtract(passing);
    }
    if (kept.count() == batch.rows()) return batch;
    return batch.take(kept.selected());
  });
}

}  // namespace lynxdb::query
