// The records that keep a running backup's objects from being deleted (docs/formats/backup.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kSnapshotPinKind = "_snapshot";

struct SnapshotPin {
  std::string id;
  Version version = 0;
  std::int64_t expires_ns = 0;  // In trusted time.
  std::uint64_t revision = 0;   // Of its record.
};

// Both take any bytes. Errors: kCorruption.
Result<SnapshotPin> decode_snapshot_pin(const Record& record);
Result<std::vector<SnapshotPin>> snapshot_pins(const State& state);

// Conditional on the pin's revision, unless that is 0.
RecordChange put_snapshot_pin(const SnapshotPin& pin);

}  // namespace lynxdb::metadata
