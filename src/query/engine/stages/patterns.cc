// patterns: workers count the messages' templates; these become patterns once all counts are
// together.
#include <utility>

#include "query/engine/operators/pattern_rows.h"
#include "query/engine/stages/messages.h"
#include "query/engine/stages/stage.h"
#include "query/expression/functions/templates.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/field.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

// Names that no event has.
const std::string kMessageField = "message" + std::string(250, '_');
const std::string kTemplateField = "template" + kMessageField;

}  // namespace

Result<StagePtr> make_stage(const spl2::PatternsCommand& command, const CompileContext& context) {
  AggregationSpec spec;
  spec.command = "patterns";
  const std::vector<std::string> columns = command.columns();
  for (const std::string& field : command.by) {
    if (std::ranges::count(columns, field) > 1)
      return Error{ErrorCode::kInvalidArgument,
                   "patterns: the result has a column '" + field + "' of its own",
                   "rename " + field + " AS another_name"};
    spec.keys.push_back(TRY(field_key(field, context)));
  }
  spec.keys_by_text = command.by.size();
  spec.keys.push_back({TRY(field_key(kTemplateField, context)).expr, "pattern"});
  spec.calls = {TRY(field_call("count", "", "count")),
                TRY(field_call("min", "_time", "first_seen")),
                TRY(field_call("max", "_time", "last_seen"))};
  if (command.has_samples) spec.calls.push_back(TRY(field_call("newest", kMessageField, "sample")));
  spec.prepare = [field = command.field, has_samples = command.has_samples,
                  memo = hold_template_memo()](EventBatch batch) {
    const event::ColumnPtr texts =
        field.empty() ? compute_field(batch, event::kComputedMessage) : resolve_field(batch, field);
    if (has_samples) batch.set(kMessageField, messages_of(texts));
    batch.set(kTemplateField, message_templates(texts, /*with_exceptions=*/true));
    return std::vector{std::move(batch)};
  };
  return make_finishing_stage(
      std::move(spec),
      [command](const OpenPipeline& groups, Execution& execution) -> Result<OperatorPtr> {
        return std::move(TRY(join_templates({groups}, command, execution)).front());
      });
}

}  // namespace lynxdb::query
