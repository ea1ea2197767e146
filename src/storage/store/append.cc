// The way of an append through the store: check, admit, encode, log, answer.
#include <algorithm>
#include <optional>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "platform/base/rare_path.h"
#include "platform/io/record_log_format.h"
#include "storage/store/append_check.h"
#include "storage/store/compressed_events.h"
#include "storage/store/store_impl.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/write_scope.h"

namespace lynxdb::storage {
namespace {

constexpr std::chrono::seconds kRetryAfter{1};

Error stopping() { return Error{ErrorCode::kUnavailable, "the store is stopping"}; }

// The rows that are in no `duplicates` (ascending).
event::EventBatch without(const event::EventBatch& batch,
                          const std::vector<std::uint32_t>& duplicates) {
  std::vector<std::uint32_t> rows;
  auto duplicate = duplicates.begin();
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    if (duplicate != duplicates.end() && *duplicate == row) {
      ++duplicate;
    } else {
      rows.push_back(row);
    }
  }
  event::EventBatch rest = batch.take(rows);
  // Few new events must not keep the text of all the others in memory.
  return 2 * rest.text_bytes() < batch.text_bytes() ? event::compact(rest) : rest;
}

Error too_many_retries() {
  return {ErrorCode::kUnavailable,
          "too many retries are waiting for batches that are not committed yet",
          "retry with the same batch id"};
}

Error too_large(std::size_t bytes) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("an append has {} bytes, more than {}", bytes, kAppendBytesMax)};
}

// A leader needs the events themselves, for queries, and must not log what it has not checked.
Result<> decode_and_check(AppendRequest& request) {
  if (const EventSlice& slice = request.encoded; slice.events != nullptr) {
    const std::size_t bytes = slice.events->plain_bytes(slice.events->rows());
    if (bytes > kAppendBytesMax) return too_large(bytes);
    request.batch = TRY(slice.events->slice(slice.first_row, slice.rows));
  }
  return check_append(request);
}

}  // namespace

void StoreImpl::append(AppendRequest request, AppendCallback done) {
  std::vector<PendingAppend> ready;
  prepare(std::move(request), std::move(done), ready);
  place(std::move(ready));
}

void StoreImpl::append_all(std::vector<AppendRequest> requests,
                           const std::function<void(std::size_t, Result<Appended>)>& done) {
  std::vector<SliceOwner> owners;
  owners.reserve(requests.size());
  for (const AppendRequest& request : requests) {
    const EventSlice& slice = request.encoded;
    const bool is_slice = slice.events != nullptr && slice.rows < slice.events->rows();
    owners.push_back({is_slice ? slice.events.get() : nullptr, request.partition});
  }
  const auto shared_done = std::make_shared<std::decay_t<decltype(done)>>(done);
  std::vector<PendingAppend> ready;
  ready.reserve(requests.size());
  for (const std::size_t i : order_by_shared_events(owners)) {
    prepare(
        std::move(requests[i]),
        [shared_done, i](Result<Appended> outcome) { (*shared_done)(i, std::move(outcome)); },
        ready);
  }
  place(std::move(ready));
}

void StoreImpl::prepare(AppendRequest request, AppendCallback done,
                        std::vector<PendingAppend>& ready) {
  auto checked = decode_and_check(request);
  if (checked && !is_replicated() && !tail_.has(request.partition)) {
    checked = Error{ErrorCode::kInvalidArgument,
                    fmt::format("there is no partition {}", request.partition.value())};
  }
  if (!checked) return answer(done, std::move(checked).error());
  if (request.batch.rows() > 0 && set_default_index(request.batch)) request.encoded = {};
  if (!is_replicated() && !request.room && !WriteScope::is_open())
    pace_.await_room([this] { return tail_.size().bytes; });
  take(std::make_shared<Incoming>(std::move(request), std::move(done)), ready);
}

// What takes the append again when the batch that it repeats is decided; empty when too many wait
// already: their callers may be long gone, and each keeps its events.
Then StoreImpl::once_decided(const std::shared_ptr<Incoming>& incoming) {
  const std::size_t bytes = memory_bytes(incoming->request.batch);
  const std::size_t waiting_bytes = retry_bytes_ += bytes;
  if (waiting_bytes > options_.retry_bytes_max) {
    retry_bytes_ -= bytes;
    return {};
  }
  return [this, incoming, bytes] {
    retry_bytes_ -= bytes;
    std::vector<PendingAppend> ready;
    take(incoming, ready);
    place(std::move(ready));
  };
}

// Comes back here when a batch in flight, that it had to wait for, is decided.
void StoreImpl::take(const std::shared_ptr<Incoming>& incoming, std::vector<PendingAppend>& ready) {
  if (stopping_) return answer(incoming->done, stopping());
  if (auto healthy = health(); !healthy) return answer(incoming->done, std::move(healthy).error());
  // Where places cannot be given back, the log keeps trying to write those that were given.
  if (auto problem = log_problem(); problem && is_replicated())
    return answer(incoming->done, *std::move(problem));
  Admission admission = tail_.admit(incoming->request, refusal_of(incoming->request), {});
  if (admission.waits) {
    const Then then = once_decided(incoming);
    if (!then) return answer(incoming->done, too_many_retries());
    admission = tail_.admit(incoming->request, refusal_of(incoming->request), then);
    if (admission.waits) return;
    retry_bytes_ -= memory_bytes(incoming->request.batch);
  }
  if (admission.answer) return answer(incoming->done, *std::move(admission.answer));
  begin(*incoming, std::move(admission.pending), ready);
}

