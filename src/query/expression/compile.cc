#include "query/expression/compile.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "platform/base/suggest.h"
#include "query/execution/error_place.h"
#include "query/execution/expression_memory.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/spl2/expressions/call_rewrites.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::query {

using spl2::Expr;
using spl2::ExprKind;
using spl2::Op;

namespace {

// Operator chains (`a + a + ...`) nest without parentheses, so the parser's limit does not bound
// them; this does, far above what anyone writes.
constexpr int kDepthMax = 1200;

// Names of aggregates, p99 and perc99.9 included.
bool is_aggregate_name(std::string_view name) {
  if (std::ranges::contains(spl2::aggregate_names(), name)) return true;
  for (const std::string_view prefix : {"perc", "p"})
    if (name.starts_with(prefix) && name.size() > prefix.size())
      return name.find_first_not_of("0123456789.", prefix.size()) == std::string_view::npos;
  return false;
}

Error unknown_function(const Expr& call) {
  if (is_aggregate_name(call.name))
    return {ErrorCode::kInvalidArgument,
            call.name + "() is an aggregate and cannot be computed row by row",
            "stats " + call.call_text + " AS x, or eventstats " + call.call_text +
                " AS x to keep the rows, then x"};
  return {ErrorCode::kInvalidArgument, "unknown function '" + call.name + "'",
          base::suggest(call.name, scalar_function_names()).value_or("")};
}

Error wrong_count(const Function& function, std::size_t given) {
  std::string expected = std::to_string(function.arguments_min);
  if (function.arguments_max >= kManyArguments)
    expected = "at least " + expected;
  else if (function.arguments_max != function.arguments_min)
    expected += " to " + std::to_string(function.arguments_max);
  return {ErrorCode::kInvalidArgument, std::string(function.name) + "() takes " + expected +
                                           " argument" + (expected == "1" ? "" : "s") + ", not " +
                                           std::to_string(given)};
}

bool is_wide_literal(const spl2::ExprPtr& expr) {
  return expr->kind == ExprKind::kLiteral && !expr->name.empty();
}

bool rounds_to_smallest_int(const spl2::ExprPtr& expr) {
  const auto* text = std::get_if<std::string>(&expr->literal);
  return text != nullptr && text->starts_with("-922337203685477") && spl2::is_wide_integer(*text);
}

WideIntegers wide_integers_of(const Expr& expr) {
  if (!expr.rules.compares_wide_integers()) return WideIntegers::kRounded;
  const bool compares = expr.kind == ExprKind::kCompare || expr.kind == ExprKind::kBetween ||
                        expr.kind == ExprKind::kIn;
  return compares && std::ranges::any_of(expr.args, is_wide_literal) ? WideIntegers::kLiteral
                                                                     : WideIntegers::kExact;
}

// No event has such a field.
constexpr std::string_view kSubjectField = "\x01subject";

// Evaluates `body` with the values of `subject` in kSubjectField.
class WithSubject final : public Expression {
 public:
  WithSubject(ExpressionPtr subject, ExpressionPtr body)
      : Expression({std::move(subject), std::move(body)}) {}

  ColumnPtr evaluate(const EventBatch& batch) const override {
    EventBatch wider = batch;
    wider.set(kSubjectField, operands()[0]->evaluate(batch));
    return operands()[1]->evaluate(wider);
  }
  void collect_fields(std::set<std::string>& fields) const override {
    Expression::collect_fields(fields);
    fields.erase(std::string(kSubjectField));
  }
};

// Of `case(f(x) IN (...), a, f(x) IN (...), b)`: the same with kSubjectField in place of `f(x)`.
std::optional<Expr> without_shared_subject(const Expr& call) {
  if (call.kind != ExprKind::kCall || call.name != "case" || call.args.size() < 4) return {};
  Expr shared = call;
  for (std::size_t i = 0; i + 1 < call.args.size(); i += 2) {
    Expr test = *call.args[i];
    if (test.kind != ExprKind::kIn || test.args[0]->kind != ExprKind::kCall ||
        test.args[0]->name == "tonumber" || spl2::is_random(*test.args[0]) ||
        spl2::to_text(*test.args[0]) != spl2::to_text(*call.args[0]->args[0]))
      return {};
    test.args[0] = spl2::field_node(std::string(kSubjectField));
    shared.args[i] = std::make_shared<Expr>(std::move(test));
  }
  return shared;
}

class Compiler {
 public:
  Compiler(std::int64_t now_ns, const std::set<std::string>& upstream_columns)
      : now_ns_(now_ns), upstream_columns_(upstream_columns) {}

