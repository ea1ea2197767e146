#include "ingest/sink/store_sink.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "data/event/attached_fields.h"
#include "ingest/core/event_ids.h"
#include "ingest/core/expiry.h"
#include "ingest/sink/part_encoding.h"
#include "ingest/sink/tenant_claims.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "platform/base/invariants.h"
#include "platform/base/limit_hits.h"
#include "platform/base/mutex.h"
#include "platform/base/runtime.h"
#include "platform/base/utf8.h"
#include "storage/store/append_check.h"
#include "storage/store/dedup_window.h"
#include "storage/store/write_scope.h"

namespace lynxdb::ingest {
namespace {

using event::EventBatch;

// Rows of a request that go to one partition in one append.
struct Part {
  storage::PartitionId partition;
  std::vector<std::uint32_t> rows;  // Ascending.
  std::uint32_t number = 0;         // Among those of its partition.
  // All of them are left out: it is only asked whether they are stored.
  bool is_question = false;
  storage::PartDigest digest{};
};

// In memory a row takes more than it does encoded: half of the store's limit is safe.
constexpr std::size_t kPartBytesMax = storage::kAppendBytesMax / 2;

// The log holds a hash of the client's id, which may contain what a pipeline masks. That must not
// depend on the pipelines, or a retry could miss its first attempt.
std::string logged_batch_id(const IngestBatch& batch) {
  if (batch.batch_id.empty() || base::parse_generated_id(batch.batch_id)) return batch.batch_id;
  const storage::DedupKey hash = storage::batch_key(batch.batch_id, 0);
  return fmt::format("{:016x}{:016x}", hash.high, hash.low);
}

// Release 0.11 kept no more of a host, and a retry must find the parts that it made.
std::string_view routed_host(std::string_view host) {
  std::size_t end = 256;
  if (host.size() <= end) return host;
  while (end > 0 && base::is_continuation(host[end])) --end;
  return host.substr(0, end);
}

// Events go to the partition of their host. Those without one are spread by the id that the client
// gave them: it is known in that partition alone, whatever other request brings the event again.
// What has neither is spread by its request's id: the same again on a retry.
storage::PartitionId partition_of(const IngestBatch& request, const event::Column* hosts,
                                  std::uint32_t row, const storage::Store& store) {
  const event::ValueView host = hosts == nullptr ? event::ValueView() : hosts->view(row);
  if (host.type() == event::Type::kString) return store.partition_of(routed_host(host.as_string()));
  if (!host.is_null()) return store.partition_of(event::text(host));
  const bool has_id = !request.event_ids.empty() && !request.event_ids[row].empty();
  return store.partition_of(has_id ? request.event_ids[row] : request.batch_id);
}

// The same of all rows, asked once for each host where these are codes.
std::vector<storage::PartitionId> partitions_of(const IngestBatch& request,
                                                const storage::Store& store) {
  const event::Column* hosts = request.placement->hosts.get();
  const bool has_codes = hosts != nullptr && hosts->kind() == event::Kind::kDictionary;
  std::vector<std::optional<storage::PartitionId>> of_code(has_codes ? hosts->dictionary()->size()
                                                                     : 0);
  std::optional<storage::PartitionId> of_request;
  std::vector<storage::PartitionId> partitions;
  partitions.reserve(request.batch.rows());
  for (std::uint32_t row = 0; row < request.batch.rows(); ++row) {
    const bool has_host = hosts != nullptr && !hosts->is_null(row);
    std::optional<storage::PartitionId> of_row;
    auto& known = has_host ? (has_codes ? of_code[hosts->codes()[row]] : of_row)
                           : (request.event_ids.empty() ? of_request : of_row);
    if (!known) known = partition_of(request, hosts, row, store);
    partitions.push_back(*known);
  }
  return partitions;
}

// Rows that are left out are cut, too: a retry must have the same parts, whenever it comes.
std::vector<Part> split(const IngestBatch& request, const storage::Store& store) {
  const EventBatch& batch = request.batch;
  const Placement& placement = *request.placement;
  const std::size_t row_bytes =
      std::max<std::size_t>(placement.bytes / std::max<std::size_t>(batch.rows(), 1), 1);
  const std::size_t rows_max =
      std::clamp<std::size_t>(kPartBytesMax / row_bytes, 1, storage::kAppendRowsMax);
  const std::vector<storage::PartitionId> partitions = partitions_of(request, store);
  std::vector<Part> parts;
  std::map<storage::PartitionId, std::size_t> open;  // The part that a partition's rows go to.
  std::map<storage::PartitionId, std::uint32_t> parts_of;
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    const storage::PartitionId partition = partitions[row];
    const auto [part, is_new] = open.try_emplace(partition);
    if (is_new || parts[part->second].rows.size() == rows_max) {
      part->second = parts.size();
      parts.push_back({.partition = partition, .rows = {}, .number = parts_of[partition]++});
    }
    parts[part->second].rows.push_back(row);
  }
  // Unless it is sure that release 0.11 makes the same parts, neither may count for the other.
  const auto is_nearly_full = [&](const Part& part) { return part.rows.size() > rows_max / 4 * 3; };
  if (placement.differs ||
      (placement.has_unknown_size && std::ranges::any_of(parts, is_nearly_full)))
    for (Part& part : parts) part.number |= storage::kOtherReadingBit;
  return parts;
}

// Of the text of its events, in their order. Never 0.
std::uint32_t rows_digest(const Placement& placement, const Part& part) {
  std::uint64_t hash = part.rows.size();
  if (placement.texts != nullptr) {
    for (const std::uint32_t row : part.rows) {
      const event::ValueView text = placement.texts->view(row);
      if (text.type() == event::Type::kString)
        hash = base::mix64(hash ^ base::xxh3(text.as_string()));
    }
  }
  return std::max(static_cast<std::uint32_t>(hash), 1U);
}

// What is left of the parts without the rows that are left out.
std::vector<Part> leave_out(const std::vector<std::uint32_t>& expired, bool may_be_known,
                            std::vector<Part> parts) {
  if (expired.empty()) return parts;
  for (Part& part : parts) {
    std::vector<std::uint32_t> fresh;
    std::ranges::set_difference(part.rows, expired, std::back_inserter(fresh));
    part.is_question = fresh.empty();
    if (!part.is_question) part.rows = std::move(fresh);
  }
  if (!may_be_known) std::erase_if(parts, [](const Part& part) { return part.is_question; });
  return parts;
}

// A few fresh events must not keep the text of many others in memory.
bool is_mostly_left_out(const IngestBatch& request) {
  if (request.expired.empty()) return false;
  const event::ColumnPtr* raw = request.batch.find(event::kRaw);
  if (raw == nullptr || (*raw)->kind() != event::Kind::kString) return true;
  const std::span<const std::string_view> texts = (*raw)->string_values();
  std::size_t bytes = 0;
  std::size_t left_out = 0;
  for (const std::string_view text : texts) bytes += text.size();
  for (const std::uint32_t row : request.expired) left_out += texts[row].size();
  return 2 * left_out >= bytes;
}

EventBatch rows_of(const IngestBatch& request, const Part& part, bool copies_text) {
  if (part.rows.size() == request.batch.rows()) return request.batch;
  EventBatch rows = request.batch.take(part.rows);
  return copies_text ? event::compact(rows) : rows;
}

// Empty on a single server, whose store encodes the parts.
std::vector<storage::EventSlice> encode_for_leaders(const IngestBatch& request,
                                                    const std::vector<Part>& parts,
                                                    const metadata::StatePtr& state) {
  if (state == nullptr) return {};
  std::vector<PartRows> rows;
  rows.reserve(parts.size());
  for (const Part& part : parts)
    rows.push_back(
        {part.partition, part.is_question ? std::span<const std::uint32_t>() : part.rows});
  return encode_parts(request.batch, rows, *state);
}

// Without its rows.
storage::AppendRequest request_for(const IngestBatch& batch, const Part& part) {
  storage::AppendRequest request;
  request.partition = part.partition;
  request.batch_id = storage::with_digest(logged_batch_id(batch), part.digest);
  request.part = part.number;
  request.content_crc = batch.content_crc ^ kChecksumMask;
  if (batch.continues) request.room = Result<>();
  if (batch.event_ids.empty()) return request;
  for (const std::uint32_t row : part.rows) {
    RetryIds ids = retry_ids(batch, row);
    request.event_ids.push_back(std::move(ids.id));
    if (!batch.event_versions.empty()) request.event_aliases.push_back(std::move(ids.alias));
  }
  return request;
}

// Collects the outcomes of all parts, and answers once.
class Pending {
 public:
  Pending(std::vector<Part> parts, const IngestBatch& batch, std::vector<RefusedRows> refused,
          IngestDone done)
      : parts_(std::move(parts)),
        batch_id_(batch.batch_id),
        may_fail_in_part_(batch.may_fail_in_part),
        compares_content_(!batch.event_versions.empty()),
        refused_(std::move(refused)),
        left_(parts_.size()),
        done_(std::move(done)) {}

