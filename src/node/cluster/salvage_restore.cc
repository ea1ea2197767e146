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

bool has_client_id(const storage::WalBatch& batch) {
  return !batch.batch_id.empty() && !base::parse_generated_id(batch.batch_id);
}

// As it is, it only asks whether the batch is stored.
storage::AppendRequest request_without_events(const storage::WalBatch& batch) {
  storage::AppendRequest request;
  request.partition = batch.partition;
  request.batch_id = batch.batch_id;
  request.part = batch.part;
  request.content_crc = batch.content_crc;
  return request;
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
    storage::AppendRequest& request = requests_.emplace_back(request_without_events(batch));
    request.batch = std::move(events);
    own_ids_.push_back(salvage_batch_id(batch));
    // A generated id is forgotten within minutes, too soon for a restore that is interrupted.
    if (!has_client_id(batch)) request.batch_id = own_ids_.back();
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

Result<SalvageQuestions> salvage_questions(const storage::SalvageFiles& files,
                                           const storage::SalvageFile& file) {
  constexpr std::size_t kQuestionsMax = 1024;  // At each end.
  SalvageQuestions oldest;
  SalvageQuestions questions;
  const Result<> read =
      files.read(file, [&](const storage::WalBatch& batch, const auto& /*bytes*/) {
        if (!batch.batch_id.empty())
          questions.emplace(batch.base_offset, request_without_events(batch));
        if (questions.size() <= kQuestionsMax) return Result<>();
        auto older = questions.extract(questions.begin());
        if (oldest.size() < kQuestionsMax) oldest.insert(std::move(older));
        return Result<>();
      });
  if (!read && read.error().code != ErrorCode::kCorruption) return read.error();
  questions.merge(oldest);
  return questions;
}

Result<> find_resent(SalvageQuestions open, SalvageRecord& record, metadata::Offset flushed,
                     const decltype(SalvageTarget::append)& append) {
  for (const metadata::Offset known : record.resent) open.erase(known);
  for (auto next = open.begin(); next != open.end();) {
    std::vector<storage::AppendRequest> questions;
    for (auto it = next; it != open.end() && questions.size() < kRestoreBatchesMax; ++it)
      questions.push_back(it->second);
    for (const Result<storage::Appended>& answer : append(std::move(questions))) {
      if (!answer && answer.error().code != ErrorCode::kNotFound &&
          answer.error().code != ErrorCode::kConflict)
        return answer.error();
      if (answer && answer->duplicate && answer->offsets.end <= flushed)
        record.resent.insert(next->first);
      ++next;
    }
  }
  return {};
}

Result<> restore_salvage(const storage::SalvageFiles& files, const SalvageRecord& record,
                         const metadata::State& state, const SalvageTarget& target) {
  SalvageRestore restore(target);
  TRY(restore.load_deletes(state));
  Result<> added;
  Result<> read = files.read(record.file, [&](const storage::WalBatch& batch, const auto& bytes) {
    const bool is_stored =
        batch.end_offset() <= record.restored_to || record.resent.contains(batch.base_offset);
    return added = is_stored ? Result<>() : restore.add(batch, bytes);
  });
  TRY(std::move(added));
  // Of a damaged file, restore everything before the damage.
  TRY(restore.send());
  return read;
}

}  // namespace lynxdb::node