  Result<ExpressionPtr> compile(const Expr& expr, int depth) const {
    if (depth > kDepthMax)
      return placed(Error{ErrorCode::kInvalidArgument, "expression is nested too deeply"},
                    expr.span);
    if (expr.kind == ExprKind::kLiteral) return make_literal(literal_value(expr.literal));
    if (expr.kind == ExprKind::kField) return make_field(expr.name);
    if (expr.kind == ExprKind::kCall && upstream_columns_.contains(expr.call_text))
      return make_field(expr.call_text);

    if (const std::optional<Expr> body = without_shared_subject(expr)) {
      ExpressionPtr subject = TRY(compile(*expr.args[0]->args[0], depth + 2));
      return ExpressionPtr(
          std::make_shared<WithSubject>(std::move(subject), TRY(compile(*body, depth))));
    }

    std::vector<ExpressionPtr> args;
    args.reserve(expr.args.size());
    bool constant = expr.name != "random";
    const bool keeps_digits = wide_integers_of(expr) == WideIntegers::kLiteral;
    for (const spl2::ExprPtr& arg : expr.args) {
      args.push_back(TRY(keeps_digits ? with_digits(arg, depth + 1) : compile(*arg, depth + 1)));
      constant = constant && constant_value(*args.back());
    }
    constant = constant && is_quick_to_fold(expr, args);
    ExpressionPtr node = TRY(placed(build(expr, std::move(args)), expr.span));
    if (!constant) return node;
    Value folded = node->evaluate(EventBatch(1))->value(0);
    // The value may have been too large, which only a running query can report.
    if (folded.is_null() && expr.kind == ExprKind::kCall) return node;
    return make_literal(std::move(folded));
  }

 private:
  // An operand of a comparison with an integer beyond 64 bits, which must not become a float.
  Result<ExpressionPtr> with_digits(const spl2::ExprPtr& operand, int depth) const {
    if (is_wide_literal(operand)) return make_literal(Value::string(operand->name));
    const bool converts = operand->kind == ExprKind::kCall && operand->name == "tonumber" &&
                          operand->args.size() == 1 &&
                          !upstream_columns_.contains(operand->call_text);
    return compile(converts ? *operand->args[0] : *operand, depth);
  }

  ExpressionPtr in_by_comparisons(const Expr& expr, const std::vector<ExpressionPtr>& args) const {
    std::vector<ExpressionPtr> ways{make_literal(Value::boolean(false))};
    for (std::size_t i = 1; i < args.size(); ++i)
      ways.push_back(make_compare(Op::kEq, args[0], args[i], now_ns_));
    ExpressionPtr any = make_or(std::move(ways));
    return expr.negated ? make_not(std::move(any)) : any;
  }

  // Compiling has no deadline, and replacing all matches can take quadratic time.
  static bool is_quick_to_fold(const Expr& expr, const std::vector<ExpressionPtr>& constants) {
    constexpr std::size_t kFoldedBytesMax = 1024;
    return (expr.name != "replace" && expr.name != "sed") || constants.empty() ||
           (expr.name == "replace" &&
            made_bytes(constants[0]->evaluate(EventBatch(1))->view(0)) <= kFoldedBytesMax);
  }

