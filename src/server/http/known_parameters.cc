#include "server/http/known_parameters.h"

#include <algorithm>
#include <string>
#include <vector>

#include "platform/base/suggest.h"
#include "platform/base/text.h"

namespace lynxdb::server {
namespace {

Error unknown(std::string_view name, std::span<const std::string_view> parameters) {
  constexpr std::size_t kShownMax = 64;
  Error error{ErrorCode::kInvalidArgument,
              "unknown parameter '" + std::string(name.substr(0, kShownMax)) + "'"};
  std::vector<std::string_view> names;
  for (std::string_view rest : parameters)
    while (!rest.empty()) names.push_back(base::take_until(rest, '|'));
  if (const auto nearest = base::suggest(name.substr(0, kShownMax), names)) {
    error.suggestion = "did you mean " + *nearest + "?";
    return error;
  }
  if (names.empty()) error.suggestion = "there are none here";
  for (const std::string_view known : names)
    error.suggestion.append(error.suggestion.empty() ? "known: " : ", ").append(known);
  return error;
}

Error repeated(std::string_view name, std::string_view before) {
  const std::string quoted = "'" + std::string(name) + "'";
  if (name == before)
    return Error{ErrorCode::kInvalidArgument, "the parameter " + quoted + " is given twice"};
  return Error{ErrorCode::kInvalidArgument, "'" + std::string(before) + "' and " + quoted +
                                                " are the same parameter: give one of them"};
}

}  // namespace

Result<> check_parameters(const Parameters& given, std::span<const std::string_view> known) {
  std::vector<std::string_view> seen(known.size());
  for (const auto& [name, value] : given.all()) {
    const auto found =
        std::ranges::find_if(known, [&](auto one) { return base::is_choice(one, name); });
    if (found == known.end()) return unknown(name, known);
    std::string_view& before = seen[static_cast<std::size_t>(found - known.begin())];
    if (!before.empty()) return repeated(name, before);
    before = name;
  }
  return {};
}

}  // namespace lynxdb::server
