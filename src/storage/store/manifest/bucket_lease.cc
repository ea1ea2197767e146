#include "storage/store/manifest/bucket_lease.h"

#include <fmt/format.h>

#include <algorithm>

#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::storage {
namespace {

bool lists_cluster(const std::vector<std::string>& ids, std::string_view id) {
  return std::ranges::contains(ids, id);
}

}  // namespace

bool DeletionPermit::allows(std::string_view segment_key) const {
  const std::string_view writer = cluster_of_key(segment_key);
  return writer == cluster_id || (!is_in_grace && !lists_cluster(live_clusters, writer));
}

Result<> BucketLease::renew() {
  const base::MutexLock lock(io_mutex_);
  TRY(refresh());
  return {};
}

Result<> BucketLease::release() {
  const base::MutexLock lock(io_mutex_);
  is_released_ = true;
  if (options_.bucket.lease_holder.empty()) return {};
  const std::string key = lease_key(cluster_id_, options_.bucket.lease_holder);
  return objects_.remove({&key, 1});
}

Result<DeletionPermit> BucketLease::permit_deletion() {
  TRY(lineage_.permit_deletion());
  const base::MutexLock lock(io_mutex_);
  DeletionPermit permit = TRY(refresh());
  if (auto error = takeover()) return *std::move(error);
  if (permit.is_in_grace || permit.predecessors.empty()) return permit;
  // A previous owner that runs 0.8.0 takes no lease, but still writes manifests.
  for (const ManifestInfo& manifest : TRY(list_manifests(objects_))) {
    if (lists_cluster(permit.predecessors, manifest.cluster_id) &&
        is_within_grace(manifest.written_ns))
      permit.is_in_grace = true;
  }
  return permit;
}

Result<DeletionPermit> BucketLease::refresh() {
  if (is_released_) return Error{ErrorCode::kCancelled, "the store is stopping"};
  const std::string& holder = options_.bucket.lease_holder;
  const std::string key = lease_key(cluster_id_, holder);
  if (!holder.empty()) TRY(objects_.put(key, holder));
  Owners owners = TRY(read_owners(objects_));
  const Ownership& own = owners[cluster_id_];
  note_successor(own.successor);

  store_now_ns_ = options_.clock->wall_ns();
  for (const io::ObjectInfo& lease : own.leases)
    if (lease.key == key) store_now_ns_ = lease.modified_ns;
  // Nodes that crashed and never came back leave their leases behind.
  for (const io::ObjectInfo& lease : own.leases)
    if (lease_end_ns(lease) < store_now_ns_) (void)objects_.remove({&lease.key, 1});

  DeletionPermit permit{.cluster_id = cluster_id_,
                        .predecessors = predecessors_of(owners, cluster_id_)};
  for (const auto& [id, owner] : owners) {
    const bool is_live = owner.lease_end_ns > store_now_ns_;
    if (is_live) permit.live_clusters.push_back(id);
    if (lists_cluster(permit.predecessors, id) && (is_live || is_within_grace(owner.active_ns)))
      permit.is_in_grace = true;
  }
  note_grace(permit);
  return permit;
}

bool BucketLease::is_within_grace(std::int64_t time_ns) const {
  // The store's clock can jump too, and for a directory it is this machine's.
  const std::chrono::nanoseconds age(std::min(store_now_ns_, options_.now().earliest_ns()) -
                                     time_ns);
  const std::chrono::seconds grace = grace_;
  return grace.count() > 0 && std::chrono::duration_cast<std::chrono::seconds>(age) < grace;
}

void BucketLease::note_grace(const DeletionPermit& permit) {
  if (is_in_grace_.exchange(permit.is_in_grace) == permit.is_in_grace) return;
  if (permit.predecessors.empty()) return;
  options_.log(
      Severity::kInfo,
      fmt::format("objects of the previous owner, cluster {}, {}", permit.predecessors.front(),
                  permit.is_in_grace
                      ? "are kept until it has been inactive for storage.deletion_grace"
                      : "are now deleted when no longer needed"));
}

void BucketLease::note_successor(const std::string& successor) {
  {
    const base::MutexLock lock(mutex_);
    if (successor_ == successor) return;
    successor_ = successor;
    is_fenced_ = !successor.empty();
  }
  if (const auto error = takeover()) {
    options_.log(Severity::kError, error->message + "; " + error->suggestion);
  } else {
    options_.log(Severity::kInfo, "this cluster owns its segments again");
  }
}

std::optional<Error> BucketLease::takeover() const {
  if (!is_fenced_) return std::nullopt;
  const base::MutexLock lock(mutex_);
  if (successor_.empty()) return std::nullopt;
  return Error{ErrorCode::kUnavailable,
               fmt::format("this cluster is read-only because its segments were taken over by "
                           "cluster {}",
                           successor_),
               fmt::format("export its newest events and stop it, or undo the takeover with "
                           "`lynxdb cluster reclaim {}`",
                           cluster_id_)};
}

}  // namespace lynxdb::storage
