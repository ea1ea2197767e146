#include "query/logql/syntax/parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <variant>

#include "platform/base/numbers.h"
#include "platform/base/suggest.h"
#include "query/logql/syntax/arithmetic.h"
#include "query/logql/syntax/log_parser.h"
#include "query/logql/syntax/names.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/syntax/range_parser.h"
#include "query/logql/syntax/token_reader.h"

namespace lynxdb::logql::syntax {
namespace {

// The sign belongs to the literal, so -2^2 is 4.
Result<double> read_signed(TokenReader& in) {
  const bool is_negative = in.minus_sign();
  const double value = TRY(
      read_unsigned(in, "numbers have no unit here, and only they take a sign: write -1 * ..."));
  return is_negative ? -value : value;
}

// --- Operators

// Like Loki, this accepts and ignores modifiers that mean nothing to the operator.
Result<BinaryOperation> read_modifiers(TokenReader& in, BinaryOp op) {
  BinaryOperation operation{.op = op};
  operation.returns_bool = in.accept("bool") && is_comparison(op);
  operation.matching = TRY(read_grouping(in, "on", "ignoring"));
  const bool is_left = in.at("group_left");
  if (!is_left && !in.at("group_right")) return operation;
  if (!operation.matching) return in.expected("`on` or `ignoring`", "write on (...) group_left");
  in.next();
  std::vector<std::string> included;
  if (in.at("(")) included = TRY(read_label_names(in));
  if (is_set_operator(op)) return operation;
  operation.many = is_left ? BinaryOperation::Many::kLeft : BinaryOperation::Many::kRight;
  operation.included = std::move(included);
  return operation;
}

Error unknown_function(const Token& name, bool is_call) {
  std::vector<std::string_view> known{"vector", "label_replace"};
  known.insert(known.end(), kRangeFunctions.begin(), kRangeFunctions.end());
  known.insert(known.end(), kVectorFunctions.begin(), kVectorFunctions.end());
  const auto nearest = base::suggest(name.text, known);
  return error_at(name.span,
                  is_call ? fmt::format("the function `{}` is not supported", name.text)
                          : fmt::format("expected a selector or a function, found `{}`", name.text),
                  nearest ? fmt::format("did you mean `{}`?", *nearest)
                          : "a query looks like {app=\"a\"} or sum(rate({app=\"a\"}[5m]))");
}

// --- Expressions

struct Subtree {
  ExprPtr expr;
  std::size_t depth = 1;

  const NumberLiteral* number() const { return std::get_if<NumberLiteral>(&expr->node); }
};

Result<> refuse_logs(const Subtree& operand) {
  if (!std::holds_alternative<LogQuery>(operand.expr->node)) return {};
  return error_at(operand.expr->span, "expected a metric query, found a log query",
                  "count its lines with count_over_time(... [5m])");
}

Result<> refuse_number(const Subtree& operand) {
  if (operand.number() == nullptr) return {};
  return error_at(operand.expr->span, "expected series, found a number", "write vector(NUMBER)");
}

class ExpressionReader {
 public:
  explicit ExpressionReader(TokenReader& in) : in_(in) {}

  // Reads operators of at least this precedence.
  Result<Subtree> expression(int precedence_min = 0) {
    const Token& first = in_.peek();
    Subtree left = TRY(operand());
    while (true) {
      const auto op = find_in<BinaryOp>(kBinaryOps, in_.peek().text);
      if (!op || precedence_of(*op) < precedence_min) return left;
      TRY(refuse_logs(left));
      in_.next();
      BinaryOperation operation = TRY(read_modifiers(in_, *op));
      const Subtree right = TRY(*op == BinaryOp::kPower ? nested(precedence_of(*op))
                                                        : expression(precedence_of(*op) + 1));
      left = TRY(combine(first, std::move(operation), left, right));
    }
  }

 private:
  Result<Subtree> nested(int precedence_min = 0) {
    TRY(in_.enter());
    auto subtree = expression(precedence_min);
    in_.leave();
    return subtree;
  }

  Subtree leaf(const Token& first, decltype(Expr::node) node) const {
    return {std::make_shared<const Expr>(Expr{std::move(node), in_.span_from(first)})};
  }

  Result<Subtree> branch(const Token& first, decltype(Expr::node) node, std::size_t depth_below) {
    Subtree subtree = leaf(first, std::move(node));
    subtree.depth = depth_below + 1;
    if (subtree.depth <= kTreeDepthMax && ++operations_ <= kOperationsMax) return subtree;
    return error_at(subtree.expr->span,
                    fmt::format("the query has more than {} operations, or a chain of {}",
                                kOperationsMax, kTreeDepthMax),
                    "split it into several queries");
  }

  Result<Subtree> combine(const Token& first, BinaryOperation operation, const Subtree& left,
                          const Subtree& right) {
    TRY(refuse_logs(right));
    if (is_set_operator(operation.op)) {
      TRY(refuse_number(left));
      TRY(refuse_number(right));
    }
    if (left.number() != nullptr && right.number() != nullptr)
      return leaf(first, NumberLiteral{operator_result(operation.op, left.number()->value,
                                                       right.number()->value)});
    operation.left = left.expr;
    operation.right = right.expr;
    return branch(first, std::move(operation), std::max(left.depth, right.depth));
  }

