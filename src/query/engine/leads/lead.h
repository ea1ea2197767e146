// A lead is something that changed with an incident and may explain it. Each function here looks
// for one family of leads, and ranking.h puts them together. Leads borrow from their timeline.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/engine/leads/incident.h"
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
  double score = 0;  // On one scale for all families: 4 is worth showing, and 8 is strong.

  // Set by describe().
  std::string_view source{};
  std::string_view sample{};
  std::string host{};
  std::string details{};

  bool is_fall() const { return kind == LeadKind::kGone || kind == LeadKind::kFewer; }
};
using Leads = std::vector<Lead>;

// Messages and values whose rate changed, and numbers that moved. Errors: those of the
// cancellation.
Result<Leads> find_shifts(const Timeline& timeline, const Incident& incident,
                          const Cancellation& cancellation);
// Values whose events were healthy, and now fail or are slow far more often than the others.
Leads find_focus(const Timeline& timeline, const Incident& incident);
// Single unusual events shortly before the onset. `clues` are the words of the other leads.
// Errors: those of the cancellation.
Result<Leads> find_rare_events(const Timeline& timeline, const Incident& incident,
                               const WordSet& clues, const Cancellation& cancellation);

// Adds what most of its events have in common, as far as that is not true of their whole source.
void describe(const Timeline& timeline, Lead& lead);

}  // namespace lynxdb::query::leads
