#include "services/queries/query_text.h"

namespace lynxdb::queries {

std::string spl2_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

Result<std::string> spl2_field(std::string_view name) {
  if (name.empty() || name.find('`') != std::string_view::npos)
    return Error{ErrorCode::kInvalidArgument, "invalid field name: '" + std::string(name) + "'"};
  return "`" + std::string(name) + "`";
}

}  // namespace lynxdb::queries