  Result<Subtree> operand() {
    const Token& first = in_.peek();
    if (in_.at("{")) return log_query();
    if (in_.accept("(")) {
      Subtree inner = TRY(nested());
      TRY(in_.expect(")", "close the parenthesis"));
      return inner;
    }
    if (in_.at(Token::Kind::kQuantity) || in_.at("-") || in_.at("+") || read_number(first.text))
      return leaf(first, NumberLiteral{TRY(read_signed(in_))});
    if (!in_.at(Token::Kind::kWord))
      return in_.expected("a query", "start with a selector, such as {app=\"checkout\"}");
    if (const auto function = find_in<RangeFunction>(kRangeFunctions, first.text))
      return range_aggregation(*function);
    if (const auto function = find_in<VectorFunction>(kVectorFunctions, first.text))
      return vector_aggregation(*function);
    if (in_.at("approx_topk")) return vector_aggregation(VectorFunction::kTopk);
    if (in_.at("label_replace")) return label_replace();
    if (in_.at("vector")) return vector_literal();
    return unknown_function(first, in_.at("(", 1));
  }

  Result<Subtree> log_query() {
    const Token& first = in_.peek();
    LogQuery query{.selector = TRY(read_selector(in_, false))};
    query.stages = TRY(read_stages(in_));
    if (in_.at("|") || in_.at("[")) {
      return error_at(
          in_.peek().span,
          in_.at("[") ? "a range needs a range function" : "`unwrap` needs a range function",
          "write count_over_time(... [5m]) or sum_over_time(... | unwrap LABEL [5m])");
    }
    return leaf(first, std::move(query));
  }

  Result<Subtree> range_aggregation(RangeFunction function) {
    const Token& name = in_.peek();
    if (++range_aggregations_ > kRangeAggregationsMax) {
      return error_at(
          name.span,
          fmt::format("the query has more than {} range functions", kRangeAggregationsMax),
          "split it, or group one of them by a label");
    }
    return leaf(name, TRY(read_range_aggregation(in_, function)));
  }

  Result<Subtree> series_argument() {
    Subtree argument = TRY(nested());
    TRY(refuse_logs(argument));
    TRY(refuse_number(argument));
    return argument;
  }

  Result<std::uint64_t> series_count() {
    constexpr std::string_view kUsage = "write the number of series first, as in topk(10, ...)";
    const std::string_view text = in_.peek().text;
    std::int64_t count = 0;
    if (!base::read_number(text, count) || count < 1)
      return in_.expected("a positive integer", kUsage);
    in_.next();
    TRY(in_.expect(",", kUsage));
    return static_cast<std::uint64_t>(count);
  }

  Result<Subtree> vector_aggregation(VectorFunction function) {
    const Token& name = in_.next();
    VectorAggregation aggregation{.function = function, .grouping = TRY(read_grouping(in_))};
    TRY(in_.expect("(", "write the argument in parentheses"));
    if (function == VectorFunction::kTopk || function == VectorFunction::kBottomk)
      aggregation.k = TRY(series_count());
    const Subtree argument = TRY(series_argument());
    aggregation.argument = argument.expr;
    TRY(in_.expect(")", "close the parenthesis after the one argument"));
    if (!aggregation.grouping) aggregation.grouping = TRY(read_grouping(in_));
    if (function >= VectorFunction::kSort && aggregation.grouping) {
      if (!aggregation.grouping->labels.empty())
        return error_at(name.span, "sorting does not take `by` or `without`", "sort a `sum by`");
      aggregation.grouping.reset();
    }
    return branch(name, std::move(aggregation), argument.depth);
  }

  Result<Subtree> label_replace() {
    constexpr std::string_view kUsage =
        R"(write label_replace(QUERY, "target", "replacement", "source", "regex"))";
    const Token& name = in_.next();
    TRY(in_.expect("(", kUsage));
    const Subtree argument = TRY(series_argument());
    LabelReplace replace{.argument = argument.expr};
    for (std::string* text : {&replace.target, &replace.replacement, &replace.source}) {
      TRY(in_.expect(",", kUsage));
      *text = TRY(in_.string());
    }
    TRY(in_.expect(",", kUsage));
    replace.regex = TRY(in_.regex())->pattern();
    TRY(in_.expect(")", kUsage));
    return branch(name, std::move(replace), argument.depth);
  }

  Result<Subtree> vector_literal() {
    const Token& name = in_.next();
    TRY(in_.expect("(", "write vector(0)"));
    const double value = TRY(read_signed(in_));
    TRY(in_.expect(")", "vector() takes one number"));
    return leaf(name, VectorLiteral{value});
  }

  TokenReader& in_;
  std::size_t operations_ = 0;
  std::size_t range_aggregations_ = 0;
};

constexpr std::string_view kStageAdvice = "start a stage with `|`, or a line filter with `|=`";

}  // namespace
}  // namespace lynxdb::logql::syntax

namespace lynxdb::logql {

Result<ExprPtr> parse(std::string_view text) {
  auto in = TRY(syntax::TokenReader::open(text));
  ExprPtr expr = TRY(syntax::ExpressionReader(in).expression()).expr;
  TRY(in.expect_end(std::holds_alternative<LogQuery>(expr->node)
                        ? syntax::kStageAdvice
                        : "check the parentheses; stages belong inside the range function"));
  return expr;
}

Result<std::vector<Matcher>> parse_selector(std::string_view text, bool may_match_all) {
  auto in = TRY(syntax::TokenReader::open(text));
  auto matchers = TRY(syntax::read_selector(in, may_match_all));
  TRY(in.expect_end("only a selector is allowed here"));
  return matchers;
}

Result<std::vector<Stage>> parse_stages(std::string_view text) {
  auto in = TRY(syntax::TokenReader::open(text));
  auto stages = TRY(syntax::read_stages(in));
  TRY(in.expect_end(in.at("|") ? "`unwrap` needs a range function" : syntax::kStageAdvice));
  return stages;
}

}  // namespace lynxdb::logql
