#include "consensus/metadata/state_delta.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <utility>
#include <vector>

#include "consensus/metadata/cluster_codec.h"
#include "consensus/metadata/segment_codec.h"
#include "consensus/metadata/summaries.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kDeltaMagic = "LXD";
constexpr std::uint8_t kDeltaFormat = 1;

Error bad_delta(std::string_view what) {
  return Error{ErrorCode::kCorruption, "manifest delta: " + std::string(what)};
}

bool have_same_definitions(const State& a, const State& b) {
  const auto same_key = [](const auto& x, const auto& y) {
    return x.first == y.first && x.second->revoked_ns == y.second->revoked_ns;
  };
  // States from different sources, such as a log and a manifest, share no pointers.
  const auto same_search = [](const auto& x, const auto& y) {
    return x.second == y.second || *x.second == *y.second;
  };
  return std::equal(a.searches.begin(), a.searches.end(), b.searches.begin(), b.searches.end(),
                    same_search) &&
         a.records.durable_revision() == b.records.durable_revision() &&
         std::equal(a.keys.begin(), a.keys.end(), b.keys.begin(), b.keys.end(), same_key);
}

void copy_definitions(const State& from, State& to) {
  to.keys = from.keys;
  to.searches = from.searches;
  to.records = from.records;
}

// A state without partitions and segments, which reuses the snapshot format.
std::string delta_header(const State& state, bool with_definitions) {
  State header;
  header.version = state.version;
  header.cluster_id = state.cluster_id;
  header.feature_level = state.feature_level;
  header.upgraded_ns = state.upgraded_ns;
  header.next_segment_id = state.next_segment_id;
  if (with_definitions) copy_definitions(state, header);
  std::string bytes;
  encode(header, bytes);
  return bytes;
}

void put_partition_changes(const Partitions& before, const Partitions& after, std::string& out) {
  auto changed = after | std::views::filter([&](const auto& entry) {
                   return before.at(entry.first) != entry.second;
                 });
  base::FieldWriter write{out};
  write(std::ranges::distance(changed));
  for (const auto& [id, partition] : changed) {
    write(id);
    progress_layout(write, partition);
  }
}

void read_partition_changes(base::ByteReader& in, Partitions& partitions) {
  base::FieldReader read{in};
  for (std::size_t left = read_count(in); left > 0; --left) {
    PartitionState* const partition = partitions.edit(PartitionId(read_u32(in)));
    if (partition == nullptr) return in.fail();
    progress_layout(read, *partition);
  }
}

void put_segment_changes(const Segments& before, const Segments& after, std::string& out) {
  std::vector<SegmentId> removed;
  std::vector<SegmentPtr> stored;
  after.changes_since(before, [&](const SegmentPtr* old, const SegmentPtr* now) {
    if (now == nullptr) {
      removed.push_back((*old)->id);
    } else if (old == nullptr || **old != **now) {
      stored.push_back(*now);
    }
  });
  base::FieldWriter{out}(removed, stored.size());
  for (const SegmentPtr& segment : stored) put_segment(*segment, out);
  const bool is_same = std::ranges::equal(before.summaries(), after.summaries());
  base::FieldWriter{out}(is_same ? std::span<const OffsetSummary>() : after.summaries());
}

void read_segment_changes(base::ByteReader& in, Segments& segments) {
  for (std::size_t left = read_count(in); left > 0; --left) segments.erase(SegmentId(in.varint()));
  for (std::size_t left = read_count(in); left > 0 && !in.failed(); --left)
    segments.put(std::make_shared<const SegmentEntry>(read_segment(in)));
  if (auto summaries = read_summaries(in); !summaries.empty())
    segments.set_summaries(std::move(summaries));
}

}  // namespace

bool rebuilds_alike(const State& before, const State& after) {
  return before.feature_level == after.feature_level &&
         before.next_segment_id == after.next_segment_id &&
         before.segments.digest() == after.segments.digest() &&
         have_same_definitions(before, after);
}

std::string encode_delta(const State& before, const State& after) {
  std::string out(kDeltaMagic);
  base::put_fixed(kDeltaFormat, out);
  base::put_varint(before.version, out);
  const bool with_definitions = !have_same_definitions(before, after);
  base::put_fixed(static_cast<std::uint8_t>(with_definitions), out);
  base::put_string(delta_header(after, with_definitions), out);
  put_partition_changes(before.partitions, after.partitions, out);
  put_segment_changes(before.segments, after.segments, out);
  base::put_fixed(base::crc32c(out), out);
  return out;
}

Result<State> apply_delta(const State& before, std::string_view bytes) {
  constexpr std::size_t kCrcBytes = sizeof(std::uint32_t);
  if (bytes.size() <= kDeltaMagic.size() + kCrcBytes || !bytes.starts_with(kDeltaMagic))
    return bad_delta("invalid header");
  if (!base::take_crc32c(bytes)) return bad_delta("bad checksum");
  base::ByteReader in(bytes.substr(kDeltaMagic.size()));
  if (in.fixed<std::uint8_t>() != kDeltaFormat) return base::too_new("the manifest");
  if (in.varint() != before.version) return bad_delta("based on a different version");
  const bool with_definitions = in.fixed<std::uint8_t>() != 0;
  const State header = TRY(decode_state(in.string()));
  if (header.cluster_id != before.cluster_id) return bad_delta("belongs to a different cluster");
  State after = before;
  after.version = header.version;
  after.feature_level = header.feature_level;
  after.upgraded_ns = header.upgraded_ns;
  after.next_segment_id = header.next_segment_id;
  if (with_definitions) copy_definitions(header, after);
  read_partition_changes(in, after.partitions);
  read_segment_changes(in, after.segments);
  if (in.failed() || in.remaining() != 0) return bad_delta("malformed contents");
  return after;
}

}  // namespace lynxdb::metadata
