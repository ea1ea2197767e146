// Lists, variables and filters in request bodies. All errors are kInvalidArgument.
#pragma once

#include <string_view>
#include <vector>

#include "platform/base/json.h"
#include "platform/base/result.h"
#include "query/spl2/parser.h"
#include "services/dashboards/filters.h"

namespace lynxdb::server {

// Parse an element's source() to look inside it. `what` names the list in errors.
Result<std::vector<base::Json>> read_json_list(std::string_view json, std::string_view what,
                                               std::size_t size_max);

// {"NAME": VALUE, ...}
Result<spl2::Variables> read_variables(std::string_view json);
// {"FIELD": VALUE or [VALUE, ...], ...}
Result<dashboards::Filters> read_filters(std::string_view json);

}  // namespace lynxdb::server
