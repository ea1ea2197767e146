// Compares the time after the onset with the time before it, within each source.
#include <algorithm>
#include <cmath>
#include <utility>

#include "query/engine/leads/lead.h"
#include "query/engine/leads/outliers.h"
#include "query/engine/leads/rate_change.h"

namespace lynxdb::query::leads {
namespace {

constexpr double kShiftEvidenceMin = 22;

class ShiftSearch {
 public:
  ShiftSearch(const Timeline& timeline, const Incident& incident, KnownChanges& known)
      : timeline_(timeline), incident_(incident), known_(known) {}

  void check_stream(const Timeline::Stream& stream) {
    check_rate({.field = stream.message_field,
                .value = event::ValueView::string(stream.pattern),
                .is_message = true},
               stream.rows, {});
  }

  void check_values(const Timeline::Field& field) {
    // If the field is new, having it is the difference.
    const bool is_new = timeline_.within(field.rows, incident_.before()).size() < kFrequentRowsMin;
    const RowSpan among = is_new ? timeline_.sources[field.source].rows : field.rows;
    const double base_score = names_status(field.name) || keeps_changing(field) ? -3 : 0;
    // Of many values, such as users, some stand out by chance.
    const double chance = 2 * std::log(static_cast<double>(field.distinct));
    const auto first = std::ssize(found_);
    for (const auto& [term, rows] : field.frequent)
      check_rate({.field = field.name, .value = timeline_.terms[term].value, .score = base_score},
                 rows, among, chance);
    // If one value took the place of another, the rise tells it all.
    if (!std::all_of(found_.begin() + first, found_.end(), std::mem_fn(&Lead::is_fall)))
      found_.erase(
          std::remove_if(found_.begin() + first, found_.end(), std::mem_fn(&Lead::is_fall)),
          found_.end());
  }

  void check_measure(const Timeline::Field& field, Direction direction) {
    // The number may have begun to move well before the symptoms.
    const Period early{0, incident_.period.from / 2};
    const Outliers outliers = outliers_of(timeline_, field, early.to, direction);
    const auto change =
        if_coinciding(find_rate_change(timeline_, outliers.rows, outliers.among, Direction::kUp));
    if (!change || change->factor < 2) return;
    const RowSpan rows = timeline_.within(outliers.rows, change->period);
    const bool is_symptom = std::ranges::any_of(
        incident_.symptoms, [&](const Symptom& each) { return each.field == field.name; });
    add({.kind = direction == Direction::kUp ? LeadKind::kHigher : LeadKind::kLower,
         .field = field.name,
         .before = median_of(timeline_, field, timeline_.within(field.rows, early)),
         .after = median_of(timeline_, field, rows),
         .score = is_symptom ? 3.5 : 4.5},
        rows, *change);
  }

  Leads finish() && { return std::move(found_); }

 private:
  // Sessions and batch numbers come and go without an incident, too.
  bool keeps_changing(const Timeline::Field& field) const {
    const double onset = incident_.period.from;
    std::size_t values = 0;
    std::size_t events = 0;
    for (const auto& [term, rows] : field.frequent) {
      const double last = timeline_.seconds[rows.back()];
      if (last >= onset || last - timeline_.seconds[rows.front()] > onset / 3) continue;
      ++values;
      events += rows.size();
    }
    return values >= 3 && 2 * events > timeline_.within(field.rows, incident_.before()).size();
  }

  Rate rate_in(RowSpan rows, RowSpan among, Period period) const {
    return {size_of(timeline_.within(rows, period)),
            among.empty() ? period.length() : size_of(timeline_.within(among, period))};
  }

  // A difference between before and after may have come about at quite another time.
  std::optional<RateChange> if_coinciding(const std::optional<RateChange>& change) const {
    if (!change || change->evidence < kShiftEvidenceMin) return std::nullopt;
    const double gap = std::abs(change->period.from - incident_.period.from);
    const double overlap = change->period.overlap(incident_.period);
    const bool coincides =
        incident_.symptoms.empty()
            ? 2 * overlap > change->period.length()
            : gap <= incident_.lookback &&
                  (3 * overlap >= incident_.period.length() || gap <= timeline_.slot_length());
    return coincides ? change : std::nullopt;
  }

