#include "storage/backup/integrity.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <ranges>
#include <span>

#include "consensus/metadata/live_objects.h"
#include "platform/base/bytes.h"
#include "platform/base/parallel.h"
#include "platform/base/random_id.h"
#include "platform/base/stop_scope.h"
#include "storage/backup/manifest.h"
#include "storage/backup/merge_inputs.h"

namespace lynxdb::backup {
namespace {

constexpr const char* kFindingsKind = "_damage";
constexpr const char* kFindingsName = "segments";
constexpr int kRepairAttempts = 3;
constexpr std::size_t kPageSegmentsMax = 500;
constexpr std::uint64_t kPageBytes = std::uint64_t{512} << 20U;

using Findings = std::map<metadata::SegmentId, Fault>;

// Health checks come through here, so records are decoded only if an id is not a segment's.
class ObjectFinder {
 public:
  explicit ObjectFinder(const metadata::State& state) : state_(state) {}

  metadata::SegmentPtr find(metadata::SegmentId id) {
    if (id < state_.next_segment_id)
      return state_.segments.contains(id) ? state_.segments.at(id) : nullptr;
    if (!others_) others_ = metadata::record_objects(state_);
    return others_->find(id);
  }
  bool contains(metadata::SegmentId id) { return find(id) != nullptr; }

