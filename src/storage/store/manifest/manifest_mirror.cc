#include "storage/store/manifest/manifest_mirror.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "consensus/metadata/state_delta.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/rollback_check.h"

namespace lynxdb::storage {
namespace {

// A delta costs a reader one request, so it counts as at least this much. That bounds the length of
// a chain, and smaller manifests are always written whole.
constexpr std::uint64_t kDeltaCostBytesMin = std::uint64_t{32} << 10U;
constexpr int kPrunesPerHistory = 6;

}  // namespace

Result<> ManifestMirror::update() {
  const base::MutexLock lock(mutex_);
  const metadata::StatePtr state = metadata_.state();
  if (written_ == nullptr || !metadata::rebuilds_alike(*written_, *state) ||
      TRY(lineage_of(*written_)).revision != TRY(lineage_of(*state)).revision) {
    TRY(publish());
    // This may be a clone, whose original has yet to object.
    if (!lineage_.is_on_probation()) TRY(prune(*written_));
  }
  // Only now can the cluster be rebuilt without the order that founded it.
  if (!is_order_removed_) TRY(remove_order(objects_, state->cluster_id));
  is_order_removed_ = true;
  return {};
}

Result<> ManifestMirror::publish() {
  checked_ = TRY(lineage_.check());
  // After another leader, a conflict or a restore of the bucket, a delta may have no base.
  if (written_ != nullptr && TRY(lineage_of(*written_)).revision != checked_.record.revision)
    written_.reset();
  std::vector<ManifestInfo> earlier;
  if (checked_.is_claimed) {
    TRY(replace_all());
  } else if (checked_.record.link.sequence == 0) {
    TRY(begin_once());
  } else if (written_ == nullptr) {
    earlier = TRY(list_manifests(objects_));
  }
  const metadata::StatePtr state = TRY(lineage_.advance(checked_));
  // A copy that runs an older release adds no links.
  if (auto newest = check_not_set_back(earlier, *state); !newest) return refuse(newest.error());
  if (!TRY(put_delta(*state))) TRY(put_snapshot(*state));
  written_ = state;
  return {};
}

// The other copy's versions would hide this one's, or mix with them.
Result<> ManifestMirror::replace_all() {
  const metadata::StatePtr state = metadata_.state();
  std::vector<std::string> keys = TRY(manifest_objects(objects_, state->cluster_id));
  // Otherwise the list may hold what a new leader has written since.
  if (!TRY(lineage_.check()).is_claimed)
    return Error{ErrorCode::kUnavailable, "another node has replaced the manifest"};
  std::string bytes;
  metadata::encode(*state, bytes);
  for (const std::string& key :
       {manifest_key(state->cluster_id, state->version), latest_key(state->cluster_id)}) {
    TRY(put(key, bytes));
    std::erase(keys, key);
  }
  written_.reset();
  set_back_.reset();
  return objects_.remove(keys);
}

Result<> ManifestMirror::refuse(Error evidence) {
  if (checked_.record.link.sequence > 0) return lineage_.dispute(checked_);
  set_back_ = evidence;
  return evidence;
}

Result<> ManifestMirror::put_version(const std::string& key, const std::string& bytes,
                                     const metadata::State& state, const metadata::State* base) {
  if (!lineage_.is_shared()) return put(key, bytes);
  if (TRY(objects_.put_new(key, bytes))) {
    written_bytes_ = bytes.size();
    total_bytes_ += bytes.size();
    return {};
  }
  // A lost response or an earlier leader leaves the same state there. A damaged one is replaced.
  const std::uint64_t size = TRY(objects_.head(key)).size_bytes;
  const std::string stored = TRY(objects_.get(key, {.size = size}));
  const auto other =
      base == nullptr ? metadata::decode_state(stored) : metadata::apply_delta(*base, stored);
  if (!other || metadata::rebuilds_alike(*other, state)) return put(key, bytes);
  return refuse(metadata_set_back(key + " belongs to another history"));
}

Result<> ManifestMirror::forget_history() {
  TRY(update());
  TRY(lineage_.permit_deletion());
  const base::MutexLock lock(mutex_);
  written_.reset();
  TRY(publish());
  const metadata::StatePtr state = written_;
  std::vector<std::string> keys = TRY(manifest_objects(objects_, state->cluster_id));
  const std::string kept = snapshot_key_;
  const std::string folder = kept.substr(0, kept.rfind('/') + 1);
  // Later keys are a successor's, if this node has just lost its leadership.
  std::erase_if(keys, [&](const std::string& key) {
    if (key == latest_key(state->cluster_id)) return history_.count() > 0;
    return key.starts_with(folder) && key >= kept;
  });
  return objects_.remove(keys);
}

Result<bool> ManifestMirror::put_delta(const metadata::State& state) {
  if (written_ == nullptr) return false;
  const std::string bytes = metadata::encode_delta(*written_, state);
  const std::uint64_t cost = std::max<std::uint64_t>(bytes.size(), kDeltaCostBytesMin);
  if (cost > delta_budget_bytes_) return false;
  // A lifecycle rule may have removed the snapshot that the chain depends on.
  const auto base = objects_.head(snapshot_key_);
  if (!base && base.error().code == ErrorCode::kNotFound) return false;
  TRY(base);
  TRY(put_version(delta_key(state.cluster_id, state.version, written_->version), bytes, state,
                  written_.get()));
  delta_budget_bytes_ -= cost;
  return true;
}

Result<> ManifestMirror::put_snapshot(const metadata::State& state) {
  std::string bytes;
  metadata::encode(state, bytes);
  std::string key = manifest_key(state.cluster_id, state.version);
  TRY(put_version(key, bytes, state, nullptr));
  if (history_.count() > 0) TRY(put(latest_key(state.cluster_id), bytes));
  snapshot_key_ = std::move(key);
  delta_budget_bytes_ = bytes.size();
  return {};
}

Result<> ManifestMirror::put(const std::string& key, const std::string& bytes) {
  TRY(objects_.put(key, bytes));
  written_bytes_ = bytes.size();
  total_bytes_ += bytes.size();
  return {};
}

Result<> ManifestMirror::prune(const metadata::State& state) {
  const auto now = base::steady_now();
  if (now < next_prune_) return {};
  next_prune_ = now + history_ / kPrunesPerHistory;
  return prune_manifests(objects_, state.cluster_id, state.version, history_);
}

void ManifestMirror::leave_to_others() {
  const base::MutexLock lock(mutex_);
  // What looked set back may have been behind, and cut off.
  set_back_.reset();
  begun_ = false;
  written_.reset();
}

Result<> ManifestMirror::ready() {
  if (lineage_.is_shared() && TRY(lineage_of(*metadata_.state())).link.sequence > 0) return {};
  const base::MutexLock lock(mutex_);
  return begin_once();
}

Result<> ManifestMirror::begin_once() {
  if (set_back_) return *set_back_;
  return begun_ ? Result<>() : begin();
}

// Others may have kept it before.
Result<> ManifestMirror::begin() {
  BucketHistory history;
  if (lineage_.is_shared()) {
    history = TRY(read_history(objects_, metadata_.state()->cluster_id));
    history.lineage = {};  // LineageGuard judges that.
  } else {
    history.manifests = TRY(list_manifests(objects_));
  }
  metadata::StatePtr state = metadata_.state();
  const auto until = base::steady_now() + patience_;
  while (!check_not_set_back(history.manifests, *state) && base::steady_now() < until)
    state = metadata_.wait_beyond(state->version, std::chrono::seconds(1));
  if (auto is_newest = check_descends(history, *state); !is_newest) {
    set_back_ = is_newest.error();
    return is_newest;
  }
  begun_ = true;
  return {};
}

}  // namespace lynxdb::storage
