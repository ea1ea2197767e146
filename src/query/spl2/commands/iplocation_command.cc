#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `de`, `de,en` or `"de,en"`.
bool read_languages(Context& context, std::vector<std::string>& languages) {
  std::string list;
  do {
    std::string text;
    if (!read_text(context, text)) return false;
    list += text + ',';
  } while (context.cursor.at(context.cursor.position()) == ',' && context.cursor.accept(','));
  languages.clear();
  for (std::size_t at = 0; at < list.size(); at = list.find(',', at) + 1)
    languages.push_back(list.substr(at, list.find(',', at) - at));
  return context.allows_names(languages.size());
}

}  // namespace

std::vector<std::string> IplocationCommand::fields() const {
  std::vector<std::string> names = {"City", "Country", "Region", "lat", "lon"};
  if (all_fields) names.insert(names.end(), {"Continent", "Timezone", "MetroCode"});
  for (std::string& name : names) name.insert(0, prefix);
  return names;
}

bool parse_iplocation_command(Context& context, std::string_view, std::vector<Command>& commands) {
  IplocationCommand command;
  const std::initializer_list<Option> known = {
      {"prefix", &command.prefix},
      {"allfields", into(command.all_fields, read_splunk_bool)},
      {"lang", into(command.languages, read_languages)}};
  while (!context.at_command_end() && (at_option(context) || command.field.empty()))
    if (!(at_option(context) ? parse_option(context, "iplocation", known)
                             : read_field(context, command.field)))
      return false;
  if (command.field.empty())
    return context.fail_here("iplocation needs a field", "iplocation client_ip");
  // Nodes may have different databases, or none.
  context.needs = std::max(context.needs, kOnlyOnCoordinator);
  commands.push_back({.node = std::move(command), .name = "iplocation"});
  return true;
}

}  // namespace lynxdb::spl2
