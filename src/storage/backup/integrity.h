// Finds missing and damaged segments of a live store, and replaces or drops them. Findings are
// kept in the metadata, so every node reports them until they are resolved. Here, "segment" stands
// for any of metadata::live_objects().
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "storage/backup/transfer.h"

namespace lynxdb::backup {

// Further findings are reported by verify_segments(), but not remembered.
inline constexpr std::size_t kFindingsMax = 1000;

struct LiveStore {
  io::ObjectStore& objects;
  metadata::MetadataStore& metadata;
  // Waits until this node's metadata is current.
  std::function<Result<>()> catch_up = [] { return Result<>(); };
  std::function<bool()> is_cancelled = [] { return false; };
};

struct VerifyRequest {
  std::uint64_t after = 0;  // A segment id.
  std::string index{};      // Empty for all.
  bool quick = false;       // Compares a listing with the metadata instead of reading everything.
};

struct SegmentFault {
  metadata::SegmentPtr segment;
  Fault fault = Fault::kNone;
  std::uint64_t recoverable_events = 0;  // From the inputs of its merge (merge_inputs.h).
};

struct VerifyPage {
  std::vector<SegmentFault> faults;
  std::uint64_t segments = 0;
  std::uint64_t size_bytes = 0;
  std::uint64_t remaining_segments = 0;
  std::uint64_t remaining_bytes = 0;
  std::uint64_t last_id = 0;
  Result<> completeness{};  // An error if some objects could not be listed, and are not checked.
};

// Checks the next page of segments, a few seconds of work, and updates the findings.
Result<VerifyPage> verify_segments(const LiveStore& store, const VerifyRequest& request);

std::size_t damaged_segment_count(const metadata::State& state);
std::vector<metadata::SegmentId> damaged_segment_ids(const metadata::State& state);
// What health and status report while there are findings.
std::optional<Error> damage_report(const metadata::State& state);

// A replacement arrives in parts of kChunkBytes, through any nodes. Abandoned parts are collected
// as orphans. Errors of all three: kNotFound for an unknown segment.
Result<> put_repair_part(const LiveStore& store, metadata::SegmentId id, std::uint64_t part,
                         std::string_view bytes);
// Both return the old segment, and refuse an intact one with kConflict. A view part cannot be
// dropped: kInvalidArgument. Dropping takes back the inputs of a merge that still exist, and the
// result has only the rows that are lost.
Result<metadata::SegmentPtr> repair_segment(const LiveStore& store, metadata::SegmentId id);
Result<metadata::SegmentPtr> drop_damaged_segment(const LiveStore& store, metadata::SegmentId id);

}  // namespace lynxdb::backup
