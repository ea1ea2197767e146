// What is worth a look whether or not there is an onset.
#include <algorithm>
#include <cmath>
#include <utility>

#include "data/event/common_fields.h"
#include "query/engine/leads/edges.h"
#include "query/engine/leads/lead.h"
#include "query/engine/leads/rate_change.h"

namespace lynxdb::query::leads {
namespace {

// `lead` has its kind, its subject and a bonus as its score.
Lead completed(const Timeline& timeline, Lead lead, RowSpan rows, Period period, double surprise) {
  const Period earlier{0, period.from};
  const RowSpan shown = timeline.within(rows, lead.is_fall() ? earlier : period);
  lead.rows.assign(shown.begin(), shown.end());
  lead.source = timeline.sources[timeline.stream_of(rows[0]).source].name;
  lead.time = period.from;
  lead.before = timeline.per_minute(rows, earlier);
  period.to = std::max(period.to, period.from + timeline.slot_length());
  lead.after = timeline.per_minute(rows, period);
  lead.score += 4 + 2.5 * std::log10(std::clamp(surprise, 1.0, 40.0));
  lead.is_plain = true;
  return lead;
}

// False if it neither began nor stopped.
bool add_edge(const Timeline& timeline, const Timeline::Stream& stream, double since,
              Leads& leads) {
  const bool is_error = stream.severity == Severity::kError;
  const auto edge = (is_error ? beginning_of : end_of)(timeline, stream, since);
  if (!edge) return false;
  Lead lead{is_error ? LeadKind::kNew : LeadKind::kGone, stream.message_field,
            event::ValueView::string(stream.pattern), true};
  // A service that falls silent altogether is more often just no longer called.
  lead.score = is_error ? 0.7 : edge->source_goes_on ? 0 : -1;
  const Period life{edge->time, timeline.seconds[stream.rows.back()]};
  const bool is_over = timeline.length - life.to > std::max(life.length(), timeline.length / 12);
  if (is_error && is_over) lead.score -= 2;
  leads.push_back(completed(timeline, std::move(lead), stream.rows, {edge->time, timeline.length},
                            edge->surprise));
  return true;
}

}  // namespace

Leads find_plain_changes(const Timeline& timeline, double since) {
  Leads leads;
  std::vector<bool> has_edge;
  for (const Timeline::Stream& stream : timeline.streams)
    has_edge.push_back(add_edge(timeline, stream, since, leads));
  for (const Timeline::Stream& variant : timeline.variants)
    if (!variant.rows.empty() && !has_edge[timeline.events[variant.rows[0]].stream])
      add_edge(timeline, variant, since, leads);
  for (const Timeline::Source& source : timeline.sources) {
    Rows errors = source.rows;
    std::erase_if(errors, [&](Id row) { return !timeline.events[row].is_error; });
    const auto change = find_rate_change(timeline, errors, {}, Direction::kUp, since);
    // Chance has many more periods to choose from if they may end.
    if (!change || change->factor < 2 || is_too_early(timeline, change->period.from, since) ||
        change->evidence < (timeline.is_current(change->period) ? 12 : 25))
      continue;
    const RowSpan risen = timeline.within(errors, change->period);
    const auto says_it_better = [&](const Lead& each) {
      return each.source == source.name &&
             size_of(shared(each.rows, risen)) >= 0.7 * size_of(risen);
    };
    if (std::ranges::any_of(leads, says_it_better)) continue;
    Lead lead{LeadKind::kMore, event::kComputedError, event::ValueView::boolean(true)};
    lead.score = -1;
    leads.push_back(
        completed(timeline, std::move(lead), errors, change->period, change->evidence / 2));
  }
  std::erase_if(leads, [](const Lead& lead) { return lead.rows.empty(); });
  return leads;
}

}  // namespace lynxdb::query::leads