  const std::vector<Part>& parts() const { return parts_; }

  void finished(std::size_t part, Result<storage::Appended> outcome) EXCLUDES(mutex_) {
    if (outcome && names_unknown_rows(parts_[part], *outcome))
      outcome = Error{ErrorCode::kUnavailable, "the leader's reply does not match the request",
                      "retry with the same batch id"};
    {
      base::MutexLock lock(mutex_);
      LYNXDB_CHECK(left_ > 0);
      if (outcome && base::checks_invariants()) check_offsets(parts_[part], *outcome);
      if (is_unknown(parts_[part], outcome)) {
        // They never were stored.
      } else if (!outcome) {
        if (!error_) error_ = outcome.error();
        if (may_fail_in_part_) refused_.push_back({"", parts_[part].rows, outcome.error()});
      } else {
        has_stored_ = true;
        all_retries_ = all_retries_ && outcome->duplicate;
        stored_ += outcome->offsets.size();
        for (const std::uint32_t row : outcome->duplicate_rows)
          duplicate_rows_.push_back(parts_[part].rows[row]);
        for (const std::uint32_t row :
             compares_content_ ? outcome->aliased_rows : outcome->duplicate_rows)
          conflicting_rows_.push_back(parts_[part].rows[row]);
      }
      if (--left_ > 0) return;
    }
    answer();
  }

