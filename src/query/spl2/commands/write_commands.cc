// outputlookup and collect. Options that only mean something in Splunk are accepted and ignored.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `a=1, b="x y"`. Text that is no such list becomes the field `marker`.
CollectCommand::Marker marker_fields(const std::string& text) {
  CollectCommand::Marker fields;
  Cursor cursor(text);
  const auto read_until = [&](std::string_view ends) {
    const std::size_t start = cursor.position();
    cursor.seek(std::min(text.find_first_of(ends, start), text.size()));
    return text.substr(start, cursor.position() - start);
  };
  while (cursor.accept(',') || !cursor.at_text_end()) {
    cursor.skip_space();
    std::string name = read_until("=, \t");
    if (name.empty() || !cursor.accept('=')) return {{"marker", text}};
    std::optional<std::string> quoted = cursor.peek() == '"' ? cursor.read_quoted() : std::nullopt;
    fields.emplace_back(std::move(name), quoted ? *std::move(quoted) : read_until(", \t"));
  }
  return fields;
}

}  // namespace

bool parse_outputlookup_command(Context& context, std::string_view word,
                                std::vector<Command>& commands) {
  OutputLookupCommand command;
  const std::initializer_list<Option> known = {
      {"append", into(command.append, read_splunk_bool)},
      {"key_field", &command.key_field},
      {"max", &command.max},
      {"create_empty", into(command.create_empty, read_splunk_bool)},
      {"override_if_empty", into(command.override_if_empty, read_splunk_bool)},
      {"createinapp"},
      {"create_context"},
      {"output_format"},
      {"allow_updates"},
      {"dispatch"},
      {"singlefile"},
      {"usexml"},
      {"local"}};
  while (!context.at_command_end() && (at_option(context) || command.table.empty())) {
    if (!(at_option(context) ? parse_option(context, word, known)
                             : read_table_name(context, command.table)))
      return false;
    context.cursor.accept(',');
  }
  if (command.table.empty()) return context.fail_here(fmt::format("{} needs a table", word));
  if (std::ranges::count(context.seen_options, "append") == 0)
    command.append = !command.key_field.empty();
  context.needs = std::max(context.needs, kOnlyOnCoordinator);
  commands.push_back({.node = std::move(command), .name = "outputlookup"});
  return true;
}

bool parse_collect_command(Context& context, std::string_view, std::vector<Command>& commands) {
  const Span start = context.token_span();
  CollectCommand command;
  bool is_test = false;
  std::string marker;
  const std::initializer_list<Option> known = {{"index", &command.index},
                                               {"source", &command.source},
                                               {"sourcetype", &command.sourcetype},
                                               {"host", &command.host},
                                               {"marker", &marker},
                                               {"testmode", into(is_test, read_splunk_bool)},
                                               {"addinfo"},
                                               {"addtime"},
                                               {"file"},
                                               {"name"},
                                               {"output_format"},
                                               {"run_in_preview"},
                                               {"spool"},
                                               {"timeformat"},
                                               {"uselb"}};
  while (!context.at_command_end()) {
    if (!at_option(context)) return context.fail_here("expected an option", "collect index=NAME");
    if (!parse_option(context, "collect", known)) return false;
    context.cursor.accept(',');
  }
  command.marker = marker_fields(marker);
  if (is_test) {
    context.hint(start, "collect stores nothing with testmode=true");
    return true;
  }
  context.needs = std::max(context.needs, kOnlyOnCoordinator);
  commands.push_back({.node = std::move(command), .name = "collect"});
  return true;
}

}  // namespace lynxdb::spl2
