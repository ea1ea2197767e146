// The cluster's list of salvage files (storage/store/salvage_files.h), kept as metadata records.
// The node that holds a file lists it, an operator's decision is written into the record through
// any node, and the holder carries it out.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/result.h"
#include "server/cluster/cluster_admin.h"
#include "storage/store/salvage_files.h"

namespace lynxdb::node {

struct SalvageRecord {
  enum class Decision : std::uint8_t { kNone = 0, kRestore = 1, kDiscard = 2 };

  std::string node;
  storage::SalvageFile file;
  Decision decision = Decision::kNone;
  metadata::Offset restored_to = 0;  // The batches below are in the partition again.
  std::uint64_t revision = 0;        // 0 before it is stored.
  // The first offsets of the batches that their clients have sent again, and that are flushed.
  std::set<metadata::Offset> resent{};
};

// Errors: kCorruption.
Result<std::vector<SalvageRecord>> salvage_records(const metadata::State& state);
// Both fail to apply if the record has changed since it was read.
metadata::RecordChange put_salvage(const SalvageRecord& record);
metadata::RecordChange delete_salvage(const SalvageRecord& record);

// Answers `lynxdb cluster salvage`: lists the files and, unless it is a dry run, records the
// decision for all of them. Errors: those of salvage_records and change_records.
Result<server::ClusterPlan> decide_salvage(metadata::MetadataStore& metadata,
                                           const metadata::State& state,
                                           SalvageRecord::Decision decision, bool dry_run);

}  // namespace lynxdb::node