 private:
  // The reply may come from another node.
  static bool names_unknown_rows(const Part& part, const storage::Appended& appended) {
    const auto is_outside = [&](std::uint32_t row) { return row >= part.rows.size(); };
    return std::ranges::any_of(appended.duplicate_rows, is_outside) ||
           std::ranges::any_of(appended.aliased_rows, is_outside);
  }

  // Each acknowledged row got one offset or was a duplicate. A retry gets its first attempt's
  // answer.
  static void check_offsets(const Part& part, const storage::Appended& appended) {
    if (appended.duplicate || part.is_question) return;
    LYNXDB_CHECK(appended.offsets.size() + appended.duplicate_rows.size() == part.rows.size());
  }

  static bool is_unknown(const Part& part, const Result<storage::Appended>& outcome) {
    return part.is_question && !outcome && outcome.error().code == ErrorCode::kNotFound;
  }

  // Nobody else is left to change anything.
  void answer() EXCLUDES(mutex_) {
    base::MutexLock lock(mutex_);
    // The store knows only the hash of the id.
    if (error_ && error_->cause == ErrorCause::kBatchIdReused)
      error_->message = "batch id '" + batch_id_ + "' was used for other content";
    if (error_ && !(may_fail_in_part_ && has_stored_)) return done_(*error_);
    std::sort(duplicate_rows_.begin(), duplicate_rows_.end());
    done_(Ingested{.is_retry = has_stored_ && all_retries_,
                   .stored = stored_,
                   .duplicate_rows = std::move(duplicate_rows_),
                   .refused = std::move(refused_),
                   .conflicting_rows = std::move(conflicting_rows_)});
  }

