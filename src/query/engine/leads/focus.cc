// Where the trouble is. A bad node logs as much as ever, so no rate of a value gives it away.
#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "query/engine/leads/lead.h"
#include "query/engine/leads/rate_change.h"

namespace lynxdb::query::leads {
namespace {

// One value, summed over the sources in which it stands out.
struct Concentration {
  event::ValueView value;
  Rate before;
  Rate after;
  double evidence = 0;
  Rows rows;
};

class FocusSearch {
 public:
  FocusSearch(const Timeline& timeline, const Incident& incident, Signal signal)
      : timeline_(timeline), incident_(incident), is_hit_(timeline.events.size()) {
    for (const Symptom& symptom : incident.symptoms)
      if (symptom.signal == signal)
        for (const Id row : symptom.rows) is_hit_[row] = true;
  }

  void check(const Timeline::Field& field) {
    if (field.frequent.empty() || names_status(field.name)) return;
    const Rate all = hits_in(field.rows, incident_.period);
    if (all.events == 0) return;
    const double usual = hits_in(field.rows, incident_.before()).value();
    const double excess = all.events - usual * all.exposure;
    for (const auto& [term, rows] : field.frequent) {
      const Rate after = hits_in(rows, incident_.period);
      const Rate before = hits_in(rows, incident_.before());
      const Rate others{all.events - after.events, all.exposure - after.exposure};
      // A value that only failures have describes them, and does not locate them.
      const bool is_outcome = before.exposure > 0 ? before.value() > 0.5 : after.value() > 0.98;
      // What always had most of the hits, such as a slow route, must have gained on the others.
      const bool is_as_ever = before.events >= 10 && before.value() > 2 * usual &&
                              after.value() * usual < 1.1 * before.value() * all.value() &&
                              others.value() > 2 * usual;
      if (is_outcome || is_as_ever || after.events < 0.2 * excess ||
          after.value() < 2.5 * std::max(others.value(), before.value()))
        continue;
      const double chance = 4 + 2 * std::log(static_cast<double>(field.distinct));
      if (const double evidence = evidence_of(after, others) - chance; evidence > 0)
        add(field, timeline_.terms[term].value, rows, evidence);
    }
  }

  void finish(Leads& leads) && {
    constexpr double kEvidenceMin = 15;
    double most = 0;
    for (const auto& [key, each] : found_) most = std::max(most, each.evidence);
    for (auto& [key, each] : found_) {
      if (each.evidence < kEvidenceMin) continue;
      leads.push_back(
          {.kind = LeadKind::kFocus,
           .field = key.first,
           .value = each.value,
           .rows = std::move(each.rows),
           .time = incident_.period.from,
           .before = 100 * each.before.value(),
           .after = 100 * each.after.value(),
           .score = 3 + 3 * each.evidence / most + std::min(2.0, std::log10(each.evidence / 10))});
    }
  }

 private:
  Rate hits_in(RowSpan rows, Period period) const {
    rows = timeline_.within(rows, period);
    const auto hits = std::ranges::count_if(rows, [&](Id row) { return is_hit_[row]; });
    return {static_cast<double>(hits), size_of(rows)};
  }

  void add(const Timeline::Field& field, event::ValueView value, RowSpan rows, double evidence) {
    Concentration& sum = found_[{field.name, event::text(value)}];
    Rows hits;
    for (const Id row : timeline_.within(rows, {0, incident_.period.to})) {
      const bool is_after = timeline_.seconds[row] >= incident_.period.from;
      Rate& rate = is_after ? sum.after : sum.before;
      rate.exposure += timeline_.events[row].weight;
      if (!is_hit_[row]) continue;
      rate.events += timeline_.events[row].weight;
      if (is_after) hits.push_back(row);
    }
    sum.value = value;
    sum.evidence += std::round(evidence);  // Whole numbers add up alike in any order.
    sum.rows = united(sum.rows, hits);
  }

  const Timeline& timeline_;
  const Incident& incident_;
  std::vector<bool> is_hit_;
  std::map<std::pair<std::string_view, std::string>, Concentration> found_;
};

}  // namespace

Leads find_focus(const Timeline& timeline, const Incident& incident) {
  Leads leads;
  for (const Signal signal : {Signal::kErrors, Signal::kLatency, Signal::kWarnings}) {
    FocusSearch search(timeline, incident, signal);
    for (const Timeline::Field& field : timeline.fields) search.check(field);
    std::move(search).finish(leads);
  }
  return leads;
}

}  // namespace lynxdb::query::leads
