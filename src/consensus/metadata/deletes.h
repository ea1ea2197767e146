// Deletes of events by filter, kept as records (docs/formats/deletes.md). Feature level 8.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/bytes.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kDeletesKind = "_deletes";
inline constexpr std::string_view kDeleteReceiptsKind = "_delete_receipts";
inline constexpr std::string_view kDeleteNotesKind = "_delete_notes";
inline constexpr std::chrono::hours kDeleteUndoTime{1};
inline constexpr std::size_t kPendingDeletesMax = 100;
inline constexpr std::size_t kDeleteReceiptsMax = 1000;  // The oldest are forgotten.
inline constexpr std::size_t kDeleteFilterBytesMax = std::size_t{32} << 10U;

// Selects the events of a delete. All of them were in segments when it was recorded.
struct DeleteFilter {
  std::string index{};
  std::string text{};                                             // Printed SPL2 filter commands.
  base::FeatureLevel level = base::FeatureLevel::kShipperEvents;  // Whose rules the text follows.
  std::int64_t now_ns = 0;  // When it was requested. Relative times refer to this.
  std::int64_t from_ns = std::numeric_limits<std::int64_t>::min();
  std::int64_t to_ns = std::numeric_limits<std::int64_t>::max();  // Exclusive.
  std::vector<Offset> ends{};  // By partition. Events from these offsets on are not affected.

  // False if the entry alone shows that the segment has none of the events.
  bool may_cover(const SegmentEntry& segment) const;

  friend bool operator==(const DeleteFilter&, const DeleteFilter&) = default;
};

void put_delete_filter(const DeleteFilter& filter, std::string& out);
DeleteFilter read_delete_filter(base::ByteReader& in);

enum class DeletePhase : std::uint8_t {
  kHidden = 1,     // Can be undone.
  kRewriting = 2,  // Segments are being rewritten.
  kPurging = 3,    // No segment has the events; logs and unlisted objects may.
  kScrubbing = 4,  // The record has no filter any more; the metadata's history may.
  kDone = 5,
};

struct Delete {
  std::string id{};
  DeleteFilter filter{};
  DeletePhase phase = DeletePhase::kHidden;
  bool is_undone = false;
  std::string requested_by{};
  std::string cluster_id{};  // Where it was requested. A rebuild or restore changes the cluster's.
  std::int64_t erase_at_ns = 0;
  std::int64_t finished_ns = 0;
  std::uint64_t matched_events = 0;  // Visible when it was requested.
  std::uint64_t erased_events = 0;
  std::uint64_t rewritten_segments = 0;
  std::uint64_t rewritten_bytes = 0;
  SegmentId next_segment{};    // Segments with lower ids have none of its events.
  std::uint64_t revision = 0;  // Of its record; 0 before it is stored.
  bool is_immediate = false;   // It is due whatever the clocks say. From feature level 10 on.
  bool is_uncounted = false;   // `matched_events` is not known. From feature level 10 on.

  bool hides_events() const { return phase <= DeletePhase::kRewriting; }
  bool needs_nodes() const { return !hides_events() && phase != DeletePhase::kDone; }
  // Enters kScrubbing.
  void forget_filter();

  friend bool operator==(const Delete&, const Delete&) = default;
};

std::string encode_delete(const Delete& entry);
// Takes any bytes; nothing if they are malformed.
std::optional<Delete> decode_delete(const Record& record);

// Both oldest first. These and hiding_filters() skip unreadable records, so whoever acts on the
// absence of a delete must check for those first (safety_records.h).
std::vector<Delete> pending_deletes(const State& state);
std::vector<Delete> delete_receipts(const State& state);
std::optional<Delete> find_delete(const State& state, std::string_view id);

// What reads of `state` must leave out. One lookup if no delete is pending.
std::vector<DeleteFilter> hiding_filters(const State& state);
// The segments that still have to be checked or rewritten, by id.
std::vector<SegmentPtr> unchecked_segments(const State& state, const Delete& entry);

// Stores a pending delete, unless its record has changed since it was read.
RecordChange put_delete(const Delete& entry);
// The same for a change that this process made to `before`. Checks that it is a legal next step.
RecordChange update_delete(const Delete& before, const Delete& after);
// Replaces a pending delete with its receipt, on the same condition.
std::vector<RecordChange> finish_delete(const State& state, Delete entry, std::int64_t now_ns);

// What a node reports about its cleanup, or the metadata leader about one delete.
struct DeleteNote {
  std::uint64_t cleaned_revision = 0;  // The node is done with delete records up to this one.
  std::string problem{};

  friend bool operator==(const DeleteNote&, const DeleteNote&) = default;
};

// A single server has the empty node name.
std::string node_note_name(std::string_view node);
// `name`: node_note_name(), or the id of a delete. Empty if there is none.
DeleteNote delete_note(const State& state, std::string_view name);
RecordChange put_delete_note(std::string name, const DeleteNote& note);

struct UncleanNode {
  std::string name;
  bool is_down = false;
  std::string problem;
};
// The nodes that have not finished their cleanup for the delete's current phase.
std::vector<UncleanNode> unclean_nodes(const State& state, const Delete& entry);

}  // namespace lynxdb::metadata