  const std::vector<Part> parts_;
  const std::string batch_id_;
  const bool may_fail_in_part_;
  const bool compares_content_;
  base::Mutex mutex_;
  std::vector<RefusedRows> refused_ GUARDED_BY(mutex_);
  std::size_t left_ GUARDED_BY(mutex_);
  bool has_stored_ GUARDED_BY(mutex_) = false;
  bool all_retries_ GUARDED_BY(mutex_) = true;
  std::uint64_t stored_ GUARDED_BY(mutex_) = 0;
  std::vector<std::uint32_t> duplicate_rows_ GUARDED_BY(mutex_);
  std::vector<std::uint32_t> conflicting_rows_ GUARDED_BY(mutex_);
  std::optional<Error> error_ GUARDED_BY(mutex_);
  const IngestDone done_;
};

// The rows of these indexes that have not expired.
std::vector<RefusedRows> rows_in_indexes(const IngestBatch& request,
                                         const IndexLimit::Names& names) {
  std::vector<RefusedRows> refused;
  std::map<std::string_view, std::size_t> places;  // In `refused`.
  const event::ColumnPtr* indexes = request.batch.find(event::kIndex);
  for (const std::uint32_t row : fresh_rows(request)) {
    const event::ValueView value = indexes == nullptr ? event::ValueView() : (*indexes)->view(row);
    const auto index = names.find(value.type() == event::Type::kString ? value.as_string()
                                                                       : storage::kDefaultIndex);
    if (index == names.end()) continue;
    const auto [place, is_new] = places.try_emplace(*index, refused.size());
    if (is_new) refused.push_back({IndexLimit::refusal(*index).message, {}});
    refused[place->second].rows.push_back(row);
  }
  return refused;
}

}  // namespace

UpgradeStatus StoreSink::upgrade_status() const {
  return {store_.upgraded_ns(), store_.feature_level() >= base::FeatureLevel::kLevel11};
}

void StoreSink::append(IngestBatch batch, IngestDone done) {
  const bool has_fresh = batch.batch.rows() > batch.expired.size();
  if (!has_fresh && batch.batch_id.empty()) return done(Ingested{});
  // An empty column tells a batch without attached fields from a batch that was stored before they
  // were recorded.
  if (batch.batch.find(event::kAttachedNames) == nullptr)
    batch.batch.set(event::kAttachedNames, event::Column::nulls(batch.batch.rows()));
  if (!batch.placement) batch.placement = placement_of(batch.batch);
  const IndexLimit::Names names = has_fresh ? admit(batch) : IndexLimit::Names();
  if (names.empty()) return store(std::move(batch), {}, std::move(done));

  const Error too_many = IndexLimit::refusal(*names.begin());
  if (batch.limit_hits != nullptr)
    batch.limit_hits->note("indexes", batch.index_owner ? batch.index_owner->tenant : "",
                           too_many.message);
  std::vector<RefusedRows> refused = rows_in_indexes(batch, names);
  for (const RefusedRows& some : refused)
    batch.expired.insert(batch.expired.end(), some.rows.begin(), some.rows.end());
  std::ranges::sort(batch.expired);
  if (batch.expired.size() < batch.batch.rows())
    return store(std::move(batch), std::move(refused), std::move(done));
  // Of a request that is stored in part, this part has failed, not the request.
  if (!batch.continues) return done(too_many);
  done(Ingested{.duplicate_rows = {}, .refused = std::move(refused)});
}

