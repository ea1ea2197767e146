// outputlookup and collect. Options that only mean something in Splunk are accepted and ignored.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool read_output_option(Context& context, std::string_view word, OutputLookupCommand& command) {
  const std::optional<std::string> name =
      read_option_name(context, word,
                       {"append", "key_field", "max", "create_empty", "override_if_empty",
                        "createinapp", "create_context", "output_format", "allow_updates",
                        "dispatch", "singlefile", "usexml", "local"});
  if (!name) return false;
  if (*name == "append") return read_splunk_bool(context, command.append);
  if (*name == "create_empty") return read_splunk_bool(context, command.create_empty);
  if (*name == "override_if_empty") return read_splunk_bool(context, command.override_if_empty);
  if (*name == "key_field") return read_text(context, command.key_field);
  if (*name != "max") return read_value(context).has_value();
  const std::optional<std::uint64_t> max = read_count(context);
  command.max = max.value_or(0);
  return max.has_value();
}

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

bool read_collect_option(Context& context, CollectCommand& command, bool& is_test) {
  const std::optional<std::string> name = read_option_name(
      context, "collect",
      {"index", "source", "sourcetype", "host", "marker", "testmode", "addinfo", "addtime", "file",
       "name", "output_format", "run_in_preview", "spool", "timeformat", "uselb"});
  if (!name) return false;
  if (*name == "testmode") return read_splunk_bool(context, is_test);
  std::string value;
  if (!read_text(context, value)) return false;
  if (*name == "index") command.index = value;
  if (*name == "source") command.source = value;
  if (*name == "sourcetype") command.sourcetype = value;
  if (*name == "host") command.host = value;
  if (*name == "marker") command.marker = marker_fields(value);
  return true;
}

}  // namespace

bool parse_outputlookup_command(Context& context, std::string_view word,
                                std::vector<Command>& commands) {
  OutputLookupCommand command;
  while (!context.at_command_end() && (at_option(context) || command.table.empty())) {
    if (!(at_option(context) ? read_output_option(context, word, command)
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
  while (!context.at_command_end()) {
    if (!at_option(context)) return context.fail_here("expected an option", "collect index=NAME");
    if (!read_collect_option(context, command, is_test)) return false;
    context.cursor.accept(',');
  }
  if (is_test) {
    context.hint(start, "collect stores nothing with testmode=true");
    return true;
  }
  context.needs = std::max(context.needs, kOnlyOnCoordinator);
  commands.push_back({.node = std::move(command), .name = "collect"});
  return true;
}

}  // namespace lynxdb::spl2
