#include "query/engine/run/lead_rows.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "data/event/time/time_expression.h"
#include "query/engine/leads/ranking.h"
#include "query/engine/operators/facet_rows.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/run/timeline_reading.h"

namespace lynxdb::query::leads {
namespace {

using event::ValueView;

ValueView text_cell(std::string_view text) {
  return text.empty() ? ValueView() : ValueView::string(text);
}

ValueView number_cell(double number) {
  const double scale = std::abs(number) < 1 ? 1e4 : 10;
  return ValueView::floating(std::round(number * scale) / scale);
}

ValueView time_cell(const Timeline& timeline, double seconds) {
  // An event's own time stays exact, so that a search for it finds the event.
  const auto next = std::ranges::lower_bound(timeline.seconds, seconds);
  if (next != timeline.seconds.end() && *next == seconds)
    return ValueView::timestamp(timeline.events[next - timeline.seconds.begin()].time_ns);
  const std::int64_t first_ns = timeline.events.front().time_ns;
  const std::int64_t length_ms = (timeline.events.back().time_ns - first_ns) / 1'000'000;
  const std::int64_t ms = std::llround(seconds * 1e3);
  return ValueView::timestamp(first_ns + std::min(ms, length_ms) * 1'000'000);
}

Result<> add_onset(const Timeline& timeline, const Symptom& symptom, RowSpool& out) {
  constexpr std::array kNames = {"errors", "latency", "warnings", "volume", "silence"};
  const Period period = symptom.period;
  const double count = timeline.total(timeline.within(symptom.rows, period));
  return out.add({text_cell(kNames.at(static_cast<std::size_t>(symptom.signal))),
                  time_cell(timeline, period.from), text_cell(symptom.source),
                  text_cell(symptom.field), symptom.value,
                  number_cell(timeline.per_minute(symptom.rows, {0, period.from})),
                  number_cell(timeline.per_minute(symptom.rows, period)), text_cell("per minute"),
                  ValueView::integer(std::llround(count)), ValueView(), ValueView(), ValueView(),
                  period.to < timeline.length ? time_cell(timeline, period.to) : ValueView()});
}

Result<> add_lead(const Timeline& timeline, const Lead& lead, RowSpool& out) {
  constexpr std::pair<std::string_view, std::string_view> kNamesAndUnits[] = {
      {"rare", "events"},     {"focus", "% affected"}, {"new", "per minute"},
      {"more", "per minute"}, {"gone", "per minute"},  {"fewer", "per minute"},
      {"higher", "median"},   {"lower", "median"}};
  const auto [name, unit] = kNamesAndUnits[static_cast<std::size_t>(lead.kind)];
  std::string field(lead.field);
  if (lead.is_message) field = template_facet(field);
  return out.add({text_cell(name), time_cell(timeline, lead.time), text_cell(lead.source),
                  text_cell(field), lead.value, number_cell(lead.before), number_cell(lead.after),
                  text_cell(unit), ValueView::integer(std::llround(timeline.total(lead.rows))),
                  text_cell(lead.sample), text_cell(lead.details), text_cell(lead.host),
                  ValueView()});
}

Result<> add_findings(const Timeline& timeline, std::int64_t since_ns, std::uint64_t limit,
                      Execution& execution, RowSpool& out) {
  if (timeline.length <= 0) {
    execution.hints.add("spotlight: onset needs events from different times");
    return {};
  }
  const std::int64_t first_ns = timeline.events.front().time_ns;
  const double since = static_cast<double>(std::max(since_ns, first_ns) - first_ns) / 1e9;
  const auto incident = TRY(find_incident(timeline, since, execution.cancellation));
  if (!incident) {
    execution.hints.add(
        "no rows: errors, latency and volume show no clear change; use a time range that starts "
        "well before the trouble");
    return {};
  }
  if (!incident->symptoms.empty()) TRY(add_onset(timeline, incident->symptoms.front(), out));
  Leads leads = TRY(ranked_leads(timeline, *incident, execution.cancellation));
  if (incident->symptoms.empty() && leads.empty())
    execution.hints.add("no rows: spotlight finds no clear change since that time");
  if (limit > 0 && leads.size() > limit) leads.resize(limit);
  for (const Lead& lead : leads) TRY(add_lead(timeline, lead, out));
  return {};
}

}  // namespace

Result<OperatorPtr> open_leads(const spl2::FacetsCommand& command, const Rereading& parts) {
  std::int64_t since_ns = 0;
  if (!command.since.empty())
    since_ns = TRY(event::parse_since(command.since, parts.options.now_ns, command.zone));
  spl2::PatternsCommand messages;
  if (!command.fields.empty()) messages.field = command.fields.front();
  base::MemoryReservation memory(parts.execution.memory);
  const Timeline timeline = TRY(read_timeline(parts, messages.text_fields(), memory));
  auto out = std::make_unique<RowSpool>(command.columns(), parts.execution, "spotlight");
  TRY(add_findings(timeline, since_ns, command.limit, parts.execution, *out));
  return OperatorPtr(std::move(out));
}

}  // namespace lynxdb::query::leads
