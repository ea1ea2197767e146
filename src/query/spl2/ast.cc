#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

Op mirrored(Op op) {
  if (op == Op::kLt || op == Op::kGt) return op == Op::kLt ? Op::kGt : Op::kLt;
  if (op == Op::kLe || op == Op::kGe) return op == Op::kLe ? Op::kGe : Op::kLe;
  return op;
}

void collect_field_names(const Expr& expr, std::set<std::string>& names) {
  if (expr.kind == ExprKind::kField) names.insert(expr.name);
  for (const ExprPtr& arg : expr.args) collect_field_names(*arg, names);
}

CommandNode::CommandNode() = default;
CommandNode::CommandNode(const CommandNode&) = default;
CommandNode::CommandNode(CommandNode&&) noexcept = default;
CommandNode& CommandNode::operator=(const CommandNode&) = default;
CommandNode& CommandNode::operator=(CommandNode&&) noexcept = default;
CommandNode::~CommandNode() = default;

}  // namespace lynxdb::spl2