  void check_rate(Lead lead, RowSpan rows, RowSpan among, double chance = 0) {
    const Rate before = rate_in(rows, among, incident_.before());
    const Rate after = rate_in(rows, among, incident_.period);
    if (evidence_of(before, after) < kShiftEvidenceMin / 2) return;
    const bool rose = after.value() > before.value();
    // The events of a sparse field are too few to tell when it happened.
    if (!among.empty()) among = timeline_.sources[timeline_.stream_of(rows[0]).source].rows;
    const Direction direction = rose ? Direction::kUp : Direction::kDown;
    const auto [known, is_first] = known_.try_emplace({rows.data(), direction});
    if (is_first) known->second = find_rate_change(timeline_, rows, among, direction);
    const auto change = if_coinciding(known->second);
    if (!change || change->factor < 1.5 || change->evidence < kShiftEvidenceMin + chance) return;
    const Period earlier{0, change->period.from};
    lead.before = timeline_.per_minute(rows, earlier);
    lead.after = timeline_.per_minute(rows, change->period);
    // A share also changes when only the other values do.
    if (rose ? lead.after < 1.5 * lead.before : 2 * lead.after > lead.before) return;
    const RowSpan shown = timeline_.within(rows, rose ? change->period : earlier);
    if (rose) {
      // The first few events of a slow start lie before the estimated change.
      const double lead_in = std::min(change->period.length(), earlier.to) / 3;
      const bool is_new = timeline_.seconds[rows.front()] >= earlier.to - lead_in;
      lead.kind = is_new ? LeadKind::kNew : LeadKind::kMore;
      lead.score += is_new ? 5 : 2.5 + std::min(2.0, std::log10(change->factor));
      // More of a known error only repeats the symptom.
      if (!is_new && lead.is_message && timeline_.stream_of(rows[0]).severity == Severity::kError)
        lead.score -= 2.5;
    } else {
      lead.kind = 100 * lead.after <= lead.before ? LeadKind::kGone : LeadKind::kFewer;
      lead.score += lead.kind == LeadKind::kGone ? 5 : 2 + std::log10(lead.before / lead.after);
    }
    add(std::move(lead), shown, *change);
  }

  void add(Lead lead, RowSpan rows, const RateChange& change) {
    if (rows.empty()) return;
    lead.rows.assign(rows.begin(), rows.end());
    lead.time = change.period.from;
    lead.score += std::min(2.0, std::log10(change.evidence / 10));
    if (!incident_.symptoms.empty()) {
      // Causes come first, so being late costs more than being early. Healthy services get new
      // values all the time, which count only close to the onset.
      const double delay = (lead.time - incident_.period.from) / timeline_.slot_length();
      const bool is_affected =
          incident_.affects(timeline_.sources[timeline_.stream_of(rows[0]).source].name);
      const bool is_routine = !lead.is_message && lead.kind == LeadKind::kNew;
      const double early_cost = is_routine && !is_affected ? 0.9 : 0.2;
      const double late_cost = is_affected ? 0.6 : 1.5;
      lead.score += (is_affected ? 0.5 : 0) -
                    (delay > 0 ? late_cost : early_cost) * std::log1p(std::abs(delay));
    }
    found_.push_back(std::move(lead));
  }

  const Timeline& timeline_;
  const Incident& incident_;
  KnownChanges& known_;
  Leads found_;
};

}  // namespace

Result<Leads> find_shifts(const Timeline& timeline, const Incident& incident, KnownChanges& known,
                          const Cancellation& cancellation) {
  ShiftSearch search(timeline, incident, known);
  for (const Timeline::Stream& stream : timeline.streams) search.check_stream(stream);
  for (const Timeline::Field& field : timeline.fields) {
    TRY(cancellation.check());
    search.check_values(field);
    if (!field.is_measure) continue;
    search.check_measure(field, Direction::kUp);
    search.check_measure(field, Direction::kDown);
  }
  return std::move(search).finish();
}

}  // namespace lynxdb::query::leads
