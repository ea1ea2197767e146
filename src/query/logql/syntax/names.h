// How LogQL spells its operators and functions. Each table is in the order of its enum.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "platform/base/text.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql::syntax {

inline constexpr std::array<std::string_view, 4> kMatchOps = {"=", "!=", "=~", "!~"};
inline constexpr std::array<std::string_view, 6> kCompareOps = {"==", "!=", "<", "<=", ">", ">="};
inline constexpr std::array<std::string_view, 3> kLineFilterOps = {"|=", "|~", "|>"};
inline constexpr std::array<std::string_view, 3> kNegatedLineFilterOps = {"!=", "!~", "!>"};
inline constexpr std::array<std::string_view, 11> kStageNames = {
    "json",        "logfmt",       "pattern", "regexp", "unpack", "decolorize",
    "line_format", "label_format", "drop",    "keep",   "unwrap"};
inline constexpr std::array<std::string_view, 15> kBinaryOps = {
    "+", "-", "*", "/", "%", "^", "==", "!=", "<", "<=", ">", ">=", "and", "or", "unless"};
inline constexpr std::array<std::string_view, 15> kRangeFunctions = {
    "count_over_time",   "rate",
    "bytes_over_time",   "bytes_rate",
    "absent_over_time",  "rate_counter",
    "sum_over_time",     "avg_over_time",
    "min_over_time",     "max_over_time",
    "first_over_time",   "last_over_time",
    "stddev_over_time",  "stdvar_over_time",
    "quantile_over_time"};
inline constexpr std::array<std::string_view, 11> kVectorFunctions = {
    "sum",    "avg",  "min",     "max",  "count",    "stddev",
    "stdvar", "topk", "bottomk", "sort", "sort_desc"};

template <typename Enum, std::size_t Size>
constexpr std::string_view name_in(const std::array<std::string_view, Size>& names, Enum value) {
  return names[static_cast<std::size_t>(value)];
}

// Ignores case.
template <typename Enum, std::size_t Size>
constexpr std::optional<Enum> find_in(const std::array<std::string_view, Size>& names,
                                      std::string_view name) {
  for (std::size_t i = 0; i < Size; ++i)
    if (base::equal_ignoring_case(names[i], name)) return static_cast<Enum>(i);
  return std::nullopt;
}

constexpr bool is_comparison(BinaryOp op) { return op >= BinaryOp::kEq && op <= BinaryOp::kGe; }
constexpr bool is_set_operator(BinaryOp op) { return op >= BinaryOp::kAnd; }

// A higher one binds tighter.
constexpr int precedence_of(BinaryOp op) {
  if (op == BinaryOp::kOr) return 1;
  if (is_set_operator(op)) return 2;
  if (is_comparison(op)) return 3;
  if (op == BinaryOp::kAdd || op == BinaryOp::kSubtract) return 4;
  return op == BinaryOp::kPower ? 6 : 5;
}

}  // namespace lynxdb::logql::syntax