void StoreImpl::begin(Incoming& incoming, PendingAppend pending,
                      std::vector<PendingAppend>& ready) {
  AppendRequest& request = incoming.request;
  if (!pending.duplicate_rows.empty()) {
    request.batch = without(request.batch, pending.duplicate_rows);
    request.encoded = {};
  }
  pending.content_crc = request.content_crc;
  const retention::Now now = options_.now();
  pending.appended_ns = now.is_known ? now.trusted_ns : 0;
  pending.done = std::move(incoming.done);
  encode_record(request, pending);
  pending.count = static_cast<std::uint32_t>(request.batch.rows());
  pending.events = segment::split_sparse(std::move(request.batch));
  if (pending.payload_bytes > kAppendBytesMax ||
      pending.record->size() > io::kRecordPayloadBytesMax)
    return call_off(pending, too_large(pending.payload_bytes));
  ready.push_back(std::move(pending));
}

// The whole record, so that it is copied no more: its place is put in when it is known.
void StoreImpl::encode_record(const AppendRequest& request, PendingAppend& pending) const {
  WalBatch head;
  head.partition = request.partition;
  head.count = static_cast<std::uint32_t>(request.batch.rows());
  head.batch_id = request.batch_id;
  head.part = request.part;
  head.content_crc = pending.content_crc;
  head.appended_ns = pending.appended_ns;
  head.event_keys = pending.keys.events;
  pending.record = std::make_shared<std::string>();
  encode_head(head, *pending.record);
  if (const EventSlice& slice = request.encoded; slice.events != nullptr) {
    pending.payload_bytes = slice.events->plain_bytes(slice.rows);
    if (slice.rows == slice.events->rows()) {
      *pending.record += slice.events->bytes();
    } else {
      put_slice(slice.first_row, *pending.record);
      pending.shared = slice.events;
    }
    return;
  }
  // One server only saves disk writes, which are not worth the slower method.
  const auto method = is_replicated() ? segment::Compression::kZstd : segment::Compression::kLz4;
  pending.payload_bytes = put_events(request.batch, method, *pending.record).plain_bytes;
}

void StoreImpl::place(std::vector<PendingAppend> ready) {
  if (ready.empty()) return;
  std::vector<WantedPlace> wanted;
  wanted.reserve(ready.size());
  for (const PendingAppend& append : ready)
    wanted.push_back({append.partition, append.leader_epoch, append.count});
  std::vector<Answers> stopped;
  const auto enqueue = [&](std::span<const GivenPlace> places) {
    std::vector<LogEntry> entries;
    entries.reserve(places.size());
    for (const auto& [i, at] : places) {
      LogEntry& entry = entries.emplace_back(tail_.place(std::move(ready[i]), at));
      if (!is_replicated()) continue;
      entry.recent_number = recent_.add(
          entry.partition, {at.base, wanted[i].count, at.leader_epoch, entry.record, entry.shared});
    }
    if (!commits_->enqueue(entries)) stopped.push_back(tail_.fail(entries));
  };
  const std::vector<Result<>> placed = replicator_.place_all(wanted, enqueue);
  for (std::size_t i = 0; i < placed.size(); ++i)
    if (!placed[i]) call_off(ready[i], placed[i].error());
  for (Answers& answers : stopped) run(refusals(std::move(answers), stopping()));
}

// Nothing of it was written.
void StoreImpl::call_off(const PendingAppend& append, const Error& error) {
  Answers answers = tail_.abandon(append);
  answer(append.done, error);
  for (const Then& then : answers.then) then();
}

std::optional<Error> StoreImpl::refusal_of(const AppendRequest& request) const {
  if (!request.room) {
    auto refusal = overload();
    if (!refusal || !is_replicated()) return refusal;
    auto trouble = this->trouble();
    if (!trouble) return refusal;
    const bool is_temporary = options_.others_may_lead(request.partition);
    trouble->error.code = is_temporary ? ErrorCode::kUnavailable : ErrorCode::kOverloaded;
    return std::move(trouble->error);
  }
  if (*request.room) return std::nullopt;
  return request.room->error();
}

std::optional<Error> StoreImpl::overload() const {
  if (auto fenced = lease_.takeover()) return fenced;
  const std::size_t waiting_bytes = std::max(commits_->queued_bytes(), tail_.waiting_bytes());
  if (waiting_bytes >= options_.wal.queue_bytes_max) {
    return Error{ErrorCode::kOverloaded, "too many events are waiting for the log", "retry later"};
  }
  if (auto full = staging_overload()) return full;
  if (tail_.size().bytes >= options_.flush.threshold_bytes) {
    return Error{ErrorCode::kOverloaded, "too many events are waiting to be flushed",
                 "retry later; if this persists, check the disk"};
  }
  return disk_.refusal(options_.clock->monotonic());
}

