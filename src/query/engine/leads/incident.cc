#include "query/engine/leads/incident.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <tuple>
#include <utility>

#include "query/engine/leads/outliers.h"
#include "query/engine/leads/rate_change.h"
#include "query/engine/leads/vocabulary.h"

namespace lynxdb::query::leads {
namespace {

// Over six standard errors, because thousands of periods of hundreds of series are tried.
constexpr double kOnsetEvidenceMin = 40;
constexpr std::size_t kSymptomRowsMin = 20;

class SymptomSearch {
 public:
  SymptomSearch(const Timeline& timeline, double since)
      : timeline_(timeline), since_(since), all_(timeline.events.size()) {
    std::iota(all_.begin(), all_.end(), 0);
  }

  void check_source(const Timeline::Source& source) {
    check({.signal = Signal::kErrors, .source = source.name, .rows = errors_in(source.rows)});
    check({.signal = Signal::kVolume, .source = source.name, .rows = source.rows});
    check({.signal = Signal::kSilence, .source = source.name, .rows = source.rows});
  }

  // One message can change while the totals of its source hide it.
  void check_stream(const Timeline::Stream& stream) {
    constexpr std::array kSignals = {Signal::kVolume, Signal::kWarnings, Signal::kErrors};
    const Timeline::Source& source = timeline_.sources[stream.source];
    if (stream.severity == Severity::kNormal) {
      if (10 * stream.rows.size() < source.rows.size()) return;
      check({.signal = Signal::kSilence, .source = source.name, .rows = stream.rows});
    }
    check({.signal = kSignals.at(static_cast<std::size_t>(stream.severity)),
           .source = source.name,
           .rows = stream.rows});
  }

  void check_field(const Timeline::Field& field) {
    const std::string_view source = timeline_.sources[field.source].name;
    if (field.is_measure && names_duration(field.name)) {
      const double baseline_end = since_ > 0 ? since_ : timeline_.length / 6;
      const Outliers slow = outliers_of(timeline_, field, baseline_end, Direction::kUp);
      check({.signal = Signal::kLatency, .source = source, .field = field.name, .rows = slow.rows},
            slow.among);
    }
    if (!names_machine(field.name)) return check_surges(field);
    if (is_replaced(field)) return;
    for (const auto& [term, rows] : field.frequent)
      check({Signal::kSilence, source, field.name, timeline_.terms[term].value, rows}, field.rows);
  }

  std::vector<Symptom> finish() && {
    check({.signal = Signal::kErrors, .rows = errors_in(all_)});
    const auto order = [](const Symptom& each) {
      return std::tuple(-each.score, each.source.empty(), each.source, each.field, each.period.from,
                        event::text(each.value));
    };
    std::ranges::sort(found_, {}, order);
    return std::move(found_);
  }

 private:
  Rows errors_in(Rows rows) const {
    std::erase_if(rows,
                  [&](Id row) { return timeline_.stream_of(row).severity != Severity::kError; });
    return rows;
  }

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

  bool is_trouble(const Symptom& symptom, const RateChange& change) const {
    const Period before{0, change.period.from};
    const RowSpan during = timeline_.within(symptom.rows, change.period);
    if (symptom.signal == Signal::kSilence) return change.factor >= 3 && change.is_abrupt;
    if (during.size() < kSymptomRowsMin) return false;
    if (symptom.signal == Signal::kLatency) return change.factor >= 2;
    // What follows the traffic through the day is no news.
    const double traffic =
        timeline_.per_minute(all_, change.period) / timeline_.per_minute(all_, before);
    if (!change.is_abrupt && change.factor < 1.5 * traffic) return false;
    if (symptom.signal != Signal::kVolume) return change.factor >= 2;
    const bool is_noticeable = 20 * during.size() >= timeline_.within(all_, change.period).size();
    return change.factor >= 1.5 && is_noticeable &&
           change.period.length() >= std::min(120.0, 2 * timeline_.slot_length());
  }

  void check(Symptom symptom, RowSpan among = {}) {
    constexpr std::array kGravity = {1.0, 0.85, 0.7, 0.5, 0.5};  // By Signal.
    if (symptom.rows.size() < kSymptomRowsMin) return;
    const Direction direction =
        symptom.signal == Signal::kSilence ? Direction::kDown : Direction::kUp;
    const auto change = find_rate_change(timeline_, symptom.rows, among, direction, since_);
    if (!change || change->evidence < kOnsetEvidenceMin || !is_trouble(symptom, *change)) return;
    symptom.period = change->period;
    // A burst that is over matters less than trouble that lasts.
    const double lasting =
        change->period.to >= timeline_.length
            ? 1.1
            : std::min(1.0, 0.3 + 10 * change->period.length() / timeline_.length);
    symptom.score = kGravity.at(static_cast<std::size_t>(symptom.signal)) * lasting *
                    std::log(change->evidence);
    found_.push_back(std::move(symptom));
  }

  const Timeline& timeline_;
  const double since_;
  Rows all_;
  std::vector<Symptom> found_;
};

}  // namespace

bool Incident::affects(std::string_view source) const {
  return std::ranges::any_of(symptoms, [&](const Symptom& each) { return each.source == source; });
}

Result<std::optional<Incident>> find_incident(const Timeline& timeline, double since,
                                              const Cancellation& cancellation) {
  if (timeline.length <= 0 || since >= timeline.length) return std::optional<Incident>();
  SymptomSearch search(timeline, std::max(since, 0.0));
  for (const Timeline::Source& source : timeline.sources) search.check_source(source);
  for (const Timeline::Stream& stream : timeline.streams) search.check_stream(stream);
  for (const Timeline::Field& field : timeline.fields) {
    TRY(cancellation.check());
    search.check_field(field);
  }
  Incident incident{.period = {since, timeline.length}, .symptoms = std::move(search).finish()};
  if (!incident.symptoms.empty()) incident.period = incident.symptoms.front().period;
  if (incident.period.from <= 0) return std::optional<Incident>();
  incident.lookback = std::min(std::max(1800.0, timeline.length / 12), 0.75 * incident.period.from);
  std::erase_if(incident.symptoms, [&](const Symptom& each) {
    return 3 * each.period.overlap(incident.period) <
           std::max(each.period.length(), incident.period.length());
  });
  return std::optional(std::move(incident));
}

}  // namespace lynxdb::query::leads
