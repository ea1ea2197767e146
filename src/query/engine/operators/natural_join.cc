#include "query/engine/operators/natural_join.h"

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "query/engine/rows/batch_spool.h"
#include "query/engine/rows/from_function.h"

namespace lynxdb::query {
namespace {

constexpr const char* kAllRowsKey = "_join_all";

// Gives the rows again, each with the same value in kAllRowsKey.
class SpooledJoinSide final : public Operator {
 public:
  explicit SpooledJoinSide(Execution& execution) : rows_(execution, "join") {}

  Result<> fill(Operator& input) {
    while (const std::optional<event::EventBatch> batch = TRY(input.next())) {
      for (const event::Field& field : batch->fields())
        if (field.column->null_count() < batch->rows()) names_.insert(field.name);
      TRY(rows_.add(*batch));
    }
    return rows_.finish();
  }

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(rows_.next());
    if (batch)
      batch->set(kAllRowsKey, event::Column::constant(event::Value::integer(1), batch->rows()));
    return batch;
  }

  bool has(std::string_view name) const { return names_.contains(std::string(name)); }
  const std::set<std::string>& names() const { return names_; }

 private:
  BatchSpool rows_;
  std::set<std::string> names_;
};

Result<OperatorPtr> open_natural_join(Operator& left_input, const OpenPipeline& open_right,
                                      spl2::JoinCommand command, Execution& execution) {
  auto left = std::make_unique<SpooledJoinSide>(execution);
  auto right = std::make_unique<SpooledJoinSide>(execution);
  TRY(left->fill(left_input));
  const OperatorPtr right_input = TRY(open_right());
  TRY(right->fill(*right_input));
  // The time of an event is no key, but that of a bucket is.
  const bool are_tables = !left->has(event::kRaw) && !right->has(event::kRaw);
  command.fields = {kAllRowsKey};
  for (const std::string& name : left->names()) {
    const bool is_internal = name.starts_with('_') || name < " ";
    if (right->has(name) && (!is_internal || (name == event::kTime && are_tables)))
      command.fields.push_back(name);
  }
  OperatorPtr partners = std::move(right);
  if (command.matches_max > 0)
    partners = make_dedup(std::move(partners), {command.matches_max, command.fields}, execution);
  const auto open = [&](const TransformPtr& /*filter*/) -> Result<OperatorPtr> {
    return std::move(partners);
  };
  return without_field(TRY(make_join(std::move(left), open, command, execution)), kAllRowsKey);
}

}  // namespace

OperatorPtr make_natural_join(OperatorPtr left, OpenPipeline open_right,
                              const spl2::JoinCommand& command, Execution& execution) {
  return make_lazy(
      execution, [left = std::move(left), open_right = std::move(open_right), command, &execution] {
        return open_natural_join(*left, open_right, command, execution);
      });
}

}  // namespace lynxdb::query
