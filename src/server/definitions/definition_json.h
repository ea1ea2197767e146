// The JSON of /api/v1/definitions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/catalog/edit.h"

namespace lynxdb::server {

std::string definition_json(const metadata::Record& record);
std::string definition_plan_json(const catalog::Plan& plan, std::string_view audience,
                                 bool dry_run);

// Reads {"files": {PATH: TEXT, ...}}. Errors: kParse, kInvalidArgument.
Result<std::vector<catalog::SourceFile>> read_definition_files(std::string_view body);

}  // namespace lynxdb::server
