#include "consensus/metadata/migration.h"

#include "consensus/metadata/apply_cluster.h"

namespace lynxdb::metadata {

bool may_be_new(const State& state) {
  if (state.feature_level != base::FeatureLevel::kFirst) return false;
  for (const auto& [id, partition] : state.partitions)
    if (partition.flushed_offset > 0) return false;
  return true;
}

Result<State> raised_to_floor(State state, std::int64_t now_ns) {
  if (state.feature_level < base::kFloorFeatureLevel)
    TRY(change(state, RaiseFeatureLevel{base::kFloorFeatureLevel, now_ns}));
  return state;
}

}  // namespace lynxdb::metadata
