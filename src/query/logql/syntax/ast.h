// The syntax tree of LogQL. Strings are unescaped. Trees are immutable once parsed.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "platform/base/error.h"

namespace lynxdb::logql {

using base::TextSpan;

// --- Log queries

enum class MatchOp : std::uint8_t { kEqual, kNotEqual, kRegex, kNotRegex };
enum class CompareOp : std::uint8_t { kEq, kNe, kLt, kLe, kGt, kGe };

// A regular expression must match the whole value. A missing label is the empty string.
struct Matcher {
  std::string name;
  MatchOp op = MatchOp::kEqual;
  std::string value{};
};

// Keeps a line that matches any of `terms`, or with `is_negated` none of them.
struct LineFilter {
  enum class Kind : std::uint8_t { kContains, kRegex, kPattern };
  struct Term {
    std::string text;
    bool is_ip = false;
  };
  Kind kind = Kind::kContains;
  bool is_negated = false;
  std::vector<Term> terms{};
};

// `label="path"`. A bare name is its own path.
struct Extraction {
  std::string label;
  std::string path;
};

struct JsonStage {
  std::vector<Extraction> extractions{};  // Empty: everything.
};
struct LogfmtStage {
  std::vector<Extraction> extractions{};  // Empty: everything.
  bool is_strict = false;
  bool keeps_empty = false;
};
struct PatternStage {
  std::string pattern;
};
struct RegexpStage {
  std::string regex;
};
struct UnpackStage {};
struct DecolorizeStage {};
struct LineFormatStage {
  std::string text;
};
struct LabelFormatStage {
  struct Assignment {
    std::string label;
    std::string text;  // A template, or with `is_rename` the old name.
    bool is_rename = false;
  };
  std::vector<Assignment> assignments{};
};

// `drop` or `keep`.
struct LabelListStage {
  bool keeps = false;
  std::vector<std::string> names{};
  std::vector<Matcher> matchers{};
};

struct LabelFilter {
  enum class Kind : std::uint8_t { kAnd, kOr, kText, kIp, kNumber, kDuration, kBytes };
  Kind kind = Kind::kText;
  std::vector<LabelFilter> parts{};  // Of kAnd and kOr: two or more.
  Matcher matcher{};                 // Of kText and kIp. The typed kinds use only its name.
  CompareOp op = CompareOp::kEq;
  double number = 0;  // A duration is in nanoseconds, a size in bytes.
};

struct Stage {
  std::variant<LineFilter, LabelFilter, JsonStage, LogfmtStage, PatternStage, RegexpStage,
               UnpackStage, DecolorizeStage, LineFormatStage, LabelFormatStage, LabelListStage>
      node;
  TextSpan span{};
};

template <typename... Nodes>
bool is_stage_of(const Stage& stage) {
  return (std::holds_alternative<Nodes>(stage.node) || ...);
}

inline bool may_change_line(const Stage& stage) {
  return is_stage_of<LineFormatStage, UnpackStage, DecolorizeStage>(stage);
}

struct LogQuery {
  std::vector<Matcher> selector{};
  std::vector<Stage> stages{};
};

// --- Metric queries

struct Expr;
using ExprPtr = std::shared_ptr<const Expr>;

struct Grouping {
  bool is_without = false;
  std::vector<std::string> labels{};
};

struct Unwrap {
  enum class Conversion : std::uint8_t { kNumber, kDuration, kBytes };
  std::string label;
  Conversion conversion = Conversion::kNumber;
  std::vector<LabelFilter> filters{};  // Those that follow it.
};

enum class RangeFunction : std::uint8_t {
  kCount,
  kRate,
  kBytes,
  kBytesRate,
  kAbsent,
  kRateCounter,
  kSum,
  kAvg,
  kMin,
  kMax,
  kFirst,
  kLast,
  kStddev,
  kStdvar,
  kQuantile,
};

struct RangeAggregation {
  RangeFunction function = RangeFunction::kCount;
  LogQuery logs{};
  std::optional<Unwrap> unwrap{};
  std::int64_t range_ns = 0;
  std::int64_t offset_ns = 0;
  double quantile = 0;
  std::optional<Grouping> grouping{};
};

enum class VectorFunction : std::uint8_t {
  kSum,
  kAvg,
  kMin,
  kMax,
  kCount,
  kStddev,
  kStdvar,
  kTopk,
  kBottomk,
  kSort,
  kSortDesc,
};

struct VectorAggregation {
  VectorFunction function = VectorFunction::kSum;
  ExprPtr argument{};
  std::uint64_t k = 0;
  std::optional<Grouping> grouping{};
};

enum class BinaryOp : std::uint8_t {
  kAdd,
  kSubtract,
  kMultiply,
  kDivide,
  kModulo,
  kPower,
  kEq,
  kNe,
  kLt,
  kLe,
  kGt,
  kGe,
  kAnd,
  kOr,
  kUnless,
};

struct BinaryOperation {
  enum class Many : std::uint8_t { kNeither, kLeft, kRight };  // group_left, group_right
  BinaryOp op = BinaryOp::kAdd;
  ExprPtr left{};
  ExprPtr right{};
  bool returns_bool = false;
  std::optional<Grouping> matching{};  // `on`, or with is_without `ignoring`.
  Many many = Many::kNeither;
  std::vector<std::string> included{};  // Labels taken from the other side.
};

struct NumberLiteral {
  double value = 0;
};
struct VectorLiteral {
  double value = 0;
};
struct LabelReplace {
  ExprPtr argument{};
  std::string target{};
  std::string replacement{};
  std::string source{};
  std::string regex{};
};

// A LogQuery is only ever the root. Operations between two numbers are folded by the parser.
struct Expr {
  std::variant<LogQuery, RangeAggregation, VectorAggregation, BinaryOperation, NumberLiteral,
               VectorLiteral, LabelReplace>
      node;
  TextSpan span{};
};

}  // namespace lynxdb::logql
