#include "consensus/metadata/state.h"

#include <algorithm>

#include "consensus/metadata/cluster_codec.h"
#include "consensus/metadata/copies.h"
#include "consensus/metadata/segment_codec.h"
#include "consensus/metadata/segment_rules.h"
#include "consensus/metadata/summaries.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kMagic = "LXM";
// 1: of a single node. 3: with nodes and copies. 2 was never released.
constexpr std::uint8_t kSingleFormat = 1;
constexpr std::uint8_t kClusterFormat = 3;
constexpr std::uint8_t kPowerLossFormat = 4;  // With last_complete.
// With feature_level, from the second level on; everything else as in 4. Whatever follows it also
// has the level there, so that a node which is too old can name it.
constexpr std::uint8_t kLeveledFormat = 5;
constexpr std::uint8_t kKeysFormat = 6;      // As 5, with API keys at its end.
constexpr std::uint8_t kSearchesFormat = 7;  // As 6, with saved searches at its end.
constexpr std::uint8_t kRecordsFormat = 8;   // As 7, with records at its end.
// As 8, with offset summaries at its end.
constexpr std::uint8_t kSummariesFormat = 9;
constexpr std::size_t kFrameBytes = kMagic.size() + sizeof(std::uint8_t) + sizeof(std::uint32_t);

Error corrupt(std::string_view what) {
  return Error{ErrorCode::kCorruption, "metadata state: " + std::string(what)};
}

// The oldest format that has room for it, so that an older server can go on with it.
std::uint8_t format_of(const State& state) {
  if (!state.segments.summaries().empty()) return kSummariesFormat;
  if (state.records.revision() != 0) return kRecordsFormat;
  if (!state.searches.empty()) return kSearchesFormat;
  if (!state.keys.empty()) return kKeysFormat;
  if (state.feature_level != base::FeatureLevel::kFirst) return kLeveledFormat;
  const bool is_single = state.nodes.empty() && state.replication_factor == 1 &&
                         state.removed_members.empty() && !state.rebalance_wanted;
  if (is_single) return kSingleFormat;
  const bool lost_power = std::ranges::any_of(state.partitions, [](const auto& entry) {
    return entry.second.copies.last_complete.has_value();
  });
  return lost_power ? kPowerLossFormat : kClusterFormat;
}

// All that comes before the partitions.
void state_head_layout(auto& io, auto& state, std::uint8_t format) {
  if (format >= kLeveledFormat) io(state.feature_level);
  if (state.feature_level >= base::FeatureLevel::kShipperEvents) io(state.upgraded_ns);
  io(state.version, state.cluster_id);
  if (format != kSingleFormat)
    io(state.replication_factor, state.min_isr, state.next_node_id, state.nodes,
       state.removed_members, state.rebalance_wanted);
  io(state.next_segment_id);
}

void partition_layout(auto& io, auto& partition, const State& state, std::uint8_t format) {
  progress_layout(io, partition);
  if (format != kSingleFormat) copies_layout(io, partition.copies, format >= kPowerLossFormat);
  if (compares_logs(state)) io(partition.copies.restarted, partition.copies.forks);
}

void encode_body(const State& state, std::string& out) {
  const std::uint8_t format = format_of(state);
  base::FieldWriter write{out};
  state_head_layout(write, state, format);
  write(state.partitions.size());
  for (const auto& [id, partition] : state.partitions) {
    write(id);
    partition_layout(write, partition, state, format);
  }
  write(state.segments.size());
  for (const auto& [id, segment] : state.segments) put_segment(*segment, out);
  if (format < kKeysFormat) return;
  write(state.keys.size());
  for (const auto& [hash, key] : state.keys) put_api_key(*key, out);
  if (format < kSearchesFormat) return;
  write(state.searches.size());
  for (const auto& [id, search] : state.searches) put_saved_search(*search, out);
  if (format >= kRecordsFormat) state.records.encode(out);
  if (format >= kSummariesFormat) write(state.segments.summaries());
}

Result<> read_searches(base::ByteReader& in, SavedSearches& searches) {
  for (std::size_t left = read_count(in); left > 0; --left) {
    auto search = std::make_shared<const SavedSearch>(read_saved_search(in));
    if (in.failed()) break;
    if (searches.contains(search->id)) return corrupt("a saved search is there twice");
    searches[search->id] = search;
  }
  return {};
}