// One flush that waits for its upload is the normal course of things, however long the log is.
std::optional<Error> StoreImpl::staging_overload() const {
  if (lacks_parking_room_)
    return Error{ErrorCode::kOverloaded,
                 "events wait for the object store, and the disk has no room for more of them",
                 "retry later; check the object store, or free some disk space"};
  const StagedSize staged = tail_.staged_size();
  const std::uint64_t parked_bytes = parking_->size_bytes();
  if (staged.flushes < 2 && parked_bytes == 0) return std::nullopt;
  const std::uint64_t bytes = staged.bytes + parked_bytes + wal_->size_bytes();
  if (bytes < options_.flush.staging_bytes_max) return std::nullopt;
  const auto problem = uploader_.problem();
  return Error{ErrorCode::kOverloaded,
               fmt::format("events wait for the object store; they and the log take {} bytes, "
                           "the limit (storage.staging_max_bytes) is {}{}",
                           bytes, options_.flush.staging_bytes_max,
                           problem ? "; the last upload failed: " + problem->message : ""),
               "retry later; if this persists, check the object store"};
}

// --- On the log's thread -------------------------------------------------------------------------

void StoreImpl::written(std::span<const LogEntry> entries) {
  last_append_ = now_ns();
  wake_workers();
  last_log_failure_ = kNever;
  const auto [ends, then] = tail_.written(entries);
  wal_->applied();
  std::uint64_t recent = 0;
  for (const LogEntry& entry : entries) recent = std::max(recent, entry.recent_number);
  if (recent > 0) recent_.written(recent);
  if (commits_->syncs_aside()) {
    commits_->await_sync(ends);
  } else {
    replicator_.durable(ends);
  }
  run(then);
  // After the answers: nobody waits for tidiness.
  for (const LogEnd& end : ends) tail_.merge_small_batches(end.partition);
}

bool StoreImpl::not_written(std::vector<LogEntry>& entries, const Error& error) {
  const Error unavailable = log_error(error);
  bool is_new = last_log_failure_ == kNever;
  {
    const base::MutexLock lock(mutex_);
    is_new |= !log_failure_ || log_failure_->message != unavailable.message;
    log_failure_ = unavailable;
  }
  // Tries follow each other quickly.
  if (is_new) options_.log(Severity::kError, unavailable.message);
  last_log_failure_ = now_ns();
  if (is_replicated()) {
    // Places cannot be given back: others may have these events.
    if (wal_->broken()) log_broken(error);
    return true;
  }
  Answers answers;
  local_->take_back([&] {
    commits_->drain_to(entries);
    answers = tail_.fail(entries);
  });
  run(refusals(std::move(answers), unavailable));
  return false;
}

void StoreImpl::log_broken(const Error& error) {
  if (log_has_failed_.exchange(true)) return;
  replicator_.log_failed(error);
  if (is_replicated()) run(refusals(tail_.end_all(), log_error(error)));
}

Error StoreImpl::log_error(const Error& error) {
  return {ErrorCode::kUnavailable, "log: " + error.message, "retry with the same batch id"};
}

// --- Answers -------------------------------------------------------------------------------------

void StoreImpl::run(const Work& work) {
  for (const auto& one : work) one();
}

Work StoreImpl::acknowledgements(Answers answers) {
  if (answers.appends.empty()) return std::move(answers.then);
  Work work;
  auto appends = std::make_shared<std::vector<WaitingAppend>>(std::move(answers.appends));
  work.emplace_back([this, appends] {
    for (WaitingAppend& append : *appends) acknowledge(append);
  });
  for (Then& then : answers.then) work.push_back(std::move(then));
  return work;
}

void StoreImpl::acknowledge(WaitingAppend& append) {
  ++counters_.batches;
  counters_.events += append.offsets.size();
  counters_.bytes += append.payload_bytes;
  Appended appended;
  appended.partition = append.partition;
  appended.offsets = append.offsets;
  appended.duplicate_rows = std::move(append.duplicate_rows);
  appended.aliased_rows = std::move(append.aliased_rows);
  append.done(std::move(appended));
}

Work StoreImpl::refusals(Answers answers, const Error& error) {
  Work work;
  for (WaitingAppend& append : answers.appends) {
    work.emplace_back([this, error, done = std::move(append.done)] { answer(done, error); });
  }
  for (Then& then : answers.then) work.push_back(std::move(then));
  return work;
}

void StoreImpl::answer(const AppendCallback& done, Result<Appended> result) {
  if (result && result->duplicate) ++counters_.duplicates;
  if (result && result->duplicate) base::reached<"append: a retry was stored before">();
  // A batch that no room would help is not refused for want of it.
  const bool is_refusal = !result && (result.error().code == ErrorCode::kOverloaded ||
                                      result.error().code == ErrorCode::kUnavailable);
  if (is_refusal) ++counters_.refused;
  done(std::move(result));
}

std::chrono::seconds StoreImpl::retry_after() const { return kRetryAfter; }

}  // namespace lynxdb::storage
