#include "services/indexes/segment_check.h"

#include <chrono>
#include <cstdint>

#include "consensus/metadata/live_objects.h"
#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"
#include "storage/backup/integrity.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::indexes {
namespace {

// Changes when the bucket was restored, or may have been changed by another copy of the cluster.
std::uint64_t bucket_disruptions(const metadata::State& state) {
  const auto lineage = storage::lineage_of(state);
  return lineage ? lineage->rewinds + lineage->link.epoch : 0;
}

}  // namespace

void SegmentCheck::start() {
  // Objects may have gone while the server was down. A starting cluster may have no leader yet.
  constexpr int kStartupAttempts = 30;
  const bool is_empty = metadata::live_objects(*parts_.metadata.state()).objects.empty();
  thread_.start([this, skip = is_empty, attempts = kStartupAttempts, due = base::steady_now(),
                 disruptions = bucket_disruptions(*parts_.metadata.state())]() mutable {
    constexpr std::chrono::seconds kPause{2};
    const std::uint64_t current = bucket_disruptions(*parts_.metadata.state());
    if (std::exchange(disruptions, current) != current) attempts = kStartupAttempts;
    if (attempts == 0 && base::steady_now() < due) return kPause;
    const bool is_done = std::exchange(skip, false) || check();
    attempts = is_done || attempts == 0 ? 0 : attempts - 1;
    due = base::steady_now() + std::chrono::minutes(10);
    return kPause;
  });
}

void SegmentCheck::stop() {
  is_stopping_ = true;
  thread_.stop();
}

bool SegmentCheck::check() {
  if (parts_.objects == nullptr || (parts_.is_in_charge && !parts_.is_in_charge())) return false;
  const auto catch_up = [this]() -> Result<> {
    if (!parts_.catch_up || parts_.catch_up()) return {};
    return Error{ErrorCode::kUnavailable, "this node cannot reach the metadata leader"};
  };
  const backup::LiveStore store{*parts_.objects, parts_.metadata, catch_up,
                                [this] { return is_stopping_.load(); }};
  const base::StopScope scope(store.is_cancelled);
  if (!backup::verify_segments(store, {.quick = true})) return false;
  if (const auto found = backup::damage_report(*parts_.metadata.state()))
    parts_.log(base::Severity::kError, found->message + "; " + found->suggestion);
  return true;
}

}  // namespace lynxdb::indexes