Result<State> decode_body(std::uint8_t format, base::ByteReader& in) {
  State state;
  base::FieldReader read{in};
  state_head_layout(read, state, format);
  for (auto& [id, node] : state.nodes) node.id = id;
  const std::size_t partitions = read_count(in);
  for (std::size_t i = 0; i < partitions && !in.failed(); ++i)
    partition_layout(read, state.partitions[PartitionId(read_u32(in))], state, format);
  if (state.partitions.size() != partitions) return corrupt("a partition is there twice");
  const std::size_t segments = read_count(in);
  for (std::size_t i = 0; i < segments && !in.failed(); ++i) {
    state.segments.put(std::make_shared<const SegmentEntry>(read_segment(in)));
  }
  const std::size_t keys = format >= kKeysFormat ? read_count(in) : 0;
  for (std::size_t i = 0; i < keys && !in.failed(); ++i) {
    auto key = std::make_shared<const ApiKey>(read_api_key(in));
    state.keys[key->hash] = key;
  }
  if (format >= kSearchesFormat) TRY(read_searches(in, state.searches));
  if (format >= kRecordsFormat) state.records = Records::decode(in);
  if (format >= kSummariesFormat) state.segments.set_summaries(read_summaries(in));
  if (in.failed()) return corrupt("ends early");
  if (state.segments.size() != segments) return corrupt("a segment is there twice");
  if (state.keys.size() != keys) return corrupt("a key is there twice");
  if (in.remaining() != 0) return corrupt("bytes after its end");
  return state;
}

}  // namespace

void encode(const State& state, std::string& out) {
  const std::size_t begin = out.size();
  out.append(kMagic);
  base::put_fixed(format_of(state), out);
  encode_body(state, out);
  base::put_fixed(base::crc32c(std::string_view(out).substr(begin)), out);
}

Result<State> decode_state(std::string_view bytes) {
  if (bytes.size() < kFrameBytes || !bytes.starts_with(kMagic)) return corrupt("is none");
  if (!base::take_crc32c(bytes)) return corrupt("bad checksum");
  const auto format = static_cast<std::uint8_t>(bytes[kMagic.size()]);
  if (format != kSingleFormat && format < kClusterFormat)
    return corrupt("unknown version " + std::to_string(format));
  base::ByteReader in(bytes.substr(kMagic.size() + sizeof(std::uint8_t)));
  if (format >= kLeveledFormat) {
    base::ByteReader ahead = in;
    TRY(check_known(static_cast<base::FeatureLevel>(read_u32(ahead))));
    if (format > kSummariesFormat) return base::too_new("the metadata");
  }
  State state = TRY(decode_body(format, in));
  if (format != format_of(state)) return corrupt("is in a format that it does not need");
  if (const std::string fault = find_fault(state); !fault.empty()) return corrupt(fault);
  return state;
}

std::uint64_t state_hash(const State& state) {
  std::string bytes;
  if (state.feature_level >= base::FeatureLevel::kShipperEvents) {
    // Status hashes every version, so this must not visit all segments.
    State rest = state;
    rest.segments = {};
    encode_body(rest, bytes);
    base::FieldWriter{bytes}(state.segments.summaries());
    base::put_fixed(state.segments.digest(), bytes);
  } else {
    encode_body(state, bytes);
  }
  return (std::uint64_t{base::fnv32a(bytes)} << 32U) | base::crc32c(bytes);
}

std::uint64_t log_bytes_per_snapshot(const State& state) {
  constexpr std::uint64_t kCheapBytes = std::uint64_t{1} << 20U;
  // A lower factor means a longer log to replay at startup.
  constexpr std::uint64_t kAmplificationMax = 8;
  const std::uint64_t bytes = state.segments.estimated_bytes();
  return bytes < kCheapBytes ? 0 : bytes / kAmplificationMax;
}

std::string find_fault(const State& state) {
  // Partitions are numbered from 0. These tables are consulted for every part.
  std::vector<Offset> flushed;
  for (const auto& [id, partition] : state.partitions) {
    if (id.value() != flushed.size()) return "partition ids are not consecutive";
    flushed.push_back(partition.flushed_offset);
  }
  std::vector<std::uint64_t> rows(flushed.size());
  const bool has_summaries = !state.segments.summaries().empty();
  for (const auto& [id, segment] : state.segments) {
    const auto name = [number = id.value()] { return "segment " + std::to_string(number); };
    if (id != segment->id || id >= state.next_segment_id) return name() + " has a wrong id";
    if (const std::string fault = find_fault(*segment, has_summaries); !fault.empty())
      return name() + " " + fault;
    for (const SegmentPart& part : segment->parts) {
      const std::size_t partition = part.partition.value();
      if (partition >= flushed.size() || part.offsets.end > flushed[partition])
        return name() + " holds events that were never flushed";
      rows[partition] += part.rows;
    }
  }
  for (const auto& [id, node] : state.nodes) {
    if (id != node.id || id >= state.next_node_id || node.epoch == 0 || node.name.empty())
      return "node " + std::to_string(id.value()) + " has a wrong id, epoch or name";
  }
  for (const auto& [id, partition] : state.partitions) {
    if (const std::string fault = find_fault(state, partition); !fault.empty())
      return "partition " + std::to_string(id.value()) + " " + fault;
    if (rows[id.value()] + partition.retired_rows != partition.flushed_offset) {
      return "partition " + std::to_string(id.value()) + " is flushed to " +
             std::to_string(partition.flushed_offset) + " but its segments have " +
             std::to_string(rows[id.value()]) + " events and " +
             std::to_string(partition.retired_rows) + " are retired";
    }
  }
  return "";
}

}  // namespace lynxdb::metadata
