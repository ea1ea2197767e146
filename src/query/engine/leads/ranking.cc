#include "query/engine/leads/ranking.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

namespace lynxdb::query::leads {
namespace {

constexpr double kScoreMin = 4;
constexpr std::size_t kCandidatesMax = 200;
constexpr std::size_t kLeadsMax = 20;
constexpr std::size_t kLaterLeadsMax = 5;  // For each incident but the first.
constexpr std::size_t kWeakLeadsMax = 10;
constexpr std::size_t kRareLeadsMax = 2;

bool is_better(const Lead& a, const Lead& b) {
  if (a.score != b.score) return a.score > b.score;
  const auto order = [](const Lead& lead) {
    return std::tuple(!lead.is_message, lead.field, lead.time, event::text(lead.value), lead.kind,
                      lead.rows.front());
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
  return (a.source.empty() || b.source.empty() || a.source == b.source) && a.field == b.field &&
         event::text(a.value) == event::text(b.value);
}

bool are_messages_of_one_source(const Timeline& timeline, const Lead& a, const Lead& b) {
  return a.is_message && b.is_message &&
         timeline.stream_of(a.rows[0]).source == timeline.stream_of(b.rows[0]).source;
}

// Lines that are always written together, as those of a stack trace are, tell one thing.
bool is_written_with(const Timeline& timeline, const Lead& lead, const Lead& better) {
  constexpr double kMoment = 0.05;
  if (lead.kind != better.kind || !are_messages_of_one_source(timeline, lead, better)) return false;
  // A little later, only a busy message is as close by chance.
  const auto share_near = [&](double shift) {
    const auto is_near = [&](Id row) {
      const double time = timeline.seconds[row] + shift;
      return !timeline.within(better.rows, {time - kMoment, time + kMoment}).empty();
    };
    return static_cast<double>(std::ranges::count_if(lead.rows, is_near)) / size_of(lead.rows);
  };
  return share_near(0) >= 0.7 && share_near(0.47 * timeline.slot_length()) < 0.5;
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

// One cause has many effects of a kind, which must not crowd out other kinds and services.
double likeness(const Timeline& timeline, const Lead& a, const Lead& b) {
  if (a.kind == LeadKind::kRare) return a.value.as_string() == b.value.as_string() ? 1.5 : 0.5;
  const double of_source = are_messages_of_one_source(timeline, a, b) ? 1 : 0;
  if (a.kind != b.kind) return of_source;
  if (a.field != b.field) return of_source + 0.5;
  return of_source + (a.value.is_null() ? 2.5 : 1.2);
}

Leads best_of(const Timeline& timeline, Leads candidates, std::size_t count_max) {
  std::erase_if(candidates, [&](const Lead& each) {
    return each.is_message && is_stack_frame(timeline.events[each.rows[0]].message);
  });
  Leads best;
  for (std::size_t weak = 0; best.size() < count_max;) {
    std::erase_if(candidates, [&](const Lead& each) {
      return each.is_weak ? weak == kWeakLeadsMax : !each.is_plain && each.score < kScoreMin;
    });
    if (candidates.empty()) break;
    const auto next = std::min_element(candidates.begin(), candidates.end(), is_better);
    Lead& lead = best.emplace_back(std::move(*next));
    candidates.erase(next);
    weak += lead.is_weak ? 1 : 0;
    // A value can be the focus of both errors and latency, and then stands for all those events.
    Lead whole = lead;
    describe(timeline, lead);
    for (const Lead& other : candidates)
      if (other.kind == LeadKind::kFocus && has_same_value(other, lead))
        whole.rows = united(whole.rows, other.rows);
    std::erase_if(candidates, [&](const Lead& other) {
      return repeats(other, whole) || is_written_with(timeline, other, lead);
    });
    for (Lead& other : candidates) other.score -= likeness(timeline, other, lead);
  }
  return best;
}

WordSet clues_of(const Incident& incident, const Leads& leads) {
  constexpr std::size_t kLeadsRead = 5;
  WordSet clues;
  for (const Symptom& symptom : incident.symptoms) add_words(symptom.source, clues);
  for (const Lead& lead : std::span(leads).first(std::min(leads.size(), kLeadsRead))) {
    // An earlier error is a rare event too, and must not vouch for itself.
    if (lead.is_weak || (lead.is_plain && lead.time < incident.period.from)) continue;
    add_words(event::text(lead.value) + " " + lead.host + " " + lead.details, clues);
    if (lead.is_message) add_words(lead.sample, clues);
    if (lead.value.is_null()) add_words(lead.field, clues);
  }
  return clues;
}

// A change that was found in both ways counts once, with the higher score.
void add_plain_changes(Leads plain, Leads& candidates) {
  const auto known = std::ssize(candidates);
  std::sort(plain.begin(), plain.end(), is_better);
  plain.resize(std::min(plain.size(), kCandidatesMax));
  for (Lead& change : plain) {
    const auto end = candidates.begin() + known;
    const auto same = std::find_if(candidates.begin(), end, [&](const Lead& each) {
      return each.is_fall() == change.is_fall() && has_same_value(each, change);
    });
    if (same == end)
      candidates.push_back(std::move(change));
    else
      same->score = std::max(same->score, change.score);
  }
}

void add_rare_events(const Timeline& timeline, Leads rare, Leads& leads) {
  std::erase_if(rare, [&](const Lead& each) {
    const auto same =
        std::ranges::find_if(leads, [&](const Lead& other) { return repeats(each, other); });
    if (same != leads.end() && same->is_plain && each.score > same->score) {
      same->score = each.score;
      same->is_plain = same->is_weak = false;
    }
    return same != leads.end();
  });
  std::sort(leads.begin(), leads.end(), is_better);
  rare = best_of(timeline, std::move(rare), kRareLeadsMax);
  // Beside a convincing line, doubtful ones are noise.
  while (!rare.empty() && rare.back().score < rare.front().score - 3) rare.pop_back();
  // Two deployments are two suspects, but the same error or the same words are one.
  if (rare.size() == 2 && has_same_value(rare[0], rare[1]) &&
      (rare[0].gist == rare[1].gist ||
       timeline.stream_of(rare[0].rows[0]).severity == Severity::kError))
    rare.pop_back();
  // One line never has the statistical weight of its many effects, so the best gets third place.
  if (!rare.empty() && leads.size() > 2)
    rare[0].score = std::max(rare[0].score, leads[2].score + 0.01);
  // But a new error is a fact, and a rare line only a suspect.
  double ceiling = HUGE_VAL;
  for (const Lead& lead : std::span(leads).first(std::min<std::size_t>(leads.size(), 3)))
    if (lead.kind == LeadKind::kNew && lead.is_message && !lead.is_weak &&
        timeline.stream_of(lead.rows[0]).severity == Severity::kError)
      ceiling = lead.score;
  for (Lead& each : rare) {
    ceiling = each.score = std::min(each.score, ceiling - 1e-6);
    leads.push_back(std::move(each));
  }
  std::sort(leads.begin(), leads.end(), is_better);
}

Result<Leads> leads_of(const Timeline& timeline, const Incident& incident, Leads plain,
                       const RareEvents& rare, KnownChanges& known, std::size_t count_max,
                       const Cancellation& cancellation) {
  Leads candidates =
      joined_across_sources(TRY(find_shifts(timeline, incident, known, cancellation)));
  add_plain_changes(std::move(plain), candidates);
  std::ranges::move(find_focus(timeline, incident), std::back_inserter(candidates));
  TRY(cancellation.check());
  Leads leads = best_of(timeline, std::move(candidates), count_max);
  add_rare_events(timeline, find_rare_events(timeline, incident, rare, clues_of(incident, leads)),
                  leads);
  leads.resize(std::min(leads.size(), count_max));
  // `since` stands in for an onset, but is no sign of trouble.
  if (incident.symptoms.empty())
    for (Lead& lead : leads) lead.is_weak = lead.is_plain;
  return leads;
}

bool goes_with(const Timeline& timeline, const Lead& change, const Incident& incident) {
  if (incident.symptoms.empty()) return true;
  const double margin = timeline.length / 12;
  const double last = change.is_fall() ? timeline.length : timeline.seconds[change.rows.back()];
  return std::abs(change.time - incident.period.from) <= margin &&
         last <= incident.period.to + margin;
}

// The strongest symptom says that already.
bool restates(const Lead& change, const Incident& incident) {
  if (change.is_message || incident.symptoms.empty()) return false;
  const Symptom& main = *std::ranges::max_element(incident.symptoms, {}, &Symptom::score);
  return main.signal == Signal::kErrors && (main.source.empty() || main.source == change.source) &&
         main.period.overlap({change.time, HUGE_VAL}) > 0;
}

}  // namespace

Result<std::vector<Leads>> ranked_leads(const Timeline& timeline,
                                        std::span<const Incident> incidents, double since,
                                        const Cancellation& cancellation) {
  std::vector<Leads> lists(std::max<std::size_t>(1, incidents.size()));
  for (Lead& change : find_plain_changes(timeline, since)) {
    if (std::ranges::any_of(incidents,
                            [&](const Incident& each) { return restates(change, each); }))
      continue;
    const auto own = std::ranges::find_if(
        incidents, [&](const Incident& each) { return goes_with(timeline, change, each); });
    change.is_weak = own == incidents.end();
    // What stopped at another time matters less, and more errors with an incident are its effect.
    if (!incidents.empty() && (change.is_weak ? change.is_fall() : !change.is_message))
      change.score -= 1;
    lists[change.is_weak ? 0 : own - incidents.begin()].push_back(std::move(change));
  }
  if (incidents.empty()) {
    Leads candidates;
    add_plain_changes(std::move(lists[0]), candidates);
    lists[0] = best_of(timeline, std::move(candidates), kLeadsMax);
    return lists;
  }
  const RareEvents rare = TRY(collect_rare_events(timeline, cancellation));
  KnownChanges known;
  for (std::size_t i = 0; i < incidents.size(); ++i) {
    lists[i] = TRY(leads_of(timeline, incidents[i], std::move(lists[i]), rare, known,
                            i == 0 ? kLeadsMax : kLaterLeadsMax, cancellation));
    // A lead of two incidents is listed once, and not as weak.
    for (const Lead& lead : lists[i])
      if (i > 0)
        std::erase_if(lists[0],
                      [&](const Lead& each) { return each.is_weak && has_same_value(each, lead); });
    for (Leads& earlier : std::span(lists).first(i))
      std::erase_if(lists[i], [&](const Lead& lead) {
        return std::ranges::any_of(earlier, [&](const Lead& each) {
          return each.time == lead.time && has_same_value(each, lead);
        });
      });
  }
  return lists;
}

}  // namespace lynxdb::query::leads
