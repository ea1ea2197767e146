// Conditions on levels, spelled out as lists: `_level>=warn` is `_level IN (warn, error, fatal)`.
// Scans and the live tail then need to know nothing of the scale.
#pragma once

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Rewrites a condition that compares a field of Context::level_fields with levels. Others stay as
// they are, with a hint where the scale was probably meant.
void spell_out_levels(Context& context, SearchExpr& condition);
void spell_out_levels(Context& context, Expr& condition);

}  // namespace lynxdb::spl2
