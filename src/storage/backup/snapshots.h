// Snapshot pins keep a running backup's segments from being deleted. They are replicated, so any
// node can serve the backup, and they expire unless renewed. `now_ns` is trusted time
// (retention/now.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/result.h"

namespace lynxdb::backup {

inline constexpr std::chrono::minutes kPinLifetime{10};
inline constexpr std::size_t kPinsMax = 16;

// Returns the pinned state. Repeating an id replaces its pin. Errors: kConflict at kPinsMax;
// kCorruption for an unreadable safety record.
Result<metadata::StatePtr> pin_snapshot(metadata::MetadataStore& store, const std::string& id,
                                        std::int64_t now_ns);
// Errors of both: kConflict if the pin has expired.
Result<> check_pin(const metadata::State& state, const std::string& id, std::int64_t now_ns);
Result<> renew_pin(metadata::MetadataStore& store, const std::string& id, std::int64_t now_ns);
// `backup_ns` is the snapshot's time if its backup succeeded, otherwise 0.
Result<> release_pin(metadata::MetadataStore& store, const std::string& id, std::int64_t backup_ns);

std::optional<std::int64_t> last_backup_ns(const metadata::State& state);

}  // namespace lynxdb::backup
