#include "storage/store/manifest/manifest_recovery.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "consensus/metadata/state_delta.h"
#include "storage/segment/segment_reader.h"
#include "storage/store/manifest/manifest_links.h"
#include "storage/store/object_source.h"

namespace lynxdb::storage {
namespace {

// Tries the best chain, and drops each object that turns out to be damaged.
class ChainRecovery {
 public:
  ChainRecovery(io::ObjectStore& objects, const std::string& cluster_id, ClusterLinks links)
      : objects_(objects), links_(std::move(links)) {
    result_.info.cluster_id = cluster_id;
  }

  Result<RecoveredManifest> run() && {
    TRY(add_latest());
    const metadata::Version newest = links_.numbered.empty() ? 0 : links_.numbered.back().version;
    while (!result_.state) {
      const auto chain = newest_chain(result_.info.cluster_id, links_.numbered);
      if (!chain) break;
      result_.state = TRY(read_chain(*chain));
      if (result_.state) result_.info = *chain;
    }
    result_.info.has_gap = !result_.state || result_.info.version < newest;
    return std::move(result_);
  }

 private:
  using MaybeState = std::optional<metadata::State>;

  Result<> add_latest() {
    if (!links_.latest) return {};
    const MaybeState state = TRY(read_link(*links_.latest, nullptr));
    if (!state) return {};
    const auto place =
        std::ranges::upper_bound(links_.numbered, state->version, {}, &ChainLink::version);
    links_.numbered.insert(place, ChainLink{*links_.latest, state->version});
    return {};
  }

  Result<MaybeState> read_chain(const ManifestInfo& chain) {
    io::ObjectInfo snapshot;
    snapshot.key = chain.key;
    snapshot.size_bytes = chain.size_bytes;
    MaybeState state = TRY(read_link(snapshot, nullptr));
    for (const io::ObjectInfo& delta : chain.deltas)
      if (state) state = TRY(read_link(delta, &*state));
    if (!state || chain.deltas.empty()) return state;
    const std::string fault = metadata::find_fault(*state);
    if (fault.empty()) return state;
    pass_over(chain.deltas.back().key, fault);
    return MaybeState();
  }

  // `base` is null for a snapshot. Nothing if the object is damaged or gone.
  Result<MaybeState> read_link(const io::ObjectInfo& object, const metadata::State* base) {
    Result<metadata::State> state = [&]() -> Result<metadata::State> {
      const std::string bytes = object.size_bytes == 0
                                    ? std::string()
                                    : TRY(objects_.get(object.key, {.size = object.size_bytes}));
      return base == nullptr ? metadata::decode_state(bytes) : metadata::apply_delta(*base, bytes);
    }();
    if (state) return MaybeState(*std::move(state));
    const ErrorCode code = state.error().code;
    if (code != ErrorCode::kCorruption && code != ErrorCode::kNotFound)
      return std::move(state).error().in(object.key);
    pass_over(object.key, state.error().message);
    return MaybeState();
  }

  void pass_over(const std::string& key, const std::string& fault) {
    result_.damaged.push_back(key + ": " + fault);
    std::erase_if(links_.numbered, [&](const ChainLink& link) { return link.object.key == key; });
  }

  io::ObjectStore& objects_;
  ClusterLinks links_;
  RecoveredManifest result_;
};

}  // namespace

Result<std::vector<RecoveredManifest>> recover_manifests(io::ObjectStore& objects,
                                                         std::string_view cluster_id) {
  std::vector<RecoveredManifest> manifests;
  for (auto& [id, links] : TRY(list_links(objects)))
    if (cluster_id.empty() || id == cluster_id)
      manifests.push_back(TRY(ChainRecovery(objects, id, std::move(links)).run()));
  return manifests;
}

Result<std::uint64_t> events_flushed_after(io::ObjectStore& objects, const metadata::State& state,
                                           std::vector<io::ObjectInfo> unlisted) {
  constexpr std::size_t kFootersMax = 4096;
  std::erase_if(unlisted, [](const io::ObjectInfo& each) { return !each.key.ends_with(".lsg"); });
  std::ranges::sort(unlisted, std::greater(), &io::ObjectInfo::modified_ns);
  unlisted.resize(std::min(unlisted.size(), kFootersMax));
  std::map<metadata::PartitionId, metadata::Offset> ends;
  for (const io::ObjectInfo& object : unlisted) {
    metadata::SegmentEntry entry;
    entry.object_key = object.key;
    entry.size_bytes = object.size_bytes;
    const auto reader = segment::SegmentReader::open(object_source(objects, entry));
    if (!reader && reader.error().code == ErrorCode::kCorruption) continue;
    for (const segment::OffsetRange& source : TRY(reader)->footer().sources) {
      metadata::Offset& end = ends[metadata::PartitionId(source.partition)];
      end = std::max(end, source.end);
    }
  }
  std::uint64_t events = 0;
  for (const auto& [id, end] : ends)
    if (const auto partition = state.partitions.find(id); partition != state.partitions.end())
      events += end - std::min(end, partition->second.flushed_offset);
  return events;
}

}  // namespace lynxdb::storage
