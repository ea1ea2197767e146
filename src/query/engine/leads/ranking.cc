#include "query/engine/leads/ranking.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

namespace lynxdb::query::leads {
namespace {

constexpr double kScoreMin = 4;
constexpr std::size_t kCandidatesMax = 200;
constexpr std::size_t kLeadsMax = 20;

bool is_better(const Lead& a, const Lead& b) {
  if (a.score != b.score) return a.score > b.score;
  const auto order = [](const Lead& lead) {
    return std::tuple(!lead.is_message, lead.field, event::text(lead.value), lead.time, lead.kind);
  };
  return order(a) < order(b);
}

// The same change in several sources is one lead.
Leads joined_across_sources(Leads leads) {
  std::sort(leads.begin(), leads.end(), is_better);
  leads.resize(std::min(leads.size(), kCandidatesMax));
  Leads joined;
  std::map<std::tuple<LeadKind, std::string_view, std::string>, std::size_t> places;
  for (Lead& lead : leads) {
    const auto [place, is_first] =
        places.try_emplace({lead.kind, lead.field, event::text(lead.value)}, joined.size());
    if (is_first || lead.value.is_null()) {
      joined.push_back(std::move(lead));
      continue;
    }
    Lead& first = joined[place->second];
    first.rows = united(first.rows, lead.rows);
    first.before += lead.before;
    first.after += lead.after;
    first.score += 0.05;  // So that a node comes before each of its pods.
  }
  return joined;
}

bool has_same_value(const Lead& a, const Lead& b) {
  return a.field == b.field && event::text(a.value) == event::text(b.value);
}

bool repeats(const Lead& lead, const Lead& better) {
  const bool is_same = has_same_value(lead, better);
  if (is_same && !lead.value.is_null() && lead.kind != LeadKind::kRare) return true;
  if (lead.is_fall() != better.is_fall() || (lead.kind == LeadKind::kRare && !is_same))
    return false;
  const double common = size_of(shared(lead.rows, better.rows));
  const bool is_part = common >= 0.7 * size_of(lead.rows);
  if (lead.kind == LeadKind::kRare) return is_part;
  // No description of another lead tells how far a number moved.
  if (lead.value.is_null()) return is_part && better.value.is_null();
  const bool is_described = common >= 0.7 * size_of(better.rows);
  // A new message is worth reading even if another lead has the same events.
  if (lead.kind == LeadKind::kNew)
    return is_part && is_described && !lead.is_message && better.kind == LeadKind::kNew;
  if (is_described && !better.value.is_null() && better.kind != LeadKind::kRare)
    return is_part || !lead.is_message;
  return is_part && lead.kind == better.kind && !better.is_message;
}

// One cause has many effects of a kind, which must not crowd out the other kinds.
double likeness(const Lead& a, const Lead& b) {
  if (a.kind != b.kind) return 0;
  if (a.kind == LeadKind::kRare) return a.value.as_string() == b.value.as_string() ? 1.5 : 0.5;
  if (a.field != b.field) return 0.5;
  return a.value.is_null() ? 2.5 : 1.2;
}

Leads best_of(const Timeline& timeline, Leads candidates) {
  Leads best;
  while (!candidates.empty() && best.size() < kLeadsMax) {
    const auto next = std::min_element(candidates.begin(), candidates.end(), is_better);
    if (next->score < kScoreMin) break;
    Lead& lead = best.emplace_back(std::move(*next));
    candidates.erase(next);
    describe(timeline, lead);
    // A value can be the focus of both errors and latency, and then stands for all those events.
    Lead whole = lead;
    for (const Lead& other : candidates)
      if (other.kind == LeadKind::kFocus && has_same_value(other, lead))
        whole.rows = united(whole.rows, other.rows);
    std::erase_if(candidates, [&](const Lead& other) { return repeats(other, whole); });
    for (Lead& other : candidates) other.score -= likeness(other, lead);
  }
  return best;
}

WordSet clues_of(const Incident& incident, const Leads& leads) {
  constexpr std::size_t kLeadsRead = 5;
  WordSet clues;
  for (const Symptom& symptom : incident.symptoms) add_words(symptom.source, clues);
  for (const Lead& lead : std::span(leads).first(std::min(leads.size(), kLeadsRead))) {
    add_words(event::text(lead.value) + " " + lead.host + " " + lead.details, clues);
    if (lead.is_message) add_words(lead.sample, clues);
    if (lead.value.is_null()) add_words(lead.field, clues);
  }
  return clues;
}

}  // namespace

Result<Leads> ranked_leads(const Timeline& timeline, const Incident& incident,
                           const Cancellation& cancellation) {
  Leads candidates = joined_across_sources(TRY(find_shifts(timeline, incident, cancellation)));
  std::ranges::move(find_focus(timeline, incident), std::back_inserter(candidates));
  TRY(cancellation.check());
  Leads leads = best_of(timeline, std::move(candidates));
  Leads rare = TRY(find_rare_events(timeline, incident, clues_of(incident, leads), cancellation));
  std::erase_if(rare, [&](const Lead& each) {
    return std::ranges::any_of(leads, [&](const Lead& other) { return repeats(each, other); });
  });
  rare = best_of(timeline, std::move(rare));
  // Beside a convincing line, doubtful ones are noise.
  while (!rare.empty() && rare.back().score < rare.front().score - 3) rare.pop_back();
  // One line never has the statistical weight of its many effects, so the best gets third place at
  // worst.
  if (!rare.empty() && leads.size() > 2)
    rare[0].score = std::max(rare[0].score, leads[2].score + 0.01);
  std::ranges::move(rare, std::back_inserter(leads));
  std::sort(leads.begin(), leads.end(), is_better);
  leads.resize(std::min(leads.size(), kLeadsMax));
  return leads;
}

}  // namespace lynxdb::query::leads
