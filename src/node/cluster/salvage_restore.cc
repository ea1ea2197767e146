#include "node/cluster/salvage_restore.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/safety_records.h"
#include "platform/base/check.h"
#include "platform/base/generated_id.h"
#include "platform/base/invariants.h"
#include "query/scan/deleted_rows.h"
#include "storage/store/compressed_events.h"

namespace lynxdb::node {
namespace {

// Of the appends that are under way together.
constexpr std::size_t kRestoreBatchesMax = 64;
constexpr std::size_t kRestoreBytesMax = std::size_t{8} << 20U;

// The same on every node that has salvaged this batch.
std::string salvage_batch_id(const storage::WalBatch& batch) {
  return fmt::format("\nsalvage.{}.{}", batch.leader_epoch, batch.base_offset);
}

class SalvageRestore {
 public:
  explicit SalvageRestore(const SalvageTarget& target) : target_(target) {}

  // A delete cannot finish while a node holds salvage, so every one that applies is still pending.
  Result<> load_deletes(const metadata::State& state) {
    TRY(metadata::check_pending_deletes(state));
    for (const metadata::Delete& entry : metadata::pending_deletes(state)) {
      if (entry.is_undone || entry.phase > metadata::DeletePhase::kPurging) continue;
      // Its matches could be neither stored nor left out.
      if (entry.phase == metadata::DeletePhase::kHidden)
        return Error{ErrorCode::kUnavailable, "the delete " + entry.id + " can still be undone",
                     "the restore starts once it is undone or final; see `lynxdb deletes`"};
      deletes_.emplace_back(entry.filter.now_ns, TRY(scan::DeleteMatcher::compile(entry.filter)));
    }
    return {};
  }

  Result<> add(const storage::WalBatch& batch, const replication::Payload& record) {
    event::EventBatch events = TRY(storage::take_events(batch.payload, record));
    for (const auto& [requested_ns, matcher] : deletes_)
      if (batch.appended_ns <= requested_ns)
        events = TRY(matcher.without_matches(std::move(events)));
    // An interrupted restore resumes at end_, and would skip batches that are out of order.
    if (base::checks_invariants()) LYNXDB_CHECK(batch.base_offset >= end_);
    end_ = batch.end_offset();
    if (events.rows() == 0) return {};
    // A generated id is forgotten within minutes, too soon for a restore that is interrupted.
    const bool keeps_id = !batch.batch_id.empty() && !base::parse_generated_id(batch.batch_id);
    storage::AppendRequest& request = requests_.emplace_back();
    request.partition = batch.partition;
    request.batch = std::move(events);
    own_ids_.push_back(salvage_batch_id(batch));
    request.batch_id = keeps_id ? std::string(batch.batch_id) : own_ids_.back();
    request.part = batch.part;
    request.content_crc = batch.content_crc;
    bytes_ += request.batch.memory_bytes();
    return requests_.size() < kRestoreBatchesMax && bytes_ < kRestoreBytesMax ? Result<>() : send();
  }

  Result<> send() {
    if (requests_.empty()) return {};
    auto outcomes = target_.append(requests_);
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      // The client has since used the id for other events.
      if (!outcomes[i] && outcomes[i].error().code == ErrorCode::kConflict) {
        requests_[i].batch_id = own_ids_[i];
        outcomes[i] = std::move(target_.append({requests_[i]}).front());
      }
      TRY(std::move(outcomes[i]));
    }
    requests_.clear();
    own_ids_.clear();
    bytes_ = 0;
    return target_.save_progress(end_);
  }

 private:
  const SalvageTarget& target_;
  std::vector<std::pair<std::int64_t, scan::DeleteMatcher>> deletes_;
  std::vector<storage::AppendRequest> requests_;
  std::vector<std::string> own_ids_;  // One for each request.
  std::size_t bytes_ = 0;
  metadata::Offset end_ = 0;
};

}  // namespace

Result<> restore_salvage(const storage::SalvageFiles& files, const storage::SalvageFile& file,
                         metadata::Offset from, const metadata::State& state,
                         const SalvageTarget& target) {
  SalvageRestore restore(target);
  TRY(restore.load_deletes(state));
  Result<> added;
  Result<> read = files.read(file, [&](const storage::WalBatch& batch, const auto& record) {
    return added = batch.end_offset() <= from ? Result<>() : restore.add(batch, record);
  });
  TRY(std::move(added));
  // Of a damaged file, restore everything before the damage.
  TRY(restore.send());
  return read;
}

}  // namespace lynxdb::node
