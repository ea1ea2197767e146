#include "storage/store/manifest/lineage_guard.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/random_id.h"

namespace lynxdb::storage {
namespace {

// More than one, because a listing is not atomic and must not miss them all.
constexpr std::size_t kLinksKept = 8;

Standing standing_in(const BucketLineage& lineage, const LineageLink& own) {
  if (lineage.excludes(own)) return Standing::kDiverged;
  return lineage.is_disputed(own) ? Standing::kContested : Standing::kOwner;
}

Error lineage_changed() {
  return Error{ErrorCode::kUnavailable, "the manifest's lineage was changed concurrently"};
}

}  // namespace

Result<LineageGuard::Checked> LineageGuard::check() {
  const base::MutexLock lock(mutex_);
  return compare();
}

Result<LineageGuard::Checked> LineageGuard::compare() {
  metadata::StatePtr state = metadata_.state();
  if (!is_shared_) return Checked{};
  const LineageRecord before = TRY(lineage_of(*state));
  BucketLineage lineage = TRY(read_lineage(objects_, state->cluster_id));
  LineageRecord record = before;
  // Its write failed, or the bucket was restored. No link is skipped, so a copy that cannot write
  // never overtakes the owner.
  if (record.link.sequence > 0 && !lineage.excludes(record.link) &&
      std::ranges::count(lineage.links, record.link.token, &LineageLink::token) == 0) {
    if (TRY(put_mark(record.link, LineageMark::kLink))) ++record.rewinds;
    lineage = TRY(read_lineage(objects_, state->cluster_id));
  }
  record.standing = standing_in(lineage, record.link);
  if (record.standing != before.standing || record.rewinds != before.rewinds) {
    state = TRY(commit(record));
    record = TRY(lineage_of(*state));
    if (record.link != before.link) return lineage_changed();
  }
  // Not the resolved link: lagging metadata must not reopen a conflict that a claim has ended.
  if (record.standing == Standing::kDiverged &&
      std::ranges::count(lineage.disputes, record.link) == 0)
    TRY(put_mark(record.link, LineageMark::kDispute));
  if (auto conflict = history_conflict(*state)) return *std::move(conflict);
  prune(lineage);
  record.link = lineage.resolve(record.link);
  return Checked{.record = record, .is_claimed = record.link != before.link};
}

Result<metadata::StatePtr> LineageGuard::advance(const Checked& checked) {
  const base::MutexLock lock(mutex_);
  metadata::StatePtr state = metadata_.state();
  LineageRecord record = checked.record;
  const bool was_compared = !record.link.token.empty();
  if (!was_compared) return state;
  record.link = {record.link.epoch, record.link.sequence + 1, state->version + 1,
                 base::random_id()};
  state = TRY(commit(record));
  TRY(objects_.put(lineage_key(state->cluster_id, record.link, LineageMark::kLink), ""));
  // Of two copies that add a link at once, at least one sees the other's here.
  TRY(compare());
  if (!probation_end_) {
    probation_end_ = clock_.monotonic();
    if (checked.record.link.sequence > 0 || checked.is_claimed)
      *probation_end_ += kLineageProbation;
  }
  return state;
}

Result<> LineageGuard::dispute(const Checked& checked) {
  TRY(put_mark(checked.record.link, LineageMark::kDispute));
  TRY(check());
  return lineage_changed();
}

bool LineageGuard::is_on_probation() const {
  const base::MutexLock lock(mutex_);
  return probation_end_ && clock_.monotonic() < *probation_end_;
}

Result<> LineageGuard::permit_deletion() {
  if (is_on_probation())
    return Error{ErrorCode::kOverloaded, "this node has only just begun to write the manifest"};
  TRY(check());
  return {};
}

Result<metadata::StatePtr> LineageGuard::commit(const LineageRecord& record) {
  auto state = metadata::change_records(metadata_, {put_lineage(record)});
  if (!state && state.error().code == ErrorCode::kConflict) return lineage_changed();
  return state;
}

Result<bool> LineageGuard::put_mark(const LineageLink& link, LineageMark mark) {
  return objects_.put_new(lineage_key(metadata_.state()->cluster_id, link, mark), "");
}

void LineageGuard::prune(const BucketLineage& lineage) {
  if (lineage.links.size() < 2 * kLinksKept) return;
  const std::string cluster_id = metadata_.state()->cluster_id;
  std::vector<std::string> keys;
  for (std::size_t i = 0; i + kLinksKept < lineage.links.size(); ++i)
    keys.push_back(lineage_key(cluster_id, lineage.links[i], LineageMark::kLink));
  // Garbage collection reports a store that refuses deletions. It must not hold up manifests.
  (void)objects_.remove(keys);
}

}  // namespace lynxdb::storage
