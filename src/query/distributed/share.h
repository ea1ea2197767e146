// A part of a scan: what one node reads of it, and how its answer comes.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "platform/base/mutex.h"
#include "query/distributed/picture.h"
#include "query/distributed/share_codec.h"
#include "query/execution/execution.h"
#include "query/execution/scan_request.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::distributed {

// What a scan is about, the same for all of its shares. Outlives them.
struct ScanTask {
  std::shared_ptr<Picture> picture;
  query::ScanRequest request;
  std::vector<std::string> indexes;
  query::Execution& execution;
  query::RemoteGroups::CountSteps count_steps{};
};

struct Share {
  metadata::NodeId node;
  std::vector<metadata::SegmentPtr> segments;
  std::uint64_t hold = 0;
  std::vector<cluster::HeldPart> parts;  // That the hold has.
  std::uint64_t tail_rows = 0;
  unsigned losses = 0;  // Nodes before that had the tail, and did not give it.
};

struct SharePlan {
  std::vector<metadata::SegmentPtr> own;  // Segments that this node reads, when others read some.
  bool spread = false;                    // Whether others read segments.
  std::vector<Share> others;
};

// Tails to those who keep them; segments that may hold rows to all nodes, each to the one whose
// cache has it by rendezvous hashing, when that is worth it.
SharePlan plan_shares(const ScanTask& task);

// The answer of one share. Frames are fetched ahead, a few MB, within the query's memory; one
// frame, when that is full.
class ShareAnswer {
 public:
  ShareAnswer(const ScanTask& task, const Share& share);
  ~ShareAnswer();
  ShareAnswer(const ShareAnswer&) = delete;
  ShareAnswer& operator=(const ShareAnswer&) = delete;

  // The next frame of rows or groups (its bytes), nullopt at the end, which was reported. Errors:
  // the query's own (kCancelled, kTimeout); others are the node's, who may be replaced.
  Result<std::optional<std::string>> next() EXCLUDES(mutex_);
  // For the picture's report.
  void count_rows(std::uint64_t rows) { work_.rows_received += rows; }

 private:
  struct Waiting {
    std::string bytes;
    std::size_t reserved;
  };

  std::unique_ptr<cluster::ShareStream> ask() const;
  cluster::ShareStream* ask_again() EXCLUDES(mutex_);
  void fetch(cluster::ShareStream* stream) EXCLUDES(mutex_);
  bool put(Result<std::optional<std::string>> frame) EXCLUDES(mutex_);
  std::optional<std::size_t> room_for(std::size_t size) REQUIRES(mutex_);
  void report(const ShareReport& report);

  const ScanTask& task_;
  const std::string node_;
  const metadata::NodeId at_;
  const std::uint64_t hold_;
  const std::string request_;
  const std::chrono::steady_clock::time_point deadline_;
  event::NodeWork work_;
  bool completed_ = false;

  base::Mutex mutex_;
  base::CondVar changed_;
  std::unique_ptr<cluster::ShareStream> stream_ GUARDED_BY(mutex_);
  std::deque<Waiting> frames_ GUARDED_BY(mutex_);
  std::size_t bytes_ GUARDED_BY(mutex_) = 0;  // Reserved for them.
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  bool ended_ GUARDED_BY(mutex_) = false;
  bool stopped_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

// Whether another node, or this one, may do the share instead.
bool is_lost(const query::Execution& execution, const Error& error);

// What has to be read instead of a share whose node was lost: its segments here, and its tail where
// it is now. Tails that nobody has any more, or that were lost too often, are an error, or missing
// where that is allowed.
struct Replacement {
  std::vector<storage::TailBatchPtr> own;  // The part of the tail that is on this node.
  std::vector<Share> others;
};
Result<Replacement> hold_again(const ScanTask& task, const Share& lost, const Error& why);

}  // namespace lynxdb::distributed
