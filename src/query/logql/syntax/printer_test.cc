// Printed text parses to the tree that it was printed from.
#include "query/logql/syntax/printer.h"

#include <gtest/gtest.h>

#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include "platform/base/random.h"
#include "platform/base/utf8.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql {
namespace {

// Random trees, and their descriptions in prefix notation, which owe nothing to the printer.
class TreeMaker {
 public:
  explicit TreeMaker(std::uint64_t seed) : random_(seed) {}

  ExprPtr series(int depth) {
    if (depth == 0) return random_.chance(50) ? boxed(VectorLiteral{number()}) : boxed(range());
    BinaryOperation operation{static_cast<BinaryOp>(random_.below(15)), series(depth - 1),
                              series(static_cast<int>(random_.below(depth)))};
    if (operation.op < BinaryOp::kAnd && random_.chance(30))
      operation.right = boxed(NumberLiteral{number()});
    if (random_.chance(50)) std::swap(operation.left, operation.right);
    return boxed(std::move(operation));
  }

  static std::string described(const Expr& expr) {
    if (const auto* operation = std::get_if<BinaryOperation>(&expr.node)) {
      return std::to_string(static_cast<int>(operation->op)) + "(" + described(*operation->left) +
             "," + described(*operation->right) + ")";
    }
    if (const auto* literal = std::get_if<NumberLiteral>(&expr.node))
      return "n" + described(literal->value);
    if (const auto* literal = std::get_if<VectorLiteral>(&expr.node))
      return "v" + described(literal->value);
    const auto& aggregation = std::get<RangeAggregation>(expr.node);
    return std::to_string(aggregation.range_ns) + "," + std::to_string(aggregation.offset_ns) +
           "," + described(std::get<LabelFilter>(aggregation.logs.stages.at(0).node));
  }

 private:
  static ExprPtr boxed(decltype(Expr::node) node) {
    return std::make_shared<const Expr>(Expr{std::move(node)});
  }

  static std::string described(double value) {
    return std::isnan(value) ? "nan" : std::to_string(std::bit_cast<std::uint64_t>(value));
  }

  static std::string described(const LabelFilter& filter) {
    std::string text = std::to_string(static_cast<int>(filter.kind)) + "," +
                       std::to_string(static_cast<int>(filter.op)) + "," + filter.matcher.value +
                       "," + described(filter.number) + "(";
    for (const LabelFilter& part : filter.parts) text += described(part);
    return text + ")";
  }

  double number() {
    using Limits = std::numeric_limits<double>;
    constexpr std::array kSpecial = {Limits::quiet_NaN(), Limits::infinity(), -Limits::infinity(),
                                     -0.0, -2.0};
    return random_.chance(50) ? kSpecial[random_.below(kSpecial.size())]
                              : std::bit_cast<double>(random_.next());
  }

  std::int64_t nanoseconds() {
    auto ns = static_cast<std::int64_t>(random_.between(1, 9999));
    for (auto zeros = random_.below(14); zeros > 0; --zeros) ns *= 10;
    return ns;
  }

  LabelFilter filter(int depth) {
    using enum LabelFilter::Kind;
    LabelFilter made{.kind = static_cast<LabelFilter::Kind>(random_.between(depth > 0 ? 0 : 2, 6)),
                     .matcher = {"a"}};
    if (made.kind == kAnd || made.kind == kOr) {
      for (auto count = random_.between(2, 3); count > 0; --count)
        made.parts.push_back(filter(depth - 1));
    } else if (made.kind == kText || made.kind == kIp) {
      for (auto count = random_.below(6); count > 0; --count)
        made.matcher.value += static_cast<char>(random_.next());
    } else {
      made.op = static_cast<CompareOp>(random_.below(6));
      made.number =
          static_cast<double>(nanoseconds()) * (made.kind != kBytes && random_.chance(50) ? -1 : 1);
    }
    return made;
  }

  RangeAggregation range() {
    return {.logs = {{{"a", MatchOp::kEqual, "b"}}, {{filter(3)}}},
            .range_ns = nanoseconds(),
            .offset_ns = nanoseconds() * (static_cast<std::int64_t>(random_.below(3)) - 1)};
  }

  base::Random random_;
};

TEST(LogqlPrinter, RandomTreesComeBackFromTheirText) {
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    const ExprPtr tree = TreeMaker(seed).series(static_cast<int>(seed % 5));
    const std::string text = to_text(*tree);
    ASSERT_TRUE(base::is_utf8(text));
    const auto parsed = parse(text);
    ASSERT_TRUE(parsed) << text << ": " << parsed.error().message;
    ASSERT_EQ(TreeMaker::described(**parsed), TreeMaker::described(*tree)) << text;
  }
}

TEST(LogqlPrinter, KeepsALineFilterApartFromAListOfLabels) {
  auto stages = parse_stages(R"(| drop a | json != "b")").value();
  stages.erase(stages.begin() + 1);
  EXPECT_EQ(to_text(std::span<const Stage>(stages)), R"(| drop a |= "" != "b")");
}

}  // namespace
}  // namespace lynxdb::logql
