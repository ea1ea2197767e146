// One picture of everything stored, on any node: the segments of one version of the metadata, and
// at each partition's leader the committed rows behind them, kept there (REPLICATION Q1, Q2).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/route/hold_keeper.h"
#include "cluster/rpc/data_calls.h"
#include "cluster/rpc/data_handlers.h"
#include "data/event/read_stats.h"
#include "platform/base/thread_pool.h"

namespace lynxdb::cluster {

// What one leader keeps of a picture.
struct LeaderTail {
  metadata::NodeId node;
  bool is_own = false;  // Its batches are here.
  TailHold hold;
};

struct ClusterPicture {
  metadata::StatePtr state;
  std::vector<LeaderTail> tails;
  std::vector<event::MissingEvents> missing;  // By partition.
};

// Thread-safe. All must outlive it.
class ClusterReader {
 public:
  // Between two times that leaders are told what is still needed.
  static constexpr std::chrono::seconds kRenewPause{20};

  // `own_name`: this node, as `local` answers for it.
  ClusterReader(ClusterMetadata& metadata, DataCalls& calls, DataHandlers& local,
                std::string own_name, std::chrono::milliseconds renew_pause = kRenewPause);

  // Says why no failover can be expected, if so. Reads then give up after a second instead of
  // waiting for their deadline. To be set before the first read.
  using Outage = std::function<std::optional<std::string>()>;
  void set_outage(Outage outage) { outage_ = std::move(outage); }

  // Holds all that was acknowledged anywhere before the call. Errors: kUnavailable, partitions that
  // cannot be read before the deadline; with `partial` they are missing instead. Leaders keep the
  // tails until they are released, as long as this node lives; `wanted_from` says for each
  // partition which rows they need not.
  Result<ClusterPicture> read(Deadline deadline, bool partial = false,
                              std::span<const metadata::Offset> wanted_from = {});
  // The same rows again, of whoever leads now, for a picture whose leader was lost. Errors:
  // kUnavailable.
  Result<std::vector<LeaderTail>> hold_again(metadata::Version version,
                                             const std::vector<HeldPart>& parts, Deadline deadline);
  // Nobody needs it any more. Does not wait.
  void release(const LeaderTail& tail);

  std::unique_ptr<ShareStream> run_share(metadata::NodeId at, std::uint64_t hold,
                                         std::string request, Deadline deadline) {
    return calls_.run_share(at, hold, std::move(request), deadline);
  }
  const std::string& own_name() const { return own_name_; }

 private:
  struct Round;

  void ask_all(Round& round, Deadline deadline);
  void release(Round& round);
  std::vector<LeaderTail> give(Round& round);
  void renew(metadata::NodeId node, const HoldKeeper::Holds& holds);

  ClusterMetadata& metadata_;
  DataCalls& calls_;
  DataHandlers& local_;
  const std::string own_name_;
  Outage outage_ = [] { return std::nullopt; };
  base::ThreadPool pool_;
  HoldKeeper keeper_;
};

}  // namespace lynxdb::cluster
