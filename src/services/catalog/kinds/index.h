// Index settings: `index: web-*`, with any of `retention`, `max_size`, `immutable`, `group_by`.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/retention/rules.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kIndexKind;

// Returns a state whose segments hold every event that was acknowledged before the call.
using FlushEvents = std::function<Result<metadata::StatePtr>(std::chrono::milliseconds timeout)>;

// The retention of each immutable definition, and of each more specific one within its pattern.
retention::ByIndex<std::chrono::seconds> immutable_periods(const metadata::Records& records);

// Checks a change of index definitions, and returns the records that must commit with it. It is
// destructive if it promises more, which cannot be taken back. If it promises less, this calls
// `flush`, unless that is empty. Errors: kConflict, kInvalidArgument, and those of `flush`.
Result<Effects> plan_immutability(const metadata::State& state, const metadata::Records& after,
                                  const FlushEvents& flush);

// Warnings for a change from `before` to `after` that does not go back as far as `held`, the limits
// that a grace period keeps in force. Such a change is easily taken for an undo.
std::vector<std::string> still_lowered_warnings(const metadata::Segments& segments,
                                                std::span<const metadata::SegmentEntry> unflushed,
                                                const retention::Rules& held,
                                                const retention::Rules& before,
                                                const retention::Rules& after, std::int64_t at_ns);

// The kind's preview, which also counts `unflushed`; see metadata::forecast_losses().
Result<Effects> preview_index(const Proposal& proposal,
                              std::span<const metadata::SegmentEntry> unflushed,
                              const FlushEvents& flush = {});

// The configured rules and what they keep of the stored ones, with the definitions in `records`.
retention::Rules proposed_rules(const Proposal& proposal, const metadata::Records& records);

// The per-index entries of all stored definitions, except `_audit`'s: no key may shorten that.
retention::Rules index_rules(const metadata::Records& records);

// The fields of the most specific `group_by` for this index. Empty for `none`; nullopt for `auto`,
// which is the default.
std::optional<std::vector<std::string>> index_group_by(const metadata::Records& records,
                                                       std::string_view index);

}  // namespace lynxdb::catalog
