// Calls that the parser turns into other expressions: shorthands, and Splunk's meaning of
// functions.
#pragma once

#include <cstddef>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Finishes a checked call that begins at `start`, and raises context.needs for the functions in the
// result. Null, with an error recorded, on a mistake.
ExprPtr finish_call(Context& context, Expr call, std::size_t start);

// The condition of searchmatch(), which is never null. `text` is a literal.
ExprPtr search_as_condition(Context& context, const Expr& text, std::size_t start);

bool has_call(const Expr& expr, std::string_view function);  // At any depth.
// Whether it may give another value each time it is evaluated.
inline bool is_random(const Expr& expr) { return has_call(expr, "random"); }

// Builds the nodes of a rewritten call. After a failure, all results are null.
class CallBuilder {
 public:
  CallBuilder(Context& context, std::size_t start) : context_(context), start_(start) {}

  ExprPtr node(ExprKind kind, std::vector<ExprPtr> args, Op op = Op::kNone) const;
  ExprPtr call(std::string name, std::vector<ExprPtr> args) const;
  ExprPtr field(std::string name) const;
  ExprPtr value(Literal literal) const;

 private:
  ExprPtr checked(Expr expr) const;

  Context& context_;
  std::size_t start_;
};

}  // namespace lynxdb::spl2
