#include "cli/query/field_name_match.h"

#include <algorithm>
#include <string_view>

#include "platform/base/suggest.h"
#include "platform/base/text.h"

namespace lynxdb::cli {

std::function<bool(const std::string&)> wanted_fields(const Arguments& arguments,
                                                      const std::vector<std::string>& names) {
  const std::string prefix = arguments.own<FieldsFlags>().prefix.value_or("");
  if (arguments.positionals.empty())
    return [prefix](const std::string& name) { return name.starts_with(prefix); };
  const std::string asked = base::lower_case(arguments.positionals.front());
  const bool part_of_any = std::ranges::any_of(names, [&](const std::string& name) {
    return base::lower_case(name).find(asked) != std::string::npos;
  });
  if (part_of_any)
    return [prefix, asked](const std::string& name) {
      return name.starts_with(prefix) && base::lower_case(name).find(asked) != std::string::npos;
    };
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string nearest = base::suggest(asked, known).value_or("");
  return [prefix, nearest](const std::string& name) {
    return name.starts_with(prefix) && name == nearest;
  };
}

std::string no_fields_hint(const Arguments& arguments, const std::vector<std::string>& names) {
  const auto& own = arguments.own<FieldsFlags>();
  if (names.empty() && !own.prefix) return "no events match";
  constexpr std::size_t kNamesShown = 10;
  std::string text = "no field has a name ";
  if (!arguments.positionals.empty()) text += "like '" + arguments.positionals.front() + "'";
  if (!arguments.positionals.empty() && own.prefix) text += " and ";
  if (own.prefix) text += "that starts with '" + *own.prefix + "'";
  if (names.empty()) return text;
  text += "; the events have: ";
  for (std::size_t i = 0; i < std::min(names.size(), kNamesShown); ++i)
    text += (i > 0 ? ", " : "") + names[i];
  if (names.size() > kNamesShown)
    text += " and " + std::to_string(names.size() - kNamesShown) + " more";
  return text;
}

}  // namespace lynxdb::cli
