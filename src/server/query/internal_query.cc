#include "server/query/internal_query.h"

#include "platform/base/index_name.h"
#include "platform/base/numbers.h"

namespace lynxdb::server {

Result<std::string> from_clause(const Request& request, std::string_view source_parameter) {
  const std::string_view index = request.query.get("index");
  if (!index.empty() && !base::is_index_name(index))
    return Error{ErrorCode::kInvalidArgument,
                 "'" + std::string(index) + "' is not a valid index name"};
  std::string text = "FROM " + (index.empty() ? "*" : queries::spl2_string(index));
  const std::string_view source = request.query.get(source_parameter);
  if (!source.empty()) text += " | search _source=" + queries::spl2_string(source);
  return text;
}

Result<std::uint64_t> count_parameter(const Request& request, std::string_view name,
                                      std::uint64_t otherwise, std::uint64_t max,
                                      std::uint64_t min) {
  const std::string* text = request.query.find(name);
  if (text == nullptr) return otherwise;
  std::uint64_t count = 0;
  if (!base::read_number(*text, count) || count < min || count > max)
    return Error{ErrorCode::kInvalidArgument, std::string(name) + " must be a whole number from " +
                                                  std::to_string(min) + " to " +
                                                  std::to_string(max)};
  return count;
}

Result<bool> flag_parameter(const Request& request, std::string_view name) {
  const std::string_view text = request.query.get(name);
  if (text.empty() || text == "false" || text == "0") return false;
  if (text == "true" || text == "1") return true;
  return Error{ErrorCode::kInvalidArgument, std::string(name) + " must be true or false"};
}

}  // namespace lynxdb::server
