#include "storage/backup/snapshots.h"

#include "consensus/metadata/safety_records.h"
#include "consensus/metadata/snapshot_pins.h"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>
#include <vector>

namespace lynxdb::backup {
namespace {

constexpr const char* kLastBackupKind = "_backup";

std::int64_t pin_expiry_ns(std::int64_t now_ns) {
  return now_ns + std::chrono::nanoseconds(kPinLifetime).count();
}

Result<metadata::SnapshotPin> live_pin(const metadata::State& state, const std::string& id,
                                       std::int64_t now_ns) {
  if (const metadata::RecordPtr record = state.records.find(metadata::kSnapshotPinKind, id)) {
    metadata::SnapshotPin pin = TRY(metadata::decode_snapshot_pin(*record));
    if (pin.expires_ns > now_ns) return pin;
  }
  return Error{ErrorCode::kConflict, "snapshot " + id + " has expired or was released",
               "run the backup again to resume"};
}

}  // namespace

Result<metadata::StatePtr> pin_snapshot(metadata::MetadataStore& store, const std::string& id,
                                        std::int64_t now_ns) {
  const metadata::StatePtr state = store.state();
  TRY(metadata::check_durable_records(*state));
  std::vector<metadata::RecordChange> changes = {
      metadata::put_snapshot_pin({id, state->version, pin_expiry_ns(now_ns)})};
  std::size_t live = 0;
  for (const metadata::SnapshotPin& pin : TRY(metadata::snapshot_pins(*state))) {
    if (pin.id == id) continue;
    if (pin.expires_ns <= now_ns)
      changes.push_back(metadata::record_removal(metadata::kSnapshotPinKind, pin.id));
    else
      ++live;
  }
  if (live >= kPinsMax)
    return Error{ErrorCode::kConflict, fmt::format("{} backups are already running", live),
                 fmt::format("try again later; an interrupted backup counts for {} minutes",
                             kPinLifetime.count())};
  return metadata::change_records(store, std::move(changes));
}

Result<> check_pin(const metadata::State& state, const std::string& id, std::int64_t now_ns) {
  TRY(live_pin(state, id, now_ns));
  return {};
}

Result<> renew_pin(metadata::MetadataStore& store, const std::string& id, std::int64_t now_ns) {
  metadata::SnapshotPin pin = TRY(live_pin(*store.state(), id, now_ns));
  pin.expires_ns = pin_expiry_ns(now_ns);
  TRY(metadata::change_records(store, {metadata::put_snapshot_pin(pin)}));
  return {};
}

Result<> release_pin(metadata::MetadataStore& store, const std::string& id,
                     std::int64_t backup_ns) {
  std::vector<metadata::RecordChange> changes = {
      metadata::record_removal(metadata::kSnapshotPinKind, id)};
  // A time far ahead of this backup's came from a wrong clock, and would hide the backups' age.
  constexpr std::int64_t kOverlapMaxNs = std::chrono::nanoseconds(std::chrono::days(1)).count();
  const std::int64_t last_ns = last_backup_ns(*store.state()).value_or(0);
  if (backup_ns > last_ns || (backup_ns > 0 && last_ns - backup_ns > kOverlapMaxNs))
    changes.push_back({.record = {.kind = kLastBackupKind,
                                  .name = "last",
                                  .body = std::to_string(backup_ns),
                                  .is_transient = true}});
  TRY(metadata::change_records(store, std::move(changes)));
  return {};
}

std::optional<std::int64_t> last_backup_ns(const metadata::State& state) {
  const metadata::RecordPtr last = state.records.find(kLastBackupKind, "last");
  if (last == nullptr) return std::nullopt;
  return std::strtoll(last->body.c_str(), nullptr, 10);
}

}  // namespace lynxdb::backup
