#include "query/engine/run/unquoted_values.h"

#include <fmt/format.h>

#include <atomic>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {

struct UnquotedValues::Comparison {
  std::string left;
  std::string op;
  std::string right;
  std::atomic<bool> rows{false};
  std::atomic<bool> exists{false};
};

void UnquotedValues::collect(const spl2::Expr& condition,
                             std::vector<std::shared_ptr<Comparison>>& comparisons) {
  using enum spl2::ExprKind;
  if (condition.kind == kAnd || condition.kind == kOr || condition.kind == kNot) {
    for (const spl2::ExprPtr& arg : condition.args) collect(*arg, comparisons);
    return;
  }
  const bool equality = condition.kind == kCompare &&
                        (condition.op == spl2::Op::kEq || condition.op == spl2::Op::kNe);
  if (!equality || condition.args[0]->kind != kField || condition.args[1]->kind != kField) return;
  auto comparison = std::make_shared<Comparison>();
  comparison->left = condition.args[0]->name;
  comparison->op = condition.op == spl2::Op::kEq ? "=" : "!=";
  comparison->right = condition.args[1]->name;
  comparisons.push_back(std::move(comparison));
}

TransformPtr UnquotedValues::watch(const spl2::Command& command, TransformPtr where) {
  const auto* node = std::get_if<spl2::WhereCommand>(&command.node);
  if (node == nullptr) return where;
  std::vector<std::shared_ptr<Comparison>> comparisons;
  collect(*node->expr, comparisons);
  if (comparisons.empty()) return where;
  comparisons_.insert(comparisons_.end(), comparisons.begin(), comparisons.end());
  return make_transform([where = std::move(where), comparisons](event::EventBatch batch) {
    for (const auto& comparison : comparisons) {
      if (batch.rows() == 0 || comparison->exists.load(std::memory_order_relaxed)) continue;
      comparison->rows.store(true, std::memory_order_relaxed);
      const event::ColumnPtr column = resolve_field(batch, comparison->right);
      std::size_t row = 0;
      while (row < batch.rows() && column->is_null(row)) ++row;
      if (row < batch.rows()) comparison->exists.store(true, std::memory_order_relaxed);
    }
    return where->apply(std::move(batch));
  });
}

std::vector<std::string> UnquotedValues::hints() const {
  std::vector<std::string> hints;
  for (const auto& comparison : comparisons_) {
    if (!comparison->rows.load() || comparison->exists.load()) continue;
    hints.push_back(fmt::format("no event has a field '{1}' (if it is text: {0}{2}\"{1}\")",
                                comparison->left, comparison->right, comparison->op));
  }
  return hints;
}

}  // namespace lynxdb::query
