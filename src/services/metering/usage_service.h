// Connects this node's usage counts and quotas with the other nodes, the metadata and the disk.
// Nothing is sent or written while no events arrive.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "ingest/usage/meter.h"
#include "platform/base/periodic_thread.h"
#include "platform/io/file.h"
#include "platform/metrics/metrics_text.h"
#include "services/messages/messenger.h"

namespace lynxdb::metering {

struct ClusterUsage {
  struct Node {
    std::string name;
    std::vector<usage::Row> rows;
  };

  std::vector<Node> nodes;
  std::vector<std::string> silent_nodes;
};

// Thread-safe.
class UsageService {
 public:
  // What it refers to must outlive the service.
  struct Parts {
    metadata::MetadataStore& metadata;
    messages::Messenger& messenger;
    const base::Clock& clock;
    std::string node;
    io::FileSystem& files;
    std::string data_dir;  // "": the history is not kept over a restart.
    base::Log log;
  };

  explicit UsageService(Parts parts);
  // Calls restore(), and then share_news() and save() regularly.
  void start();
  // Saves what has changed. Idempotent.
  void stop();

  // Loads the counts from before a restart.
  void restore();
  // Tells the other nodes what this one has admitted since the last call.
  void share_news();
  // Stores the daily totals, and the history if it is due. For one thread at a time.
  void save();

  // See ingest::Control.
  std::optional<ingest::Refusal> admit(ingest::IngestBatch& batch, std::string_view key);
  bool must_pause(std::string_view key);
  // 0 for a key without that limit.
  std::uint64_t queries_max(const std::string& key);
  // With the limits that are stored now.
  usage::Quotas& quotas() EXCLUDES(loading_);

  // The sources that this node has counted.
  std::set<std::string> sources() const { return meter_->history.sources(); }
  // Counts those sources under another name, on the disk too. Errors: kIo.
  Result<> rename_sources(const std::set<std::string>& sources, const std::string& name);

  // Of all nodes, for the intervals that begin in [from_s, to_s). Blocks.
  ClusterUsage collect(std::int64_t from_s, std::int64_t to_s) const;
  void write_metrics(metrics::MetricsText& out);

 private:
  std::string history_path() const { return parts_.data_dir + "/usage"; }
  void save_daily_totals();
  void save_history();
  Result<> write_history() EXCLUDES(saving_);

  const Parts parts_;
  const std::shared_ptr<usage::Meter> meter_;
  base::Mutex loading_;
  std::atomic<std::uint64_t> seen_revision_{0};  // Of all records.
  std::uint64_t limits_revision_ GUARDED_BY(loading_) = 0;
  std::uint64_t totals_revision_ GUARDED_BY(loading_) = 0;
  std::atomic<bool> has_had_drops_{false};
  std::atomic<bool> has_unsaved_totals_{false};
  std::atomic<bool> is_stopped_{false};
  base::Mutex saving_;
  std::uint64_t saved_version_ GUARDED_BY(saving_) = 0;
  // Of `saver_`, and of stop() after it.
  base::Clock::Monotonic next_history_save_;
  bool has_save_failed_ = false;
  // Two, as either may wait for seconds on a node that is gone.
  base::PeriodicThread sharer_;
  base::PeriodicThread saver_;
};

}  // namespace lynxdb::metering
