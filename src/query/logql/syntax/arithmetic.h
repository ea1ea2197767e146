// What LogQL's arithmetic and comparisons give for two numbers.
#pragma once

#include <array>
#include <cmath>
#include <limits>
#include <utility>

#include "query/logql/syntax/ast.h"
#include "query/logql/syntax/names.h"

namespace lynxdb::logql::syntax {

constexpr bool compares(double a, CompareOp op, double b) {
  const std::array holds{a == b, a != b, (a < b), a <= b, (a > b), a >= b};  // By CompareOp.
  return holds[std::to_underlying(op)];
}

// A comparison gives 1 or 0. `op` is no set operator.
inline double operator_result(BinaryOp op, double a, double b) {
  using enum BinaryOp;
  if (op == kAdd) return a + b;
  if (op == kSubtract) return a - b;
  if (op == kMultiply) return a * b;
  if (op == kDivide) return b == 0 ? std::numeric_limits<double>::quiet_NaN() : a / b;
  if (op == kModulo) return std::fmod(a, b);
  if (op == kPower) return std::pow(a, b);
  const auto comparison = static_cast<CompareOp>(std::to_underlying(op) - std::to_underlying(kEq));
  return compares(a, comparison, b) ? 1 : 0;
}

}  // namespace lynxdb::logql::syntax