  Result<ExpressionPtr> build(const Expr& expr, std::vector<ExpressionPtr> args) const {
    switch (expr.kind) {
      case ExprKind::kCall:
        return call(expr, std::move(args));
      case ExprKind::kAnd:
        return any_constant(args, false) ? make_literal(Value::boolean(false))
                                         : make_and(std::move(args));
      case ExprKind::kOr:
        return any_constant(args, true) ? make_literal(Value::boolean(true))
                                        : make_or(std::move(args));
      case ExprKind::kNot:
        return make_not(std::move(args[0]));
      case ExprKind::kNegate:
        return make_negate(std::move(args[0]));
      case ExprKind::kCompare:
        return make_compare(expr.op, std::move(args[0]), std::move(args[1]), now_ns_,
                            wide_integers_of(expr));
      case ExprKind::kArithmetic:
        return make_arithmetic(expr.op, args[0], args[1], expr.rules);
      case ExprKind::kCoalesce:
        return make_coalesce(std::move(args));
      case ExprKind::kIn:
        if (expr.rules.compares_wide_integers() &&
            std::ranges::any_of(expr.args, rounds_to_smallest_int))
          return in_by_comparisons(expr, args);
        return make_in(std::move(args), expr.negated, now_ns_);
      case ExprKind::kBetween:
        return make_between(std::move(args), expr.negated, now_ns_, wide_integers_of(expr));
      case ExprKind::kLike:
      case ExprKind::kILike:
        return make_like(std::move(args[0]), std::move(args[1]), expr.kind == ExprKind::kILike,
                         expr.negated, expr.rules);
      case ExprKind::kIsNull:
        return make_is_null(std::move(args[0]), expr.negated);
      case ExprKind::kRegex:
        return placed(make_regex_match(args[0], args[1], expr.negated, expr.rules),
                      expr.args[1]->span);
      case ExprKind::kLiteral:
      case ExprKind::kField:
        break;
    }
    return Error{ErrorCode::kInvalidArgument, "unknown kind of expression"};
  }

  // A false operand decides an AND, a true one an OR, whatever the others are.
  static bool any_constant(const std::vector<ExpressionPtr>& args, bool wanted) {
    return std::any_of(args.begin(), args.end(), [&](const ExpressionPtr& arg) {
      return truth(constant_value(*arg).value_or(Value())) == wanted;
    });
  }

  Result<ExpressionPtr> call(const Expr& expr, std::vector<ExpressionPtr> args) const {
    const Function* function = find_function(expr.name);
    // Where one argument does not mean the aggregate, the parser has added a second.
    const bool is_aggregate = (expr.name == "sum" || expr.name == "avg") && args.size() == 1;
    if (function == nullptr || is_aggregate) return unknown_function(expr);
    if (args.size() < function->arguments_min || args.size() > function->arguments_max)
      return wrong_count(*function, args.size());
    return function->build(std::move(args), {.now_ns = now_ns_,
                                             .rules = expr.rules,
                                             .as_splunk = expr.as_splunk,
                                             .written = expr.args});
  }

  std::int64_t now_ns_;
  const std::set<std::string>& upstream_columns_;
};

}  // namespace

Value literal_value(const spl2::Literal& literal) {
  struct Visitor {
    Value operator()(std::monostate) const { return {}; }
    Value operator()(bool v) const { return Value::boolean(v); }
    Value operator()(std::int64_t v) const { return Value::integer(v); }
    Value operator()(double v) const { return Value::floating(v); }
    Value operator()(const std::string& v) const { return Value::string(v); }
  };
  return std::visit(Visitor{}, literal);
}

Result<ExpressionPtr> compile(const Expr& expr, std::int64_t now_ns,
                              const std::set<std::string>& upstream_columns) {
  return Compiler(now_ns, upstream_columns).compile(expr, 0);
}

}  // namespace lynxdb::query
