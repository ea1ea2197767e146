#include "query/engine/run/lead_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <utility>

#include "data/event/time/time_expression.h"
#include "query/engine/leads/ranking.h"
#include "query/engine/operators/facet_rows.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/run/onset_window.h"
#include "query/engine/run/overview.h"
#include "query/engine/run/timeline_reading.h"

namespace lynxdb::query::leads {
namespace {

constexpr std::size_t kOnsetsMax = 5;

ValueView text_cell(std::string_view text) {
  return text.empty() ? ValueView() : ValueView::string(text);
}

// One decimal, or two significant digits if that is more. A small median keeps four decimals.
ValueView number_cell(double number, bool is_median = false) {
  double scale = is_median && std::abs(number) < 1 ? 1e4 : 10;
  while (std::abs(number) * scale < 10 && scale < 1e9) scale *= 10;
  return ValueView::floating(std::round(number * scale) / scale);
}

ValueView time_cell(const Timeline& timeline, double seconds) {
  return ValueView::timestamp(timeline.time_at(seconds));
}

ValueView services_cell(std::size_t count) {
  return count > 1 ? ValueView::integer(static_cast<std::int64_t>(count)) : ValueView();
}

// The search works on coarse slots, and a share is not known to fall while nothing is logged. So a
// period can reach the end although its events stopped long before.
Period without_quiet_end(const Timeline& timeline, const Symptom& symptom) {
  const Period period = symptom.period;
  const RowSpan rows = timeline.within(symptom.rows, period);
  // Not `length`, which a final silence has extended.
  if (symptom.signal == Signal::kSilence || period.to < timeline.seconds.back() || rows.empty())
    return period;
  const double last = timeline.seconds[rows.back()];
  double patience = std::max(60.0, 10 * (last - period.from) / size_of(rows));
  for (std::size_t i = 1; i < rows.size(); ++i)
    patience = std::max(patience, 2 * (timeline.seconds[rows[i]] - timeline.seconds[rows[i - 1]]));
  return period.to - last > patience ? Period{period.from, last + 1e-3} : period;
}

// The end of an onset that lasts to the end of its timeline.
struct LaterEnd {
  ValueView time{};     // Null: it lasts until the newest event.
  bool is_cut = false;  // Later events were not read, so it lasted at least until `time`.
};

Result<> add_onset(const Timeline& timeline, const Symptom& symptom, ValueView number,
                   LaterEnd later_end, RowSpool& out) {
  constexpr std::array kNames = {"errors", "latency", "warnings", "volume", "silence"};
  const Period period = without_quiet_end(timeline, symptom);
  const RowSpan rows = timeline.within(symptom.rows, period);
  const double count = timeline.total(rows);
  const LaterEnd end =
      period.to < timeline.length ? LaterEnd{time_cell(timeline, period.to)} : later_end;
  const MainSource source =
      symptom.source.empty()
          ? main_source_of(timeline, rows, timeline.within(symptom.rows, {0, period.from}),
                           period.length() / period.from)
          : MainSource{symptom.source, 1};
  return out.add({text_cell(kNames.at(static_cast<std::size_t>(symptom.signal))),
                  time_cell(timeline, period.from), text_cell(source.name),
                  text_cell(symptom.field), symptom.value,
                  number_cell(timeline.per_minute(symptom.rows, {0, period.from})),
                  number_cell(timeline.per_minute(symptom.rows, period)), text_cell("per minute"),
                  ValueView::integer(std::llround(count)), ValueView(),
                  text_cell(end.is_cut ? "still going on where the compared time ends" : ""),
                  ValueView(), end.time, services_cell(source.of), number, ValueView()});
}

Result<> add_lead(const Timeline& timeline, const Lead& lead, ValueView onset, RowSpool& out) {
  constexpr std::pair<std::string_view, std::string_view> kNamesAndUnits[] = {
      {"rare", "events"},     {"focus", "% affected"}, {"new", "per minute"},
      {"more", "per minute"}, {"gone", "per minute"},  {"fewer", "per minute"},
      {"higher", "median"},   {"lower", "median"}};
  const auto [name, unit] = kNamesAndUnits[static_cast<std::size_t>(lead.kind)];
  const bool is_median = unit == "median";
  std::string field(lead.field);
  if (lead.is_message) field = template_facet(field);
  return out.add({text_cell(name), time_cell(timeline, lead.time), text_cell(lead.source),
                  text_cell(field), lead.value, number_cell(lead.before, is_median),
                  number_cell(lead.after, is_median), text_cell(unit),
                  ValueView::integer(std::llround(timeline.total(lead.rows))), text_cell(lead.gist),
                  text_cell(lead.details), text_cell(lead.host), ValueView(),
                  services_cell(lead.sources), lead.is_weak ? ValueView() : onset,
                  lead.is_weak ? ValueView::boolean(true) : ValueView()});
}

// Current onsets come before all leads, so that the leads of one cannot hide another.
Result<> add_rows(const Timeline& timeline, std::span<const Incident> onsets,
                  const std::vector<Leads>& lists, std::uint64_t limit, LaterEnd first_end,
                  LaterEnd later_end, RowSpool& out) {
  const auto number = [&](std::size_t i) {
    return onsets.empty() ? ValueView() : ValueView::integer(static_cast<std::int64_t>(i + 1));
  };
  for (std::size_t i = 0, written = 0; i < lists.size(); ++i) {
    for (; written < onsets.size() && (written == i || timeline.is_current(onsets[written].period));
         ++written)
      TRY(add_onset(timeline, onsets[written].symptoms.front(), number(written),
                    written == 0 ? first_end : later_end, out));
    for (std::size_t place = 0; place < lists[i].size() && (limit == 0 || place < limit); ++place)
      TRY(add_lead(timeline, lists[i][place], number(i), out));
  }
  return {};
}

// The window was chosen for the overview's first onset, so lesser ones must not hide it there.
// False if the window does not show it.
bool put_chosen_first(const Timeline& timeline, const Overview& overview,
                      std::vector<Incident>& incidents) {
  if (!overview.is_around_onset) return false;
  const Symptom& chosen = overview.onsets.front().symptoms.front();
  for (auto each = incidents.begin(); each != incidents.end(); ++each) {
    const auto same = std::ranges::find_if(each->symptoms, [&](const Symptom& symptom) {
      return symptom.signal == chosen.signal &&
             (chosen.source.empty() || symptom.source == chosen.source);
    });
    if (same == each->symptoms.end()) continue;
    if (same == each->symptoms.begin())
      std::rotate(incidents.begin(), each, each + 1);
    else
      incidents.insert(incidents.begin(),
                       Incident{same->period, {*same}, lookback_of(timeline, same->period)});
    return true;
  }
  return false;
}

// When the overview's first onset ended, if that was after the window.
ValueView end_after_window(const Overview& overview) {
  const Timeline& timeline = overview.timeline;
  const double end = overview.onsets.front().period.to;
  const bool is_after = end < timeline.length && timeline.time_at(end) >= overview.window.to_ns;
  return is_after ? time_cell(timeline, end) : ValueView();
}

// The first if the window did not show it, and those at other times.
Result<> add_other_onsets(const Overview& overview, bool has_first, std::size_t listed,
                          RowSpool& out) {
  for (const Incident& each : overview.onsets) {
    const std::int64_t time_ns = overview.timeline.time_at(each.period.from);
    const bool is_read = time_ns >= overview.window.from_ns && time_ns < overview.window.to_ns;
    if (listed < kOnsetsMax && !(&each == overview.onsets.data() ? has_first : is_read))
      TRY(add_onset(overview.timeline, each.symptoms.front(),
                    ValueView::integer(static_cast<std::int64_t>(++listed)), {}, out));
  }
  return {};
}

// Whether a part of the time range gives the same events as the whole has at that time, for less.
bool can_narrow(const Rereading& parts) {
  const auto keeps_times = [&](const spl2::Command& command) {
    return is_transform(command) && (is_filter(command) || commutes_with_time(command));
  };
  return parts.options.newest_first && std::ranges::all_of(parts.before.commands, keeps_times) &&
         std::ranges::none_of(parts.sources, &spl2::SourceName::cte);
}

// When the events should have gone on until: the end of a range that the user chose on a store.
std::int64_t expected_end_ns(const Rereading& parts) {
  // Only a search tells the scan how it narrows the range.
  const auto keeps_range = [&](const spl2::Command& command) {
    return std::holds_alternative<spl2::SearchCommand>(command.node) ||
           (is_transform(command) && !fields_before(command, {}).may_read(event::kTime) &&
            (is_filter(command) || commutes_with_time(command)));
  };
  if (!parts.options.newest_first || !std::ranges::all_of(parts.before.commands, keeps_range))
    return INT64_MIN;
  PlannedCommands commands;
  for (const spl2::Command& command : parts.before.commands)
    commands.push_back({.command = command});
  const ScanRequest scan = scan_request(commands, {}, parts.options.now_ns);
  // That a word no longer occurs is more often good news.
  if (scan.reads(event::kRaw)) return INT64_MIN;
  if (std::max(scan.from_ns, parts.before.range.from_ns) == INT64_MIN) return INT64_MIN;
  return std::min({scan.to_ns, parts.before.range.to_ns, parts.options.now_ns});
}

// If all events stopped well before `end_ns`, this lengthens the timeline and gives that silence.
std::optional<Incident> final_silence(Timeline& timeline, std::int64_t end_ns, double since) {
  constexpr double kExpectedMin = 20;
  const double last = timeline.length;
  if (end_ns <= timeline.events.back().time_ns || last < since) return std::nullopt;
  const double quiet = static_cast<double>(end_ns - timeline.events.back().time_ns) / 1e9;
  Rows all(timeline.events.size());
  std::iota(all.begin(), all.end(), 0);
  // The newest events may still be on their way.
  double patience = std::max(60.0, kExpectedMin * last / timeline.total(all));
  for (std::size_t i = 1; i < all.size(); ++i)
    patience = std::max(patience, 2 * (timeline.seconds[i] - timeline.seconds[i - 1]));
  // If only errors and warnings were selected, their end is a recovery.
  const auto is_normal = [&](Id row) {
    return timeline.stream_of(row).severity == Severity::kNormal;
  };
  if (quiet < patience || std::cmp_less(std::ranges::count_if(all, is_normal), kFrequentRowsMin))
    return std::nullopt;
  // A long silence must not squeeze the events into a few slots.
  timeline.length += std::min(quiet, last / 2);
  const Period period{last, timeline.length};
  const std::string_view source = timeline.sources.size() == 1 ? timeline.sources[0].name : "";
  return Incident{
      period,
      {{.signal = Signal::kSilence, .source = source, .rows = std::move(all), .period = period}},
      lookback_of(timeline, period)};
}

// What was found before may tell why everything stopped, and so stays in front.
Result<> add_final_silence(Timeline& timeline, std::int64_t end_ns, double since,
                           const Cancellation& cancellation, std::vector<Incident>& incidents,
                           std::vector<Leads>& lists) {
  std::optional<Incident> silence = final_silence(timeline, end_ns, since);
  if (!silence) return {};
  std::erase_if(incidents, [](const Incident& each) { return each.symptoms.empty(); });
  incidents.push_back(*std::move(silence));
  lists.resize(incidents.size());
  // All messages are gone, so only rare events say something.
  const std::vector<Leads> own =
      TRY(ranked_leads(timeline, {&incidents.back(), 1}, since, cancellation));
  for (const Lead& lead : own.front()) {
    const auto is_same = [&](const Lead& other) { return other.rows.front() == lead.rows.front(); };
    if (lead.kind == LeadKind::kRare && std::ranges::none_of(lists.front(), is_same))
      lists.back().push_back(lead);
  }
  return {};
}

Result<> add_findings(Timeline& timeline, const Overview& overview, std::int64_t since_ns,
                      std::int64_t end_ns, std::uint64_t limit, Execution& execution,
                      RowSpool& out) {
  if (timeline.length <= 0) {
    execution.hints.add("spotlight: onset needs events from different times");
    return add_other_onsets(overview, /*has_first=*/false, 0, out);
  }
  const double since = timeline.seconds_at(since_ns);
  if (timeline.strays > 0)
    execution.hints.add(fmt::format("spotlight: left out {} of the events, far older than the rest",
                                    timeline.strays));
  std::vector<Incident> incidents = TRY(find_incidents(timeline, since, execution.cancellation));
  const bool has_first = put_chosen_first(timeline, overview, incidents);
  const std::size_t room =
      kOnsetsMax - std::min<std::size_t>(overview.onsets.size() - (has_first ? 1 : 0), 2);
  if (incidents.size() > room) {
    execution.hints.add(fmt::format(
        "spotlight: {} of {} onsets are listed; narrow the search or the time range to see others",
        room, incidents.size()));
    incidents.resize(room);
  }
  std::vector<Leads> lists = TRY(ranked_leads(timeline, incidents, since, execution.cancellation));
  if (incidents.size() < kOnsetsMax)
    TRY(add_final_silence(timeline, end_ns, since, execution.cancellation, incidents, lists));
  if (incidents.empty() && overview.onsets.empty())
    execution.hints.add(fmt::format(
        "{}: errors, latency and volume show no clear change; use a time range that starts "
        "well before the trouble",
        lists[0].empty() ? "no rows" : "only weak leads"));
  else if (overview.onsets.empty() && incidents[0].symptoms.empty() && lists[0].empty())
    execution.hints.add("no rows: spotlight finds no clear change since that time");
  std::erase_if(incidents, [](const Incident& each) { return each.symptoms.empty(); });
  // What lasts to the end of an earlier window is not known to go on.
  const LaterEnd later_end = overview.has_newest
                                 ? LaterEnd()
                                 : LaterEnd{ValueView::timestamp(overview.window.to_ns), true};
  TRY(add_rows(timeline, incidents, lists, limit,
               has_first ? LaterEnd{end_after_window(overview)} : later_end, later_end, out));
  return add_other_onsets(overview, has_first, incidents.size(), out);
}

}  // namespace

Result<OperatorPtr> open_leads(const spl2::FacetsCommand& command, const Rereading& parts,
                               std::int64_t events_max) {
  std::int64_t since_ns = 0;
  if (!command.since.empty())
    since_ns = TRY(event::parse_since(command.since, parts.options.now_ns, command.zone));
  spl2::PatternsCommand messages;
  if (!command.fields.empty()) messages.field = command.fields.front();
  std::int64_t events = TRY(count_events(parts));
  std::int64_t end_ns = expected_end_ns(parts);
  Rereading compared = parts;
  Overview overview;
  if (events > events_max && can_narrow(parts)) {
    overview = TRY(read_overview(parts, events, events_max, since_ns));
    compared.before.range = overview.window;
    events = TRY(count_events(compared));
    parts.execution.hints.add_estimate(fmt::format(
        "spotlight: the range has too many events, so only those from {} to {} were compared; "
        "of other times it saw only counts by service and level",
        time_literal(overview.window.from_ns), time_literal(overview.window.to_ns)));
  }
  if (!overview.has_newest)
    if (auto silence = final_silence(overview.timeline, std::exchange(end_ns, INT64_MIN), 0))
      overview.onsets.push_back(*std::move(silence));
  base::MemoryReservation memory(parts.execution.memory);
  Timeline timeline = TRY(read_timeline(compared, events, messages.text_fields(), memory));
  auto out = std::make_unique<RowSpool>(command.columns(), parts.execution, "spotlight");
  TRY(add_findings(timeline, overview, since_ns, end_ns, command.limit, parts.execution, *out));
  return OperatorPtr(std::move(out));
}

}  // namespace lynxdb::query::leads
