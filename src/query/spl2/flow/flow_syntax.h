// What Lynx Flow adds to expressions and pipelines. All of it becomes ordinary SPL2 nodes.
#pragma once

#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// After an expression: any `XOR operand`s. Also rejects `c ? x : y`. A null `left` stays null.
ExprPtr parse_xor_chain(Context& context, ExprPtr left, ExprPtr (*parse_operand)(Context&));

// After a field: `?.name`, which continues its path, and `?`, which tests whether it has a value.
// Other operands, and null, are returned as they are.
ExprPtr parse_field_suffix(Context& context, ExprPtr operand);

// f"text {EXPRESSION}", with the cursor on the f.
ExprPtr parse_format_string(Context& context);

// `[-1h]` or `[-7d..-1d]` after the names of FROM, with the cursor on the bracket.
bool parse_source_range(Context& context, std::vector<Command>& commands);

// After a `|`: whether a comparison such as `status >= 500` stands in place of a command.
bool at_bare_condition(const Cursor& cursor);

}  // namespace lynxdb::spl2
