#include "storage/manifest/manifest_mirror.h"

#include <chrono>
#include <utility>
#include <vector>

#include "storage/manifest/manifest.h"

namespace lynxdb::storage {
namespace {

// Somebody may just be reading the one before.
constexpr std::size_t kKept = 2;
constexpr std::size_t kLeftoversMax = 10'000;

}  // namespace

Result<> ManifestMirror::update() {
  const base::MutexLock lock(mutex_);
  TRY(begin_once());
  const metadata::StatePtr state = metadata_.state();
  Fingerprint now{state->next_segment_id, state->segments.size()};
  for (const auto& [id, search] : state->searches) now.searches.push_back(search);
  if (now == written_) return {};
  std::string bytes;
  metadata::encode(*state, bytes);
  std::string key = manifest_key(state->cluster_id, state->version);
  TRY(objects_.put(key, bytes));
  written_ = std::move(now);
  written_bytes_ = bytes.size();
  if (keys_.empty() || keys_.back() < key) keys_.push_back(std::move(key));
  return remove_old();
}

void ManifestMirror::leave_to_others() {
  const base::MutexLock lock(mutex_);
  // What looked set back may have been behind, and cut off.
  set_back_.reset();
  begun_ = false;
  written_ = {};
}

Result<> ManifestMirror::ready() {
  const base::MutexLock lock(mutex_);
  return begin_once();
}

Result<> ManifestMirror::begin_once() {
  if (set_back_) return *set_back_;
  return begun_ ? Result<>() : begin();
}

// Others may have kept it before; and the order that this cluster began with is done.
Result<> ManifestMirror::begin() {
  const std::vector<ManifestInfo> manifests = TRY(list_manifests(objects_));
  metadata::StatePtr state = metadata_.state();
  const auto until = std::chrono::steady_clock::now() + patience_;
  while (!check_not_set_back(manifests, *state) && std::chrono::steady_clock::now() < until)
    state = metadata_.wait_beyond(state->version, std::chrono::seconds(1));
  if (auto is_newest = check_not_set_back(manifests, *state); !is_newest) {
    set_back_ = is_newest.error();
    return is_newest;
  }
  const std::string prefix = manifest_key(state->cluster_id, 0);
  keys_.clear();
  for (const io::ObjectInfo& object : TRY(io::list_all(
           objects_, std::string_view(prefix).substr(0, prefix.rfind('/') + 1), kLeftoversMax)))
    keys_.push_back(object.key);
  const auto order = TRY(read_order(objects_));
  if (order && order->cluster_id == state->cluster_id) TRY(remove_order(objects_));
  begun_ = true;
  return {};
}

Result<> ManifestMirror::remove_old() {
  if (keys_.size() <= kKept) return {};
  const std::vector<std::string> old(keys_.begin(),
                                     keys_.end() - static_cast<std::ptrdiff_t>(kKept));
  TRY(objects_.remove(old));
  keys_.erase(keys_.begin(), keys_.begin() + static_cast<std::ptrdiff_t>(old.size()));
  return {};
}

}  // namespace lynxdb::storage
