#include "query/engine/leads/incident.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <tuple>
#include <utility>

#include "query/engine/leads/edges.h"
#include "query/engine/leads/outliers.h"
#include "query/engine/leads/rate_change.h"
#include "query/engine/leads/vocabulary.h"

namespace lynxdb::query::leads {
namespace {

// Over six standard errors, because thousands of periods of hundreds of series are tried.
constexpr double kOnsetEvidenceMin = 40;
constexpr std::size_t kSymptomRowsMin = 20;

bool is_graver(const Symptom& a, const Symptom& b) {
  const auto order = [](const Symptom& each) {
    return std::tuple(-each.score, each.source.empty(), each.source, each.field, each.period.from,
                      event::text(each.value), each.rows.front());
  };
  return order(a) < order(b);
}

class SymptomSearch {
 public:
  SymptomSearch(const Timeline& timeline, double since)
      : timeline_(timeline), since_(since), all_(timeline.events.size()) {
    std::iota(all_.begin(), all_.end(), 0);
  }

  void check_source(const Timeline::Source& source) {
    check({.signal = Signal::kErrors,
           .source = source.name,
           .rows = timeline_.errors_in(source.rows)});
    check({.signal = Signal::kVolume, .source = source.name, .rows = source.rows});
    check({.signal = Signal::kSilence, .source = source.name, .rows = source.rows});
  }

  // One message can change while the totals of its source hide it.
  void check_stream(const Timeline::Stream& stream) {
    constexpr std::array kSignals = {Signal::kVolume, Signal::kWarnings, Signal::kErrors};
    const Timeline::Source& source = timeline_.sources[stream.source];
    const Signal signal = kSignals.at(static_cast<std::size_t>(stream.severity));
    const std::size_t known = found_.size();
    if (signal != Signal::kVolume || 10 * stream.rows.size() >= source.rows.size()) {
      check({.signal = signal, .source = source.name, .rows = stream.rows});
      if (signal == Signal::kVolume)
        check({.signal = Signal::kSilence, .source = source.name, .rows = stream.rows});
    }
    const bool is_error = signal == Signal::kErrors;
    const auto edge = (is_error ? beginning_of : end_of)(timeline_, stream, since_);
    if (!edge || found_.size() > known) return;
    // Work that is done also stops, so that takes twice the evidence.
    const double evidence = (is_error ? 2 : 1) * edge->surprise;
    if (evidence >= kOnsetEvidenceMin && (is_error || !is_brief({edge->time, timeline_.length})))
      add({.signal = is_error ? signal : Signal::kSilence,
           .source = source.name,
           .rows = stream.rows},
          {edge->time, timeline_.length}, evidence);
  }

  void check_field(const Timeline::Field& field) {
    const std::string_view source = timeline_.sources[field.source].name;
    if (field.is_measure && names_duration(field.name)) {
      const double baseline_end = since_ > 0 ? since_ : timeline_.length / 6;
      const Outliers slow = outliers_of(timeline_, field, baseline_end, Direction::kUp);
      check({.signal = Signal::kLatency, .source = source, .field = field.name, .rows = slow.rows},
            slow.among);
    }
    if (!field.is_machine) return check_surges(field);
    if (is_replaced(field)) return;
    for (const auto& [term, rows] : field.frequent)
      check({Signal::kSilence, source, field.name, timeline_.terms[term].value, rows}, field.rows);
  }

  std::vector<Symptom> finish() && {
    check({.signal = Signal::kErrors, .rows = timeline_.errors_in(all_)});
    std::ranges::sort(found_, is_graver);
    return std::move(found_);
  }

 private:
  // One client can flood a service whose total stays within its daily range.
  void check_surges(const Timeline::Field& field) {
    for (const auto& [term, rows] : field.frequent) {
      if (200 * rows.size() < all_.size()) continue;
      const auto change = find_rate_change(timeline_, rows, {}, Direction::kUp, since_);
      if (!change || change->factor < 4) continue;
      const double onset = change->period.from;
      const double width = std::min({onset, change->period.length(), timeline_.length / 12});
      const Rate before{size_of(timeline_.within(field.rows, {onset - width, onset})), width};
      const Rate after{size_of(timeline_.within(field.rows, {onset, onset + width})), width};
      const double own = size_of(timeline_.within(rows, {onset, onset + width}));
      // A new version only takes over events from the old one.
      if (after.events - before.events > 0.6 * own && after.events > 1.15 * before.events &&
          evidence_of(before, after) > 15)
        check({Signal::kVolume, timeline_.sources[field.source].name, field.name,
               timeline_.terms[term].value, rows});
    }
  }

  // In a rollout, as many machines come as go.
  bool is_replaced(const Timeline::Field& field) const {
    int came = 0;
    int went = 0;
    for (const auto& [term, rows] : field.frequent) {
      const Period life{timeline_.seconds[rows.front()], timeline_.seconds[rows.back()]};
      const double long_pause = 10 * life.length() / size_of(rows);
      came += life.from > long_pause ? 1 : 0;
      went += timeline_.length - life.to > long_pause ? 1 : 0;
    }
    return came > 0 && (came >= went || came > 20);
  }

  bool is_brief(Period period) const {
    return period.length() < std::min(60.0, timeline_.length / 20);
  }

