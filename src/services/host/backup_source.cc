#include "services/host/backup_source.h"

#include <chrono>
#include <cstdint>

#include "services/auth/person.h"
#include "storage/backup/snapshots.h"

namespace lynxdb::services {
namespace {

constexpr std::chrono::seconds kSnapshotFlushTimeout{45};

}  // namespace

Result<> catch_up_metadata(const ServiceParts& parts) {
  if (!parts.catch_up || parts.catch_up()) return {};
  return Error{ErrorCode::kUnavailable, "this node cannot reach the metadata leader",
               "see `lynxdb cluster status`"};
}

Result<backup::Manifest> begin_snapshot(const ServiceParts& parts, const std::string& id) {
  TRY(catch_up_metadata(parts));
  const std::int64_t created_ns = parts.clock.wall_ns();
  TRY(parts.flush(kSnapshotFlushTimeout));
  const auto pinned = TRY(backup::pin_snapshot(parts.metadata, id, parts.now().trusted_ns));
  backup::Manifest manifest{created_ns, *pinned};
  for (const auto& [hash, key] : pinned->keys)
    if (auth::is_person(*key)) manifest.state.keys.erase(hash);
  return manifest;
}

Result<> extend_snapshot(const ServiceParts& parts, const std::string& id) {
  TRY(catch_up_metadata(parts));
  return backup::renew_pin(parts.metadata, id, parts.now().trusted_ns);
}

Result<std::string> read_snapshot_object(const ServiceParts& parts, const std::string& id,
                                         std::string_view key, io::ByteRange range) {
  if (!backup::check_pin(*parts.metadata.state(), id, parts.now().trusted_ns)) {
    TRY(catch_up_metadata(parts));
    TRY(backup::check_pin(*parts.metadata.state(), id, parts.now().trusted_ns));
  }
  return parts.objects->get(key, range);
}

}  // namespace lynxdb::services
