// When the cluster's feature level may rise (base/feature_level.h), and who holds it back.
// Reaching the floor comes earlier (node/cluster/migration.h).
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/metadata_engine.h"
#include "node/cluster/cluster_reports.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"
#include "platform/base/runtime.h"
#include "server/metrics/cluster_status.h"

namespace lynxdb::node {

// `cluster.feature_level_max`, 0 for none, as a level.
base::FeatureLevel wanted_level(std::uint64_t feature_level_max);

// Adds a problem if that setting came too late to hold `state` back.
void check_hold(const metadata::State& state, base::FeatureLevel wanted,
                std::vector<base::Problem>& out);

struct LevelOutlook {
  // That all nodes know and want: at least the one that the cluster has.
  base::FeatureLevel reachable = base::kFloorFeatureLevel;
  std::vector<std::string> held_by;  // A sentence for each node that does not go up to the newest.
};
LevelOutlook look_ahead(const metadata::State& state, const ReportsByNode& reports,
                        const std::vector<std::string>& unregistered_members);

// The level is about to rise, or may do so once the running nodes have all reported.
bool is_level_due(const metadata::State& state, const ReportsByNode& reports,
                  const ContactsByNode& contacts,
                  const std::vector<std::string>& unregistered_members);

server::FeatureLevelStatus level_status(const metadata::State& state, LevelOutlook outlook);

// A node that is alone: only its own setting holds it back.
LevelOutlook look_ahead_alone(const metadata::State& state);
// Errors: those of propose().
Result<> raise_level_alone(metadata::MetadataStore& metadata, base::FeatureLevel wanted);

// Raises the level while this node leads the metadata. All must outlive it.
class FeatureLevels {
 public:
  // Whoever upgrades, or goes back, may have nodes of two versions take turns.
  static constexpr std::chrono::seconds kSettled{5};

  FeatureLevels(cluster::MetadataEngine& metadata, const ClusterReports& reports,
                std::function<void(std::string_view)> log);

  // Idempotent.
  void stop() { thread_.stop(); }

 private:
  void look();

  cluster::MetadataEngine& metadata_;
  const ClusterReports& reports_;
  const std::function<void(std::string_view)> log_;
  // The thread's: since when a level has been reachable.
  std::optional<std::pair<base::FeatureLevel, std::chrono::steady_clock::time_point>> since_;
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
