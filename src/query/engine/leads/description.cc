// What the events of a lead have in common, so that one row can stand for all its aspects.
#include <fmt/format.h>

#include <map>
#include <unordered_map>
#include <utility>

#include "data/event/event_batch.h"
#include "data/patterns/template.h"
#include "query/engine/leads/lead.h"

namespace lynxdb::query::leads {
namespace {

constexpr double kCommonShare = 0.7;

// A row with the pattern that most of the rows have, and with its most frequent wording.
std::optional<Id> typical_row(const Timeline& timeline, RowSpan rows) {
  std::unordered_map<Id, double> sizes;
  for (const Id row : rows) ++sizes[timeline.events[row].stream];
  constexpr std::size_t kRowsReadMax = 100;
  std::map<std::string, std::pair<int, Id>> wordings;  // How many, and the first.
  std::optional<Id> typical;
  int most = 0;
  std::size_t common = 0;
  for (const Id row : rows) {
    const Timeline::Event& each = timeline.events[row];
    if (sizes[each.stream] < kCommonShare * size_of(rows)) continue;
    if (common++ % (1 + rows.size() / kRowsReadMax) != 0) continue;
    auto& [count, first] =
        wordings.try_emplace(patterns::template_of(each.message), 0, row).first->second;
    if (++count <= most) continue;
    most = count;
    typical = first;
  }
  return typical;
}

std::map<std::string_view, std::string> common_values(const Timeline& timeline, const Lead& lead) {
  std::vector<Id> counts(timeline.terms.size());
  for (const Id row : lead.rows)
    for (const Id term : timeline.terms_of(row)) ++counts[term];
  // Each source has its own terms for the same values.
  std::map<std::pair<std::string_view, std::string>, double> shares;
  for (Id id = 0; id < counts.size(); ++id) {
    if (100 * std::size_t{counts[id]} < lead.rows.size()) continue;
    const Timeline::Term& term = timeline.terms[id];
    const Timeline::Field& field = timeline.fields[term.field];
    const bool is_usual = term.count > 0.8 * size_of(timeline.sources[field.source].rows);
    if (field.name != lead.field && field.name != kMessageDuration &&
        field.name != event::kSource &&
        (!is_usual || lead.kind == LeadKind::kRare || field.name == event::kHost))
      shares[{field.name, event::text(term.value)}] += counts[id];
  }
  std::map<std::string_view, std::string> common;
  for (const auto& [value, count] : shares)
    if (count >= kCommonShare * size_of(lead.rows)) common.insert(value);
  return common;
}

}  // namespace

void describe(const Timeline& timeline, Lead& lead) {
  constexpr std::size_t kDetailsBytesMax = 400;
  const MainSource main = main_source_of(timeline, lead.rows);
  lead.source = main.name;
  lead.sources = main.of;
  if (const auto row = typical_row(timeline, lead.rows)) {
    const std::string_view message = timeline.events[*row].message;
    lead.sample = shortened(message);
    lead.gist = gist_of(message, timeline.stream_of(*row).severity != Severity::kNormal);
  }
  for (const auto& [name, text] : common_values(timeline, lead)) {
    if (name == event::kHost)
      lead.host = text;
    else if (lead.details.size() < kDetailsBytesMax)
      lead.details += fmt::format("{}{}={}", lead.details.empty() ? "" : " ", name,
                                  text.substr(0, text.find('\n')));
  }
}

}  // namespace lynxdb::query::leads
