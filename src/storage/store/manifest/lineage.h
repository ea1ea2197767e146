// Tells whether a cluster's metadata descends from the history in its object store. Versions cannot
// show that: those of a rolled-back or cloned cluster catch up.
//
// Each manifest is preceded by a link with a random token, which is committed to the metadata first
// and stored in the bucket second. A link that current metadata has not reached is therefore
// another copy's. See docs/formats/bucket.md. Functions that take the store return its errors.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::storage {

struct LineageLink {
  std::uint64_t epoch = 0;        // Rises when an operator chooses a history.
  std::uint64_t sequence = 0;     // From 1 within the epoch; a claim has 0.
  metadata::Version version = 0;  // The metadata was committed at least this far.
  std::string token{};            // Before the first link, the cluster's id.

  std::pair<std::uint64_t, std::uint64_t> position() const { return {epoch, sequence}; }
  friend bool operator==(const LineageLink&, const LineageLink&) = default;
};

// The values are stored.
enum class Standing : std::uint8_t {
  kOwner = 0,
  kUnchecked = 1,  // A node began to serve while it could not read the bucket.
  kContested = 2,  // The bucket has this history, but another copy disputes it.
  kDiverged = 3,   // The bucket has another copy's history.
};

// What the metadata holds.
struct LineageRecord {
  LineageLink link;
  Standing standing = Standing::kOwner;
  std::uint64_t rewinds = 0;   // How often the bucket lacked `link`, as it does after a restore.
  std::uint64_t revision = 0;  // 0: there is no record yet.
};

// Errors: kCorruption.
Result<LineageRecord> lineage_of(const metadata::State& state);
// Applies only while the stored record still has `record.revision`.
metadata::RecordChange put_lineage(const LineageRecord& record);
// Why nothing may be published or deleted, if so.
std::optional<Error> history_conflict(const metadata::State& state);

enum class LineageMark : std::uint8_t {
  kLink,
  kDispute,  // A running copy is at this link.
  kRefusal,  // A copy at this link refused to start.
};

std::string lineage_key(std::string_view cluster_id, const LineageLink& link, LineageMark mark);

// What the bucket holds for one cluster, each list by position.
struct BucketLineage {
  std::vector<LineageLink> links;
  std::vector<LineageLink> disputes;
  std::vector<LineageLink> refusals;

  // The claim that chose `own`, or else `own`.
  LineageLink resolve(const LineageLink& own) const;
  // Whether the bucket went on without `own`. Metadata that merely lags looks the same.
  bool excludes(const LineageLink& own) const;
  bool is_disputed(const LineageLink& own) const;
};

Result<BucketLineage> read_lineage(io::ObjectStore& objects, std::string_view cluster_id);

// Makes the copy at `token` the owner, whether it runs or not, and returns its cluster's id.
// Errors: kNotFound, the bucket knows no such copy.
Result<std::string> claim_history(io::ObjectStore& objects, std::string_view token,
                                  bool dry_run = false);
// For a recovery: `state` with a link that supersedes all in the bucket. Removes the disputes.
Result<metadata::State> with_new_lineage(io::ObjectStore& objects, metadata::State state);

}  // namespace lynxdb::storage
