#include "cli/query/reading_writer.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "cli/terminal/event_lines.h"
#include "cli/terminal/lead_lines.h"
#include "platform/base/case_fold.h"

namespace lynxdb::cli {
namespace {

bool only_picks_rows(const spl2::Command& command) {
  using namespace spl2;
  return is_any_of<SearchCommand, WhereCommand, RegexCommand, HeadCommand, TailCommand, SortCommand,
                   DedupCommand, ReverseCommand>(command);
}

bool chooses_fields(const spl2::Command& command) {
  const auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
  return fields != nullptr && !fields->remove;
}

// Unlike `parse` or `lookup`, it has the name of each field that it makes in its text.
bool names_its_fields(const spl2::Command& command) {
  using namespace spl2;
  return only_picks_rows(command) ||
         is_any_of<EvalCommand, RexCommand, RenameCommand, BinCommand, ContextCommand>(command) ||
         (is_any_of<FieldsCommand>(command) && !chooses_fields(command));
}

bool ends_with_leads(const std::vector<spl2::Command>& commands) {
  const auto last = std::find_if_not(commands.rbegin(), commands.rend(), only_picks_rows);
  const auto* facets =
      last == commands.rend() ? nullptr : std::get_if<spl2::FacetsCommand>(&last->node);
  return facets != nullptr && facets->mode == spl2::SpotlightMode::kOnset && !facets->condition;
}

void add_searched_words(const spl2::SearchExpr& search, std::vector<std::string>& words) {
  using enum spl2::SearchKind;
  constexpr std::size_t kWordsMax = 32;
  if (search.kind == kNot) return;
  for (const spl2::SearchPtr& part : search.args) add_searched_words(*part, words);
  if (search.kind != kText && search.kind != kTerm && search.kind != kCase) return;
  for (const spl2::SearchPattern& value : search.values)
    for (const std::string& piece : value.pieces)
      if (!piece.empty() && words.size() < kWordsMax) words.push_back(base::fold_case(piece));
}

// All that could be the name of a field: each word, and whatever stands between two quotes.
std::set<std::string, std::less<>> names_in(std::string_view text) {
  std::set<std::string, std::less<>> names;
  for (const std::string_view ends : {" \t\r\n|,()[]<>=!~+-*/%?\"'`", "\"'`"})
    for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
      end = std::min(text.find_first_of(ends, at), text.size());
      names.emplace(text.substr(at, end - at));
    }
  return names;
}

}  // namespace

std::unique_ptr<output::Writer> make_reading_writer(const Session& session, const ShownQuery& query,
                                                    const output::WriterOptions& options,
                                                    output::OutputBuffer& out) {
  const Arguments& arguments = session.arguments;
  if (!options.terminal || arguments.format || options.format != output::OutputFormat::kAuto)
    return nullptr;
  EventLineOptions lines{.is_live = query.is_live,
                         .has_sources = query.has_sources,
                         .has_json_fields = arguments.dialect != "logql"};
  // The server may know a zone that this machine lacks.
  if (const auto zone = event::TimeZone::named(arguments.zone.value_or("UTC"));
      zone && arguments.zone)
    lines.zone = *zone;
  const std::vector<spl2::Command> none;
  const std::vector<spl2::Command>& commands =
      query.parsed != nullptr ? query.parsed->main->commands : none;
  if (ends_with_leads(commands)) return make_lead_line_writer(options, lines.zone, out);
  const bool has_events = query.parsed != nullptr && !options.aggregate_result &&
                          std::ranges::none_of(commands, chooses_fields);
  if (!has_events && !query.is_live) return nullptr;
  for (const spl2::Command& command : commands)
    if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
      add_searched_words(*search->expr, lines.words);
  lines.named = names_in(query.text);
  // Macros and CTEs make fields out of sight.
  lines.shows_all =
      !has_events || query.parsed->expansion != nullptr || !query.parsed->ctes.empty() ||
      (arguments.dialect != "logql" && !std::ranges::all_of(commands, names_its_fields));
  if (!arguments.no_stats)
    lines.on_hidden = [console = session.console] {
      console.hint("… stands for more fields; -F json shows whole events");
    };
  return make_event_line_writer(options, std::move(lines), out);
}

}  // namespace lynxdb::cli
