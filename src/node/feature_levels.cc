#include "node/feature_levels.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/clock.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using base::FeatureLevel;
using base::kNewestFeatureLevel;
using base::number_of;

constexpr std::chrono::milliseconds kInterval{1000};

// Up to which level the node goes, and why no further.
std::pair<FeatureLevel, std::string> limit_of(const metadata::NodeEntry& node,
                                              const ReportsByNode& reports) {
  const auto found = reports.find(node.id);
  if (node.fenced || found == reports.end())
    return {base::kFloorFeatureLevel,
            fmt::format("{} is down: start it, or remove it from the cluster", node.name)};
  const cluster::NodeReport& report = found->second;
  if (report.knows_level < kNewestFeatureLevel)
    return {std::min(report.knows_level, report.wants_level),
            fmt::format("{} runs an older version ({}): upgrade it", node.name, report.version)};
  if (report.wants_level < kNewestFeatureLevel)
    return {report.wants_level, fmt::format("cluster.feature_level_max is {} on {}",
                                            number_of(report.wants_level), node.name)};
  return {kNewestFeatureLevel, ""};
}

}  // namespace

FeatureLevel wanted_level(std::uint64_t feature_level_max) {
  const std::uint64_t newest = number_of(kNewestFeatureLevel);
  if (feature_level_max == 0) return kNewestFeatureLevel;
  return static_cast<FeatureLevel>(std::min(feature_level_max, newest));
}

void check_hold(const metadata::State& state, FeatureLevel wanted,
                std::vector<base::Problem>& out) {
  if (state.feature_level <= wanted) return;
  out.push_back({.cause = "late_hold",
                 .message = fmt::format("the feature level is {} already, and levels never "
                                        "decrease: cluster.feature_level_max has no effect",
                                        number_of(state.feature_level)),
                 .advice = "remove the setting; a rollback needs a backup of the old version"});
}

LevelOutlook look_ahead(const metadata::State& state, const ReportsByNode& reports,
                        const std::vector<std::string>& unregistered_members) {
  LevelOutlook outlook{.reachable = kNewestFeatureLevel, .held_by = {}};
  if (state.feature_level >= kNewestFeatureLevel) return outlook;
  for (const auto& [id, node] : state.nodes) {
    auto [limit, why] = limit_of(node, reports);
    outlook.reachable = std::min(outlook.reachable, limit);
    if (!why.empty()) outlook.held_by.push_back(std::move(why));
  }
  for (const std::string& address : unregistered_members) {
    outlook.reachable = base::kFloorFeatureLevel;
    outlook.held_by.push_back("the node at " + address + " has never come up: start it");
  }
  outlook.reachable = std::max(outlook.reachable, state.feature_level);
  return outlook;
}

bool is_level_due(const metadata::State& state, const ReportsByNode& reports,
                  const ContactsByNode& contacts,
                  const std::vector<std::string>& unregistered_members) {
  ReportsByNode expected = reports;
  for (const auto& [id, node] : state.nodes)
    if (!contacts.contains(id) || !contacts.at(id).is_silent)
      expected.try_emplace(id);  // An empty report stands for the newest level.
  return look_ahead(state, expected, unregistered_members).reachable > state.feature_level;
}

server::FeatureLevelStatus level_status(const metadata::State& state, LevelOutlook outlook) {
  return {.level = number_of(state.feature_level),
          .newest = number_of(kNewestFeatureLevel),
          .held_by = std::move(outlook.held_by)};
}

LevelOutlook look_ahead_alone(const metadata::State& state) {
  LevelOutlook outlook{.reachable = state.feature_level, .held_by = {}};
  if (state.feature_level < kNewestFeatureLevel)
    outlook.held_by.push_back(
        fmt::format("cluster.feature_level_max is {}", number_of(state.feature_level)));
  return outlook;
}

Result<> raise_level_alone(metadata::MetadataStore& metadata, FeatureLevel wanted) {
  if (metadata.state()->feature_level >= wanted) return {};
  TRY(metadata.propose(metadata::RaiseFeatureLevel{wanted, base::real_clock().wall_ns()}));
  return {};
}

FeatureLevels::FeatureLevels(cluster::MetadataEngine& metadata, const ClusterReports& reports,
                             std::function<void(std::string_view)> log)
    : metadata_(metadata), reports_(reports), log_(std::move(log)) {
  thread_.start([this] {
    look();
    return kInterval;
  });
}

void FeatureLevels::look() {
  const metadata::StatePtr state = metadata_.state();
  if (!metadata_.leads() || state->feature_level >= kNewestFeatureLevel) return since_.reset();
  const FeatureLevel reachable =
      look_ahead(*state, reports_.newest(), metadata_.unregistered_members()).reachable;
  const auto now = base::steady_now();
  if (reachable <= state->feature_level) return since_.reset();
  if (!since_ || since_->first != reachable) since_ = {reachable, now};
  if (now < since_->second + kSettled) return;
  if (metadata_.raise_feature_level({reachable, base::real_clock().wall_ns()}))
    log_(
        fmt::format("all nodes support feature level {}: the cluster now uses it, and older "
                    "versions cannot join it any more",
                    number_of(reachable)));
}

}  // namespace lynxdb::node