 private:
  const metadata::State& state_;
  std::optional<metadata::LiveObjects> others_;
};

// Leaves out segments that have since been replaced, dropped or expired.
Findings read_findings(const metadata::State& state) {
  Findings findings;
  const metadata::RecordPtr record = state.records.find(kFindingsKind, kFindingsName);
  if (record == nullptr) return findings;
  ObjectFinder listed(state);
  for (base::ByteReader in(record->body); in.remaining() > 0;) {
    const metadata::SegmentId id(in.varint());
    const auto fault = static_cast<Fault>(in.fixed<std::uint8_t>());
    if (!in.failed() && listed.contains(id)) findings[id] = fault;
  }
  return findings;
}

Result<> update_findings(metadata::MetadataStore& store, std::span<const SegmentFault> checked) {
  const metadata::StatePtr state = store.state();
  const Findings before = read_findings(*state);
  Findings findings = before;
  for (const auto& [segment, fault, recoverable] : checked) {
    findings.erase(segment->id);
    if (fault != Fault::kNone && findings.size() < kFindingsMax) findings[segment->id] = fault;
  }
  if (findings == before) return {};
  const metadata::RecordPtr old = state->records.find(kFindingsKind, kFindingsName);
  metadata::RecordChange change{
      .record = {.kind = kFindingsKind, .name = kFindingsName, .is_transient = true},
      .expected = old == nullptr ? 0 : old->revision};
  for (const auto& [id, fault] : findings) {
    base::put_varint(id.value(), change.record.body);
    base::put_fixed(static_cast<std::uint8_t>(fault), change.record.body);
  }
  const auto changed = metadata::change_records(store, {change});
  if (changed) return {};
  return Error{ErrorCode::kUnavailable, "cannot record the findings: " + changed.error().message};
}

using ExpectedSizes = std::map<std::string_view, std::uint64_t>;

// The segments that a listing does not show with the right size.
Result<ExpectedSizes> unlisted_segments(io::ObjectStore& objects,
                                        std::span<const metadata::SegmentPtr> all) {
  ExpectedSizes expected;
  for (const metadata::SegmentPtr& segment : all)
    expected[segment->object_key] = segment->size_bytes;
  if (expected.empty()) return expected;
  TRY(for_each_object(objects, kSegmentPrefix, [&](const io::ObjectInfo& object) -> Result<> {
    const auto found = expected.find(object.key);
    if (found != expected.end() && found->second == object.size_bytes) expected.erase(found);
    return {};
  }));
  return expected;
}

// "_lookups" selects all tables.
bool is_in_index(const metadata::SegmentEntry& object, const std::string& index) {
  return index.empty() || object.index == index || object.index.starts_with(index + "/");
}

// Its faults are candidates: those marked kNone still have to be read.
Result<VerifyPage> plan_page(const LiveStore& store, const VerifyRequest& request) {
  const metadata::StatePtr state = store.metadata.state();
  const Findings findings = read_findings(*state);
  const auto [all, completeness] = metadata::live_objects(*state);
  ExpectedSizes unlisted;
  if (request.quick) unlisted = TRY(unlisted_segments(store.objects, all));
  VerifyPage page;
  page.completeness = completeness;
  for (const metadata::SegmentPtr& segment : all) {
    const metadata::SegmentId id = segment->id;
    if (id.value() <= request.after || !is_in_index(*segment, request.index)) continue;
    if (page.faults.size() >= kPageSegmentsMax ||
        (!request.quick && page.size_bytes >= kPageBytes && page.segments >= kTransferThreads)) {
      ++page.remaining_segments;
      page.remaining_bytes += segment->size_bytes;
      continue;
    }
    ++page.segments;
    page.size_bytes += segment->size_bytes;
    page.last_id = id.value();
    if (!request.quick || unlisted.contains(segment->object_key)) {
      page.faults.push_back({segment});
    } else if (const auto known = findings.find(id); known != findings.end()) {
      // An object that has reappeared is read once. A wrong checksum stands until a full check.
      const bool stands = known->second == Fault::kWrongChecksum;
      page.faults.push_back({segment, stands ? known->second : Fault::kNone});
    }
  }
  return page;
}

Result<Fault> check_segment(const LiveStore& store, const metadata::SegmentEntry& segment) {
  if (store.is_cancelled()) return Error{ErrorCode::kCancelled, "the check was cancelled"};
  const base::StopScope scope(store.is_cancelled);
  Progress unused;
  return check_object(object_of(segment), store.objects, segment.object_key, unused);
}

Result<metadata::SegmentPtr> find_segment(const LiveStore& store, metadata::SegmentId id) {
  TRY(store.catch_up());
  const metadata::StatePtr state = store.metadata.state();
  if (metadata::SegmentPtr found = ObjectFinder(*state).find(id)) return found;
  return Error{ErrorCode::kNotFound, fmt::format("there is no segment {}", id.value()),
               "it may have been repaired, dropped or expired; run `lynxdb verify` again"};
}

Result<metadata::SegmentPtr> find_damaged_segment(const LiveStore& store, metadata::SegmentId id) {
  metadata::SegmentPtr segment = TRY(find_segment(store, id));
  if (TRY(check_segment(store, *segment)) != Fault::kNone) return segment;
  return Error{ErrorCode::kConflict, "segment " + segment->object_key + " is intact",
               "run `lynxdb verify` again"};
}

std::string repair_part_key(const metadata::SegmentEntry& segment, std::uint64_t part) {
  return fmt::format("{}.part{}", segment.object_key, part);
}

// Stores the uploaded parts as `key`, and returns their own keys.
Result<std::vector<std::string>> join_repair_parts(io::ObjectStore& objects,
                                                   const metadata::SegmentEntry& damaged,
                                                   const std::string& key) {
  std::vector<std::string> parts;
  const ReadChunk read = [&](io::ByteRange range) {
    parts.push_back(repair_part_key(damaged, range.offset / kChunkBytes));
    return objects.get(parts.back(), {.offset = 0, .size = range.size});
  };
  Progress unused;
  const Result<> copied = copy_object(object_of(damaged), read, objects, key, unused);
  if (copied) return parts;
  const ErrorCode code = copied.error().code;
  if (code != ErrorCode::kNotFound && code != ErrorCode::kCorruption) return copied.error();
  return Error{ErrorCode::kInvalidArgument, "invalid replacement: " + copied.error().message,
               "upload every part of an intact copy first"};
}

// With a new key and id, no node reuses cached blocks or readers of the damaged object.
Result<> replace_damaged(const LiveStore& store, const metadata::SegmentEntry& damaged) {
  const std::string unique = base::random_id();
  const auto plan = [&]() -> Result<metadata::ObjectReplacement> {
    TRY(store.catch_up());
    return metadata::plan_replacement(*store.metadata.state(), damaged, unique);
  };
  const std::string key = TRY(plan()).key;
  const std::vector<std::string> parts = TRY(join_repair_parts(store.objects, damaged, key));
  const metadata::ObjectReplacement current = TRY(plan());
  if (current.key != key)
    return Error{ErrorCode::kConflict, "the view of " + damaged.object_key + " keeps changing",
                 "pause it with `lynxdb mv pause`, and repair it again"};
  TRY(store.metadata.propose(current.command));
  (void)store.objects.remove(parts);
  return {};
}

}  // namespace

Result<VerifyPage> verify_segments(const LiveStore& store, const VerifyRequest& request) {
  TRY(store.catch_up());
  VerifyPage page = TRY(plan_page(store, request));
  TRY(base::run_in_parallel(page.faults.size(), kTransferThreads, [&](std::size_t i) -> Result<> {
    SegmentFault& candidate = page.faults[i];
    if (candidate.fault == Fault::kNone)
      candidate.fault = TRY(check_segment(store, *candidate.segment));
    return {};
  }));
  // Compaction or retention may have deleted a segment in the meantime.
  TRY(store.catch_up());
  const metadata::StatePtr state = store.metadata.state();
  ObjectFinder listed(*state);
  std::erase_if(page.faults,
                [&](const SegmentFault& checked) { return !listed.contains(checked.segment->id); });
  TRY(update_findings(store.metadata, page.faults));
  std::erase_if(page.faults, [](const SegmentFault& each) { return each.fault == Fault::kNone; });
  MergeInputs inputs(store.objects, store.metadata);
  for (SegmentFault& found : page.faults)
    found.recoverable_events = TRY(inputs.count(*found.segment));
  return page;
}

std::size_t damaged_segment_count(const metadata::State& state) {
  return read_findings(state).size();
}

std::vector<metadata::SegmentId> damaged_segment_ids(const metadata::State& state) {
  return {std::from_range, std::views::keys(read_findings(state))};
}

std::optional<Error> damage_report(const metadata::State& state) {
  const std::size_t count = damaged_segment_count(state);
  if (count == 0) return std::nullopt;
  return Error{ErrorCode::kCorruption,
               fmt::format("{}{} {} missing or damaged, so queries that need {} fail",
                           count >= kFindingsMax ? "at least " : "", count,
                           count == 1 ? "segment is" : "segments are", count == 1 ? "it" : "them"),
               "run `lynxdb verify` for details and repair options"};
}

Result<> put_repair_part(const LiveStore& store, metadata::SegmentId id, std::uint64_t part,
                         std::string_view bytes) {
  const metadata::SegmentPtr segment = TRY(find_segment(store, id));
  if (part > (segment->size_bytes - 1) / kChunkBytes ||
      bytes.size() != std::min(kChunkBytes, segment->size_bytes - part * kChunkBytes))
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("invalid part {} of {} bytes", part, bytes.size()),
                 fmt::format("send the segment's {} bytes in parts of {}, numbered from 0",
                             segment->size_bytes, kChunkBytes)};
  return store.objects.put(repair_part_key(*segment, part), bytes);
}