  bool is_trouble(const Symptom& symptom, const RateChange& change) const {
    const Period before{0, change.period.from};
    const RowSpan during = timeline_.within(symptom.rows, change.period);
    // A brief silence is none even at the end, where events may still be on their way.
    if (symptom.signal == Signal::kSilence)
      return change.factor >= 3 && change.is_abrupt && !is_brief(change.period);
    // Except for errors, a moment that has passed is no trouble.
    if (symptom.signal != Signal::kErrors && change.period.to < timeline_.length &&
        is_brief(change.period))
      return false;
    if (during.size() < kSymptomRowsMin) return false;
    if (symptom.signal == Signal::kLatency) return change.factor >= 2;
    // What follows the traffic through the day is no news.
    if (!change.is_abrupt && change.factor * timeline_.per_minute(all_, before) <
                                 1.5 * timeline_.per_minute(all_, change.period))
      return false;
    if (symptom.signal != Signal::kVolume) return change.factor >= 2;
    const bool is_noticeable = 20 * during.size() >= timeline_.within(all_, change.period).size();
    return change.factor >= 1.5 && is_noticeable && !change.has_twin &&
           change.period.length() >= std::min(120.0, 2 * timeline_.slot_length());
  }

  void check(const Symptom& symptom, RowSpan among = {}) {
    if (symptom.rows.size() < kSymptomRowsMin) return;
    const Direction direction =
        symptom.signal == Signal::kSilence ? Direction::kDown : Direction::kUp;
    // A large burst must not hide a smaller one at another time.
    const std::size_t periods_max = symptom.signal <= Signal::kLatency ? 3 : 1;
    for (std::vector<Period> known; known.size() < periods_max;) {
      const auto change =
          find_rate_change(timeline_, symptom.rows, among, direction, since_, known);
      if (!change || change->evidence < kOnsetEvidenceMin || !is_trouble(symptom, *change)) return;
      add(symptom, change->period, change->evidence);
      known.push_back(change->period);
    }
  }

  void add(Symptom symptom, Period period, double evidence) {
    constexpr std::array kGravity = {1.0, 0.85, 0.7, 0.5, 0.5};  // By Signal.
    symptom.period = period;
    // A burst that is over matters less than trouble that lasts.
    const double lasting = period.to >= timeline_.length
                               ? 1.1
                               : std::min(1.0, 0.3 + 10 * period.length() / timeline_.length);
    symptom.score =
        kGravity.at(static_cast<std::size_t>(symptom.signal)) * lasting * std::log(evidence);
    found_.push_back(std::move(symptom));
  }

  const Timeline& timeline_;
  const double since_;
  Rows all_;
  std::vector<Symptom> found_;
};

// Adds it to the incident of the same time, drops it as a mere phase of one, or begins another.
void assign(const Timeline& timeline, const Symptom& symptom, std::vector<Incident>& incidents) {
  const Period own = symptom.period;
  const auto has_errors_then = [&](const Incident& each) {
    return each.symptoms.front().signal == Signal::kErrors && each.period.overlap(own) > 0;
  };
  if (symptom.source.empty() && std::ranges::count_if(incidents, has_errors_then) > 1) return;
  for (Incident& each : incidents)
    if (3 * own.overlap(each.period) >= std::max(own.length(), each.period.length()))
      return each.symptoms.push_back(symptom);
  const double margin = 2 * timeline.slot_length();
  const auto has_phase = [&](const Incident& each) {
    const bool touches = each.period.overlap({own.from - margin, own.to + margin}) > 0;
    // What is still going on must not vanish behind something that is over.
    if (!touches || (timeline.is_current(own) && !timeline.is_current(each.period)))
      return touches && symptom.source.empty();
    return symptom.source.empty() || each.affects(symptom.source) ||
           std::abs(own.from - each.period.from) <= margin;
  };
  if (std::ranges::none_of(incidents, has_phase)) incidents.push_back({own, {symptom}});
}

}  // namespace

bool Incident::affects(std::string_view source) const {
  return std::ranges::any_of(symptoms, [&](const Symptom& each) { return each.source == source; });
}

double lookback_of(const Timeline& timeline, Period period) {
  return std::min(std::max(1800.0, timeline.length / 12), 0.75 * period.from);
}

Result<std::vector<Incident>> find_incidents(const Timeline& timeline, double since,
                                             const Cancellation& cancellation) {
  std::vector<Incident> incidents;
  if (timeline.length <= 0 || since >= timeline.length) return incidents;
  SymptomSearch search(timeline, std::max(since, 0.0));
  for (const Timeline::Source& source : timeline.sources) search.check_source(source);
  for (const Timeline::Stream& stream : timeline.streams) search.check_stream(stream);
  for (const Timeline::Field& field : timeline.fields) {
    TRY(cancellation.check());
    search.check_field(field);
  }
  const std::vector<Symptom> symptoms = std::move(search).finish();
  // The errors of all services together come last, because they can span several incidents.
  for (const bool is_of_all : {false, true})
    for (const Symptom& symptom : symptoms)
      if (symptom.source.empty() == is_of_all) assign(timeline, symptom, incidents);
  for (Incident& each : incidents) {
    std::ranges::sort(each.symptoms, is_graver);
    // The errors of all services always have more evidence than those of the one that failed.
    const auto named = std::ranges::find_if(each.symptoms, [](const Symptom& symptom) {
      return symptom.signal == Signal::kErrors && !symptom.source.empty();
    });
    if (each.symptoms.front().source.empty() && named != each.symptoms.end())
      std::rotate(each.symptoms.begin(), named, named + 1);
    each.period = each.symptoms.front().period;
  }
  std::ranges::sort(incidents, [&](const Incident& a, const Incident& b) {
    if (timeline.is_current(a.period) != timeline.is_current(b.period))
      return timeline.is_current(a.period);
    return is_graver(a.symptoms.front(), b.symptoms.front());
  });
  if (incidents.empty()) incidents.push_back({{since, timeline.length}, {}});
  std::erase_if(incidents, [](const Incident& each) { return each.period.from <= 0; });
  for (Incident& each : incidents) each.lookback = lookback_of(timeline, each.period);
  return incidents;
}

}  // namespace lynxdb::query::leads
