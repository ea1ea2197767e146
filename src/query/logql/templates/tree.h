// A parsed template.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/templates/functions.h"
#include "query/logql/templates/value.h"

namespace lynxdb::logql::templates {

inline constexpr std::size_t kTemplateBytesMax = std::size_t{64} << 10U;
// Of blocks and parentheses, and of an expression.
inline constexpr std::size_t kTemplateDepthMax = 100;

// A pipeline is nested calls: `a | f b` is f(b, a).
struct Node {
  enum class Kind : std::uint8_t {
    kConstant,
    kString,
    kLabels,
    kLabel,
    kDot,
    kVariable,
    kField,
    kCall
  };
  Kind kind = Kind::kConstant;
  std::string text{};             // Of a string, or the name of a label or field.
  std::vector<Node> arguments{};  // A field has one: what it is a field of.
  Value constant{};
  const Function* function = nullptr;
  std::size_t slot = 0;  // Of a variable.
  std::size_t depth = 1;
  bool is_time = false;  // Known without running it.
};

struct Statement {
  enum class Kind : std::uint8_t { kPrint, kAssign, kIf, kWith, kRange, kBreak, kContinue };
  Kind kind = Kind::kPrint;
  Node value{};
  std::vector<std::size_t> slots{};  // The variables that it sets: two only in a range.
  std::vector<Statement> body{};
  std::vector<Statement> otherwise{};
};

// Where `.` or `$` is known to be the labels, the tree has kLabels or kLabel.
struct Tree {
  std::vector<Statement> statements{};
  std::size_t slot_count = 0;
};

// Errors: kParse, with the offset in `span` and before the reason().
Result<Tree> parse_tree(std::string_view text);

}  // namespace lynxdb::logql::templates
