// The search that `map` runs for one row.
#pragma once

#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

// `values`: one for each of command.fields. Error: kInvalidArgument.
Result<PipelinePtr> map_search(const MapCommand& command, const std::vector<std::string>& values);

}  // namespace lynxdb::spl2