Result<metadata::SegmentPtr> repair_segment(const LiveStore& store, metadata::SegmentId id) {
  metadata::SegmentPtr damaged = TRY(find_damaged_segment(store, id));
  Result<> replaced;
  for (int attempt = 0; attempt < kRepairAttempts; ++attempt) {
    replaced = replace_damaged(store, *damaged);
    if (replaced || replaced.error().code != ErrorCode::kConflict) break;
  }
  TRY(replaced);
  MergeInputs(store.objects, store.metadata).forget(*damaged);
  return damaged;
}

Result<metadata::SegmentPtr> drop_damaged_segment(const LiveStore& store, metadata::SegmentId id) {
  metadata::SegmentPtr damaged = TRY(find_damaged_segment(store, id));
  if (metadata::object_kind(damaged->index) == metadata::ObjectKind::kViewPart)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("segment {} belongs to a view", id.value()),
                 "repair it from a backup, or rebuild the view"};
  MergeInputs inputs(store.objects, store.metadata);
  const metadata::SegmentPtr rest = TRY(inputs.take_back(damaged));
  if (rest != nullptr)
    for (const metadata::Command& command :
         metadata::plan_loss(*store.metadata.state(), {&rest, 1}))
      TRY(store.metadata.propose(command));
  inputs.forget(*damaged);
  const auto lost = std::make_shared<metadata::SegmentEntry>(*damaged);
  lost->rows = rest == nullptr ? 0 : rest->rows;
  return metadata::SegmentPtr(lost);
}

}  // namespace lynxdb::backup
