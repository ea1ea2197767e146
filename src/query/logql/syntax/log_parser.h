// The grammar of selectors and pipelines. Each function stops before the first token that is not
// its own.
#pragma once

#include <optional>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/syntax/ast.h"
#include "query/logql/syntax/token_reader.h"

namespace lynxdb::logql::syntax {

Result<std::vector<Matcher>> read_selector(TokenReader& in, bool may_match_all);

// Stops before `| unwrap`.
Result<std::vector<Stage>> read_stages(TokenReader& in);

// `| unwrap` and the filters after it, if that comes next.
Result<std::optional<Unwrap>> read_unwrap(TokenReader& in);

}  // namespace lynxdb::logql::syntax
