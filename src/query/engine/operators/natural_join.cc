#include "query/engine/operators/natural_join.h"

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "query/engine/rows/batch_spool.h"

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

class NaturalJoin final : public Operator {
 public:
  NaturalJoin(OperatorPtr left, OpenPipeline open_right, spl2::JoinCommand command,
              Execution& execution)
      : left_(std::move(left)),
        open_right_(std::move(open_right)),
        command_(std::move(command)),
        execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (rows_ == nullptr) TRY(start());
    std::optional<event::EventBatch> batch = TRY(rows_->next());
    if (batch) batch->remove(kAllRowsKey);
    return batch;
  }

 private:
  Result<> start() {
    auto left = std::make_unique<SpooledJoinSide>(execution_);
    auto right = std::make_unique<SpooledJoinSide>(execution_);
    TRY(left->fill(*left_));
    const OperatorPtr right_input = TRY(open_right_());
    TRY(right->fill(*right_input));
    // The time of an event is no key, but that of a bucket is.
    const bool are_tables = !left->has(event::kRaw) && !right->has(event::kRaw);
    command_.fields = {kAllRowsKey};
    for (const std::string& name : left->names()) {
      const bool is_internal = name.starts_with('_') || name < " ";
      if (right->has(name) && (!is_internal || (name == event::kTime && are_tables)))
        command_.fields.push_back(name);
    }
    OperatorPtr partners = std::move(right);
    if (command_.matches_max > 0)
      partners =
          make_dedup(std::move(partners), {command_.matches_max, command_.fields}, execution_);
    const auto open = [&](const TransformPtr& /*filter*/) -> Result<OperatorPtr> {
      return std::move(partners);
    };
    rows_ = TRY(make_join(std::move(left), open, command_, execution_));
    return {};
  }

  OperatorPtr left_;
  OpenPipeline open_right_;
  spl2::JoinCommand command_;
  Execution& execution_;
  OperatorPtr rows_;
};

}  // namespace

OperatorPtr make_natural_join(OperatorPtr left, OpenPipeline open_right,
                              const spl2::JoinCommand& command, Execution& execution) {
  return std::make_unique<NaturalJoin>(std::move(left), std::move(open_right), command, execution);
}

}  // namespace lynxdb::query
