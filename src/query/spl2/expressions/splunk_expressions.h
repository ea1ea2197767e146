// The parts of expressions that Splunk reads in another way.
#pragma once

#include <cstddef>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// In both dialects `.5`, `$a field$` and the `a` of `a.lower(b)`. In Splunk's also 'a field', a
// string with its escapes, and the `a` of `a.b`, in which the dot concatenates. Otherwise null, and
// nothing is read.
ExprPtr parse_splunk_operand(Context& context);

// Finishes an arithmetic node. In Splunk, `+` next to a string concatenates, and concatenation maps
// over a list and writes times as epoch seconds.
ExprPtr finish_splunk_arithmetic(Context& context, Expr node, std::size_t start);

// The operand of NOT: in Splunk, NOT of an unknown condition is true.
ExprPtr false_if_null(Context& context, ExprPtr condition);

// Of a string in single quotes that was just read from `start`: whether it looks like a name, in a
// place where a constant makes little sense.
bool may_be_meant_as_field(const Context& context, std::size_t start, std::string_view text);

}  // namespace lynxdb::spl2
