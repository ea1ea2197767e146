// A lead is something that changed with an incident and may explain it. Each function here looks
// for one family of leads, and ranking.h puts them together. Leads borrow from their timeline.
#pragma once

#include <bitset>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/engine/leads/incident.h"
#include "query/engine/leads/rate_change.h"
#include "query/engine/leads/timeline.h"
#include "query/engine/leads/vocabulary.h"

namespace lynxdb::query::leads {

enum class LeadKind : std::uint8_t { kRare, kFocus, kNew, kMore, kGone, kFewer, kHigher, kLower };

struct Lead {
  LeadKind kind = LeadKind::kRare;
  std::string_view field{};
  event::ValueView value{};  // Null for a number that moved.
  bool is_message = false;   // Then `value` is a pattern.
  Rows rows{};               // The events that show it, at least one. Earlier ones for a fall.
  double time = 0;
  // Events for kRare, a percentage for kFocus, medians for numbers, and else events per minute.
  double before = 0;
  double after = 0;
  double score = 0;       // On one scale for all families: 4 is worth showing, and 8 is strong.
  bool is_plain = false;  // From find_plain_changes().
  bool is_weak = false;   // It goes with no incident.

  // Set by describe().
  std::string_view source{};  // Of most of its events.
  std::size_t sources = 0;
  std::string_view sample{};
  std::string gist{};  // Of the sample.
  std::string host{};
  std::string details{};

  bool is_fall() const { return kind == LeadKind::kGone || kind == LeadKind::kFewer; }
};
using Leads = std::vector<Lead>;

// New error messages, messages that stopped and services whose errors rose, from `since` on. These
// need no incident, and have their source set.
Leads find_plain_changes(const Timeline& timeline, double since);
// Messages and values whose rate changed, and numbers that moved. Errors: those of the
// cancellation.
// `known` saves work between the incidents of one timeline.
using KnownChanges = std::map<std::pair<const Id*, Direction>, std::optional<RateChange>>;
Result<Leads> find_shifts(const Timeline& timeline, const Incident& incident, KnownChanges& known,
                          const Cancellation& cancellation);
// Values whose events were healthy, and now fail or are slow far more often than the others.
Leads find_focus(const Timeline& timeline, const Incident& incident);

// The unusual events of a timeline, and how unusual their words and sources are.
struct RareEvents {
  // Rarity is counted in slots, so that a line that twenty pods log at once is one occasion.
  using Occasions = std::bitset<kSlots>;

  std::vector<std::pair<Id, double>> rows{};  // With the number of occasions of such an event.
  std::vector<Occasions> by_source{};
  std::vector<Occasions> by_word{};  // By hash, which bounds the memory.
};
// Errors: those of the cancellation.
Result<RareEvents> collect_rare_events(const Timeline& timeline, const Cancellation& cancellation);
// Those shortly before the onset. `clues` are the words of the other leads.
Leads find_rare_events(const Timeline& timeline, const Incident& incident, const RareEvents& rare,
                       const WordSet& clues);

// Adds what most of its events have in common, as far as that is not true of their whole source.
void describe(const Timeline& timeline, Lead& lead);

}  // namespace lynxdb::query::leads
