// Keeps the retry ids of flushed events in the object store, so that they outlast the limits of
// memory, lost disks, a rebuild and a restore. Each flush commits a run of its ids, and every node
// keeps copies of all runs in `ids/` (docs/formats/retry-ids.md). From feature level 11.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/id_runs.h"
#include "consensus/metadata/metadata_store.h"
#include "storage/store/id_run_file.h"
#include "storage/store/segment_builder.h"
#include "storage/store/tail.h"

namespace lynxdb::storage {

// Runs to be rewritten. Small ones become one. Two large ones are divided by the next bit of their
// keys, so that a lookup needs only a few runs for each doubling of all ids.
struct IdMerge {
  std::vector<metadata::IdRun> runs{};  // Empty: nothing is due.
  std::string prefix{};                 // The bits, as digits, with which all their keys begin.
  bool divides = false;
};
IdMerge plan_id_merge(const std::vector<metadata::IdRun>& runs);

// For one thread at a time. The arguments must outlive it.
class IdArchive {
 public:
  IdArchive(const SegmentContext& context, metadata::MetadataStore& metadata, Tail& tail)
      : context_(context), metadata_(metadata), tail_(tail) {}

  // Uploads the ids of a flush, and returns the command that lists them too. Errors: those of the
  // object store.
  Result<metadata::CommitFlush> with_ids(metadata::CommitFlush flush);
  // Gives the tail the runs that are on this disk. A node without a log, as after a restore, knows
  // no ids, so it downloads the others too, and refuses appends with ids until it has them.
  void start(bool has_log);
  // Loads new runs. On the node that keeps house, also merges small ones and drops expired ones.
  void maintain();

 private:
  // A failure is logged, and memory then keeps its ids.
  void load(bool downloads, bool is_starting_empty = false);
  Result<> try_load(const metadata::State& state, bool downloads, IdRunFiles& loaded);
  // Nothing if the object is lost.
  Result<std::optional<std::string>> download(const metadata::IdRun& run);
  Result<metadata::RecordChange> upload(std::vector<KnownId> ids, const std::string& prefix);
  Result<> tidy();
  Result<> merge(const IdMerge& plan, std::vector<metadata::RecordChange>& changes);
  void report(const Result<>& done);

  const SegmentContext& context_;
  metadata::MetadataStore& metadata_;
  Tail& tail_;
  IdRunFilesPtr runs_ = std::make_shared<const IdRunFiles>();
  std::vector<metadata::IdRun> lost_;
  base::Clock::Monotonic retry_at_{};
  base::Clock::Monotonic tidy_at_{};  // Or when the runs change.
  std::uint64_t tidied_revision_ = 0;
  std::string failure_;  // The last that was logged.
};

}  // namespace lynxdb::storage
