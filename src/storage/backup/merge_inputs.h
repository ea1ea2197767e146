// Takes back the inputs of a merge whose output is lost, as after a restore of the bucket.
//
// An earlier manifest describes them. Those expire, so the answer is noted in the object store.
// Nothing is offered if a delete has run since that manifest, because it may have erased their
// rows.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "storage/store/manifest/manifest_archive.h"

namespace lynxdb::backup {

// The segments of `earlier` that can only have been merged into `merged`, a segment of `state`.
std::vector<metadata::SegmentEntry> inputs_of_merge(const metadata::SegmentEntry& merged,
                                                    const metadata::State& state,
                                                    const metadata::State& earlier);

// For one thread and one request. Errors: those of the object store and of the metadata.
class MergeInputs {
 public:
  MergeInputs(io::ObjectStore& objects, metadata::MetadataStore& metadata)
      : objects_(objects), metadata_(metadata), archive_(objects, metadata.state()->cluster_id) {}

  // How many of the events of `lost` are in inputs that exist.
  Result<std::uint64_t> count(const metadata::SegmentEntry& lost);
  // Replaces `lost` with its intact inputs, if any, and an entry for the remaining events, which is
  // returned. Null if none remain.
  Result<metadata::SegmentPtr> take_back(const metadata::SegmentPtr& lost);
  // Removes the note about a segment that has been replaced.
  void forget(const metadata::SegmentEntry& lost);

 private:
  std::string note_key(const metadata::SegmentEntry& lost) const;
  Result<std::vector<metadata::SegmentEntry>> find(const metadata::SegmentEntry& lost);

  io::ObjectStore& objects_;
  metadata::MetadataStore& metadata_;
  storage::ManifestArchive archive_;
};

}  // namespace lynxdb::backup
