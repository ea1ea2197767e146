// Which appends are new, and which are retries of what is in the log, or on its way there.
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "consensus/metadata/id_runs.h"
#include "storage/store/tail.h"

namespace lynxdb::storage {
namespace {

Error batch_id_conflict(const AppendRequest& request) {
  return Error{ErrorCode::kConflict,
               "batch id '" + request.batch_id + "' was used for other content",
               "use a new id for new content; an id is for retries of the same request"}
      .caused_by(ErrorCause::kBatchIdReused);
}

Error led_elsewhere(PartitionId partition) {
  return Error{ErrorCode::kUnavailable,
               fmt::format("this node does not lead partition {}", partition.value()),
               "retry with the same batch id"};
}

Error ids_unavailable(const std::string& why) {
  return {ErrorCode::kUnavailable, "retry ids: " + why,
          "retry with the same batch id; check the disk and the object store"};
}

bool has_client_ids(const AppendRequest& request) {
  return !request.event_ids.empty() ||
         (!request.batch_id.empty() && !base::parse_generated_id(request.batch_id));
}

Error too_many_ids() {
  return {ErrorCode::kOverloaded, "too many retry ids are waiting to be flushed",
          "retry later; if this persists, check the object store"};
}

const DedupEntry* find_event(const PartitionLog& log, const DedupWindows& archived,
                             const DedupKey& key) {
  const DedupEntry* entry = log.windows().events.find(key);
  return entry != nullptr ? entry : archived.events.find(key);
}

DedupWindows::Earlier find_part(const PartitionLog& log, const DedupWindows& archived,
                                const AppendRequest& request) {
  const auto recent = log.windows().look_up(request.batch_id, request.part, request.content_crc);
  if (recent.entry != nullptr && !recent.is_reused) return recent;
  const auto older = archived.look_up(request.batch_id, request.part, request.content_crc);
  return older.entry != nullptr ? older : recent;
}

std::optional<DedupKey> alias_key(const AppendRequest& request, std::uint32_t row) {
  if (row >= request.event_aliases.size() || request.event_aliases[row].empty())
    return std::nullopt;
  return event_key(request.event_aliases[row]);
}

// The rows that the first append of this batch left out. An event's entry names the batch that
// brought it in: another one had it before, or an earlier row of this one.
void find_rows_left_out(const PartitionLog& log, const DedupWindows& archived,
                        const AppendRequest& request, const DedupEntry& batch, Appended& answer) {
  std::unordered_set<DedupKey, DedupKeyHash> seen;
  for (std::uint32_t row = 0; row < request.event_ids.size(); ++row) {
    if (request.event_ids[row].empty()) continue;
    const DedupKey key = event_key(request.event_ids[row]);
    const DedupEntry* event = find_event(log, archived, key);
    const bool is_others = event != nullptr && event->base_offset != batch.base_offset;
    const std::optional<DedupKey> alias = event == nullptr ? alias_key(request, row) : std::nullopt;
    const bool is_aliased = alias && find_event(log, archived, *alias) != nullptr;
    if (is_aliased) answer.aliased_rows.push_back(row);
    if (is_aliased || is_others || !seen.insert(key).second) answer.duplicate_rows.push_back(row);
  }
}

// The first answer, again.
Appended answer_again(const PartitionLog& log, const DedupWindows& archived,
                      const AppendRequest& request, const DedupEntry& entry) {
  Appended answer;
  answer.partition = log.id();
  answer.offsets = {entry.base_offset, entry.base_offset + entry.count};
  answer.duplicate = true;
  find_rows_left_out(log, archived, request, entry, answer);
  return answer;
}

// True when what `entry` names is not committed yet; `then` is called once it is.
bool waits_for(PartitionLog& log, const DedupEntry& entry, const Then& then) {
  if (log.is_committed(entry.base_offset)) return false;
  if (then) log.wait_for_commit(entry.base_offset, then);
  return true;
}

bool waits_for(PartitionLog& log, const DedupKey& key, const Then& then) {
  if (!log.in_flight(key)) return false;
  if (then) log.wait_for(key, then);
  return true;
}

// The events' keys that are new, and the rows that are not. False when one of them waits.
bool sort_events(PartitionLog& log, const DedupWindows& archived, const AppendRequest& request,
                 PendingAppend& pending, const Then& then) {
  std::unordered_set<DedupKey, DedupKeyHash> seen;
  bool waits = false;
  const auto is_known = [&](const DedupKey& key) {
    const DedupEntry* known = find_event(log, archived, key);
    waits = waits_for(log, key, then) || (known != nullptr && waits_for(log, *known, then));
    return waits || known != nullptr || seen.contains(key);
  };
  for (std::uint32_t row = 0; row < request.event_ids.size(); ++row) {
    if (request.event_ids[row].empty()) continue;
    const DedupKey key = event_key(request.event_ids[row]);
    if (is_known(key)) {
      pending.duplicate_rows.push_back(row);
    } else if (const auto alias = alias_key(request, row); alias && is_known(*alias)) {
      pending.duplicate_rows.push_back(row);
      pending.aliased_rows.push_back(row);
    } else {
      seen.insert(key);
      pending.keys.events.push_back(key);
    }
    if (waits) return false;
  }
  return true;
}

Appended all_known(const AppendRequest& request, PendingAppend& pending) {
  Appended answer;
  answer.partition = request.partition;
  answer.duplicate_rows = std::move(pending.duplicate_rows);
  answer.aliased_rows = std::move(pending.aliased_rows);
  return answer;
}

}  // namespace

Admission Tail::admit(const AppendRequest& request, std::optional<Error> overload,
                      const Then& then) {
  const bool has_own_ids = has_client_ids(request);
  for (;;) {
    IdRunFilesPtr runs;
    {
      const base::MutexLock lock(mutex_);
      if (!has_own_ids || (id_runs_->by_name.empty() && !id_runs_->is_partial))
        return decide(request, no_ids_, std::move(overload), then);
      runs = id_runs_;
    }
    const Result<DedupWindows> archived = runs->find(request, ids_known_since_ns(options_));
    if (!archived) {
      Admission failed;
      failed.answer = ids_unavailable(archived.error().message);
      return failed;
    }
    const base::MutexLock lock(mutex_);
    // With other runs than those that were searched, memory may have let go of an id.
    if (runs == id_runs_) return decide(request, *archived, std::move(overload), then);
  }
}

Admission Tail::decide(const AppendRequest& request, const DedupWindows& archived,
                       std::optional<Error> overload, const Then& then) {
  Admission admission;
  PartitionLog* partition = find(request.partition);
  if (partition == nullptr || !partition->leader_epoch()) {
    admission.answer = led_elsewhere(request.partition);
    return admission;
  }
  if (partition->has_queued_cut()) {
    if (then) partition->wait_for_cut(then);
    admission.waits = true;
    return admission;
  }
  // With the logs lost, only a run that is still in the bucket can tell a retry from a new batch.
  if (id_runs_->end_of(request.partition) < partition->ids_start() && has_client_ids(request) &&
      id_runs_->revision != metadata_.state()->records.revision(metadata::kIdRunKind)) {
    admission.answer = ids_unavailable("they are not downloaded yet");
    return admission;
  }
  PendingAppend& pending = admission.pending;
  if (!request.batch_id.empty()) {
    const DedupKey key = batch_key(request.batch_id, request.part);
    const auto [known, is_reused] = find_part(*partition, archived, request);
    admission.waits = waits_for(*partition, without_digest(key), then) ||
                      (known != nullptr && waits_for(*partition, *known, then));
    if (admission.waits) return admission;
    if (known != nullptr && !is_reused)
      admission.answer = answer_again(*partition, archived, request, *known);
    else if (request.is_probe)
      admission.answer = all_known(request, pending);
    else if (is_reused)
      admission.answer = batch_id_conflict(request);
    if (admission.answer) return admission;
    pending.keys.batch = key;
    pending.keys.generated = base::parse_generated_id(request.batch_id);
  }
  if (request.batch.rows() == 0) {
    admission.answer = Error{ErrorCode::kNotFound, "no batch of this id is known"};
    return admission;
  }
  if (!sort_events(*partition, archived, request, pending, then)) {
    admission.waits = true;
    return admission;
  }
  if (pending.duplicate_rows.size() == request.batch.rows()) {
    admission.answer = all_known(request, pending);
    return admission;
  }
  const bool has_own_ids =
      !pending.keys.events.empty() || (pending.keys.batch && !pending.keys.generated);
  if (!overload && has_own_ids && has_too_many_ids_) overload = too_many_ids();
  if (overload) {
    admission.answer = *std::move(overload);
    return admission;
  }
  pending.partition = request.partition;
  pending.leader_epoch = *partition->leader_epoch();
  partition->begin(pending.keys);
  return admission;
}

}  // namespace lynxdb::storage
