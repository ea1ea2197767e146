// Removes the text of deleted events from a rule's state (docs/decisions/033-deletes.md).
//
// The state does not record which events its texts came from. They are rendered again from the
// events that remain, and whatever those cannot supply is replaced. No alert or message is dropped,
// and counts, values and times do not change.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "services/alerts/queries.h"
#include "services/alerts/state.h"

namespace lynxdb::alerts {

inline constexpr std::string_view kRedactedText = "[deleted]";

enum class Redaction : std::uint8_t {
  kAnnotations,  // Labels stay, so receivers still recognise the alerts if the delete is undone.
  kEverything,   // Also labels, and errors that may quote an event.
};

// The events behind one alert.
struct Evidence {
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  Labels keys{};

  friend std::strong_ordering operator<=>(const Evidence&, const Evidence&) = default;
};

// The evidence whose keys still occur in stored events, with the `$row` columns that they give.
using Survivors = std::map<Evidence, Labels>;

// What has to be read again. Empty if redact() needs no query.
std::set<Evidence> quoted_evidence(const Rule& rule, const State& state, Redaction redaction);

// Reads the newest evidence first. After an error, `found` has what was read until then.
// Errors: those of queries; kTimeout once `is_overdue` says so.
Result<> read_survivors(const Runner& runner, const Rule& rule, const std::set<Evidence>& wanted,
                        const std::function<bool()>& is_overdue, Survivors& found);

// An alert whose labels change gets the label `_fingerprint`, with the value that `fingerprint`
// gives for it before the change.
void redact(const Rule& rule, Redaction redaction, const Survivors& survivors,
            const std::function<std::string(const Alert&)>& fingerprint, State& state);

}  // namespace lynxdb::alerts
