// The messages of a rule that wait for delivery.
//
// Only a receiver's oldest notice is ever sent, and only after it was committed as the oldest. That
// one changes only by redaction, so a repeat after a failover has the same id and the same counts.
// Later ones cannot have been sent, which makes it safe to merge them when a receiver falls behind.
// A mail that only deferred recipients wait for stays, but no longer counts as the oldest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "services/alerts/state.h"

namespace lynxdb::alerts {

inline constexpr std::size_t kNoticesUntilMerging = 8;  // Per receiver.

// Adds a notice for each of `state.receivers`, unless `alerts` is empty.
void enqueue(Notice::Kind kind, const std::vector<Alert>& alerts, std::int64_t now_ns,
             State& state);

// Keeps that notice only for `recipients`. If too many alerts wait in this way, the oldest go.
void defer(const std::string& id, std::vector<std::string> recipients, State& state);

// The deferred notices and the oldest other one of each receiver, oldest first.
std::vector<const Notice*> sendable(const State& state);

}  // namespace lynxdb::alerts
