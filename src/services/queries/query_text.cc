#include "services/queries/query_text.h"

#include "platform/base/text.h"

namespace lynxdb::queries {

std::string spl2_string(std::string_view text) {
  return '"' + base::backslashed(text, "\"\\") + '"';
}

Result<std::string> spl2_field(std::string_view name) {
  if (name.empty() || name.find('`') != std::string_view::npos)
    return Error{ErrorCode::kInvalidArgument, "invalid field name: '" + std::string(name) + "'"};
  return "`" + std::string(name) + "`";
}

}  // namespace lynxdb::queries
