// Parsing `map`, and filling in its template.
#include "query/spl2/expansion/map_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/syntax/option_parser.h"
#include "query/spl2/traits.h"

namespace lynxdb::spl2 {
namespace {

// The names between dollar signs. A `$` at the end of a regex starts none.
std::vector<std::string> map_fields(std::string_view text) {
  constexpr std::string_view kOthers = "_.:-{}@ ()";
  std::vector<std::string> names;
  for (std::size_t open = text.find('$'); open != std::string_view::npos;) {
    const std::size_t close = text.find('$', open + 1);
    if (close == std::string_view::npos) break;
    const std::string name(text.substr(open + 1, close - open - 1));
    const bool is_name =
        !name.empty() && is_name_start(name.front()) && std::ranges::all_of(name, [&](char c) {
          return is_name_char(c) || kOthers.find(c) != std::string_view::npos;
        });
    if (is_name && std::ranges::count(names, name) == 0) names.push_back(name);
    open = is_name ? text.find('$', close + 1) : close;
  }
  return names;
}

std::string map_text(const MapCommand& command, const std::vector<std::string>& values) {
  std::vector<Substitution> substitutions;
  for (std::size_t i = 0; i < values.size(); ++i) {
    // Splunk's dashboards double the dollar signs.
    substitutions.push_back({"$$" + command.fields[i] + "$$", values[i]});
    substitutions.push_back({"$" + command.fields[i] + "$", values[i]});
  }
  return substitute(command.search, substitutions, SubstituteAs::kValues);
}

// A value may have to be a number or time, a name or a span. The candidates use one form for all
// fields, or for all but one.
std::vector<std::vector<std::string>> map_sample_values(std::size_t fields) {
  constexpr std::size_t kCandidatesMax = 100;
  constexpr std::array kForms = {"1000000000", "x", "1m"};
  std::vector<std::vector<std::string>> candidates;
  for (const char* usual : kForms) candidates.emplace_back(fields, usual);
  for (std::size_t i = 0; i < fields && candidates.size() < kCandidatesMax; ++i)
    for (std::size_t usual = 0; usual < 2; ++usual)
      for (std::size_t other = 0; other < kForms.size(); ++other)
        if (other != usual) candidates.emplace_back(fields, kForms[usual])[i] = kForms[other];
  if (fields == 0) candidates.resize(1);
  return candidates;
}

// If no candidate parses, the error is that of the first.
PipelinePtr parse_map_sample(Context& context, Span place, const MapCommand& command) {
  const std::size_t errors = context.errors.size();
  const std::size_t subsearches = context.subsearches;
  for (const std::vector<std::string>& values : map_sample_values(command.fields.size())) {
    context.subsearches = subsearches;
    if (PipelinePtr sample =
            parse_generated_search(context, place, map_text(command, values), context.dialect)) {
      context.errors.resize(errors);
      return sample;
    }
    context.errors.resize(std::min(context.errors.size(), errors + 1));
  }
  return nullptr;
}

const Command* first_write_of(const PipelinePtr& search) {
  Query query;
  query.main = search;
  return first_write(query);
}

// Macros in quotes are not expanded with the rest of the query.
bool expand_map_macros(Context& context, Span place, MapCommand& command) {
  if (context.options.definitions == nullptr && !context.options.saved_search) return true;
  auto expanded = expand_macros(command.search, context.options);
  if (const auto* error = std::get_if<ParseError>(&expanded))
    return context.fail(place, error->message, error->suggestion);
  if (auto& expansion = std::get<Expansion>(expanded); !expansion.calls.empty())
    command.search = std::move(expansion.text);
  return true;
}

bool read_map_argument(Context& context, MapCommand& command) {
  const char first = context.cursor.peek();
  if (first == '[') {
    const std::optional<std::string_view> text = read_bracketed(context);
    command.search = text.value_or("");
    return text.has_value();
  }
  if (first == '"') return read_text(context, command.search);
  if (!at_option(context))
    return context.fail_here("map needs a search", R"(map search="savedsearch NAME host=$host$")");
  const auto read_search = [&](Context&) {
    return context.cursor.peek() == '[' ? read_map_argument(context, command)
                                        : read_text(context, command.search);
  };
  return parse_option(context, "map",
                      {{"search", read_search}, {"maxsearches", &command.max_searches}});
}

}  // namespace

bool parse_map_command(Context& context, std::string_view, std::vector<Command>& commands) {
  const std::size_t start = (context.cursor.skip_space(), context.cursor.position());
  MapCommand command;
  while (!context.at_command_end())
    if (!read_map_argument(context, command)) return false;
  if (command.search.empty())
    return context.fail_here("map needs a search", R"(map search="search host=$host$")");
  if (!expand_map_macros(context, context.cursor.span_from(start), command)) return false;
  command.options = options_for_later(context);
  command.fields = map_fields(command.search);
  if (!context.allows_names(command.fields.size())) return false;
  command.sample = parse_map_sample(context, context.cursor.span_from(start), command);
  if (command.sample == nullptr) return false;
  commands.push_back({.node = std::move(command), .name = "map"});
  // Permission to write is checked before the query runs, when the targets are not known yet.
  if (const Command* write = first_write_of(subsearches_of(commands.back()).front()))
    return context.fail(context.cursor.span_from(start), "map cannot run " + write->name,
                        fmt::format("map search=\"...\" | {} ...", write->name));
  return true;
}

Result<PipelinePtr> map_search(const MapCommand& command, const std::vector<std::string>& values) {
  Context context("", *command.options);
  PipelinePtr search =
      parse_generated_search(context, {}, map_text(command, values), command.options->dialect);
  if (search == nullptr)
    return Error{ErrorCode::kInvalidArgument, "map: " + context.errors.front().message,
                 context.errors.front().suggestion};
  if (const Command* write = first_write_of(search))
    return Error{ErrorCode::kInvalidArgument, "map cannot run " + write->name};
  return search;
}

}  // namespace lynxdb::spl2