void StoreSink::append_together(std::vector<std::function<void()>> tasks) {
  // Requests that are slow to parse must not hold back the writes before them for long.
  constexpr std::chrono::milliseconds kScopeMax{20};
  for (auto task = tasks.begin(); task != tasks.end();) {
    const storage::WriteScope scope;
    const base::SteadyTime end = base::steady_now() + kScopeMax;
    do {
      std::exchange(*task, nullptr)();
    } while (++task != tasks.end() && base::steady_now() < end);
  }
}

IndexLimit::Names StoreSink::admit(const IngestBatch& batch) {
  const event::ColumnPtr* names = batch.batch.find(event::kIndex);
  const IndexOwner nobody;
  const IndexOwner& owner = batch.index_owner ? *batch.index_owner : nobody;
  if (batch.expired.empty() || names == nullptr) return indexes_.admit(batch.batch, owner);
  const std::vector<std::uint32_t> rows = fresh_rows(batch);
  EventBatch fresh(rows.size());
  fresh.set(event::kIndex, event::flatten(event::take(*names, rows)));
  return indexes_.admit(fresh, owner);
}

void StoreSink::store(IngestBatch batch, std::vector<RefusedRows> refused, IngestDone done) {
  const bool may_be_known = !batch.batch_id.empty();
  batch.may_fail_in_part = batch.may_fail_in_part && !may_be_known;
  // A leader of an earlier release would ignore the aliases.
  if (store_.feature_level() < base::FeatureLevel::kLevel11) batch.event_versions.clear();
  if (makes_batch_ids_ && !may_be_known) {
    base::IdGenerator::Lease id = ids_.next();
    batch.batch_id = *id;
    done = [id = std::move(id), answer = std::move(done)](Result<Ingested> stored) mutable {
      id.reset();
      answer(std::move(stored));
    };
  }
  std::vector<Part> parts = split(batch, store_);
  // A generated id is repeated only by this process, which reads its batch the same way again.
  if (may_be_known && store_.feature_level() >= base::FeatureLevel::kLevel11 &&
      !base::parse_generated_id(batch.batch_id))
    for (Part& part : parts)
      part.digest = {.wire_crc = batch.wire_crc, .rows = rows_digest(*batch.placement, part)};
  auto pending = std::make_shared<Pending>(leave_out(batch.expired, may_be_known, std::move(parts)),
                                           batch, std::move(refused), std::move(done));
  const bool copies_text = is_mostly_left_out(batch);
  std::vector<storage::AppendRequest> requests;
  requests.reserve(pending->parts().size());
  std::vector<storage::EventSlice> slices =
      encode_for_leaders(batch, pending->parts(), cluster_ ? cluster_() : nullptr);
  for (const Part& part : pending->parts()) {
    storage::AppendRequest& request = requests.emplace_back(request_for(batch, part));
    if (!slices.empty())
      request.encoded = std::move(slices[requests.size() - 1]);
    else if (!part.is_question)
      request.batch = rows_of(batch, part, copies_text);
  }
  const auto finished = std::bind_front(&Pending::finished, pending);
  if (batch.shared_id) return claiming_for_tenant(append_, batch)(std::move(requests), finished);
  append_(std::move(requests), finished);
}

AppendParts append_to(storage::Store& store) {
  return [&store](std::vector<storage::AppendRequest> parts, const auto& done) {
    if (parts.size() > 1 && !parts.front().room) {
      const Result<> room = store.takes_events();
      for (storage::AppendRequest& part : parts) part.room = room;
    }
    for (std::size_t i = 0; i < parts.size(); ++i) {
      store.append(std::move(parts[i]),
                   [done, i](Result<storage::Appended> outcome) { done(i, std::move(outcome)); });
    }
  };
}

}  // namespace lynxdb::ingest
