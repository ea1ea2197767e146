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
constexpr std::chrono::milliseconds kNewClusterInterval{50};
// An older leader sets no level while a node is down.
constexpr std::chrono::seconds kOlderFounderWait{10};
// Seeds that start together all get a say in the level. A later one must support it.
constexpr std::chrono::seconds kMissingSeedWait{3};
constexpr std::chrono::seconds kMissingNodeWait{5};

bool may_be_new(const metadata::State& state) {
  if (state.feature_level != FeatureLevel::kFirst) return false;
  for (const auto& [id, partition] : state.partitions)
    if (partition.flushed_offset > 0) return false;
  return true;
}

// As far as the reports go: it has never held an event, and no node holds it at the first level.
bool is_new_cluster(const metadata::State& state, const ReportsByNode& reports) {
  if (!may_be_new(state)) return false;
  for (const auto& [id, report] : reports) {
    if (std::min(report.knows_level, report.wants_level) == FeatureLevel::kFirst) return false;
    if (report.unflushed_events > 0) return false;
    for (const cluster::NodeReport::Copy& copy : report.copies)
      if (copy.log_end > 0) return false;
  }
  return true;
}

// Up to which level the node goes, and why no further.
std::pair<FeatureLevel, std::string> limit_of(const metadata::NodeEntry& node,
                                              const ReportsByNode& reports) {
  const auto found = reports.find(node.id);
  if (node.fenced || found == reports.end())
    return {FeatureLevel::kFirst,
            fmt::format("{} is down: start it, or remove it from the cluster", node.name)};
  const cluster::NodeReport& report = found->second;
  if (report.knows_level < kNewestFeatureLevel)
    return {std::min(report.knows_level, report.wants_level),
            fmt::format("{} runs an older version{}: upgrade it", node.name,
                        report.version.empty() ? "" : " (" + report.version + ")")};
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

std::string late_hold(const metadata::State& state, std::uint64_t feature_level_max) {
  if (state.feature_level <= wanted_level(feature_level_max)) return "";
  return fmt::format(
      "the feature level is {} already, and levels never decrease: cluster.feature_level_max has "
      "no effect",
      number_of(state.feature_level));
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
    outlook.reachable = FeatureLevel::kFirst;
    outlook.held_by.push_back("the node at " + address + " has never come up: start it");
  }
  outlook.reachable = std::max(outlook.reachable, state.feature_level);
  return outlook;
}

std::optional<FeatureLevel> founding_level(const metadata::State& state,
                                           const ReportsByNode& reports, bool lacks_seeds,
                                           std::chrono::nanoseconds waited) {
  if (reports.empty() || !is_new_cluster(state, reports)) return std::nullopt;
  if (lacks_seeds && waited < kMissingSeedWait) return std::nullopt;
  for (const auto& [id, node] : state.nodes)
    if ((node.fenced || !reports.contains(id)) && waited < kMissingNodeWait) return std::nullopt;
  FeatureLevel level = kNewestFeatureLevel;
  for (const auto& [id, report] : reports)
    level = std::min({level, report.knows_level, report.wants_level});
  return level;
}

bool is_level_due(const metadata::State& state, const ReportsByNode& reports,
                  const ContactsByNode& contacts,
                  const std::vector<std::string>& unregistered_members) {
  if (is_new_cluster(state, reports)) return true;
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

Result<> raise_level_alone(metadata::MetadataStore& metadata, FeatureLevel wanted,
                           std::int64_t upgraded_ns) {
  if (metadata.state()->feature_level >= wanted) return {};
  TRY(metadata.propose(metadata::RaiseFeatureLevel{wanted, upgraded_ns}));
  return {};
}

FeatureLevels::FeatureLevels(cluster::MetadataEngine& metadata, const ClusterReports& reports,
                             cluster::DataCalls& calls, std::function<void(std::string_view)> log)
    : metadata_(metadata), reports_(reports), calls_(calls), log_(std::move(log)) {
  thread_.start([this] {
    if (raise_new_cluster()) return kNewClusterInterval;
    look();
    return kInterval;
  });
}

bool FeatureLevels::is_founded() const {
  const metadata::StatePtr state = metadata_.state();
  if (!may_be_new(*state)) return true;
  // Other nodes may have events because this one has not yet heard of the level.
  return !is_new_cluster(*state, reports_.newest()) &&
         metadata_.read_state(base::steady_now() + kInterval).has_value();
}

Result<> FeatureLevels::await_founding(const std::function<bool()>& must_stop) const {
  const auto is_older = [](const auto& entry) {
    return entry.second.knows_level < FeatureLevel::kLevel10;
  };
  while (!is_founded()) {
    if (must_stop()) return Error{ErrorCode::kCancelled, "stopped while waiting for its cluster"};
    if (base::steady_now() >= started_ + kOlderFounderWait &&
        std::ranges::any_of(reports_.newest(), is_older)) {
      log_("an older node serves at feature level 1 until all nodes are up, and so does this one");
      break;
    }
    base::sleep_for(kNewClusterInterval);
  }
  return {};
}

// The regular ones are up to a second old, and events may have come since.
ReportsByNode FeatureLevels::fresh_reports(const metadata::State& state) const {
  ReportsByNode reports;
  for (const auto& [id, node] : state.nodes) {
    auto report = calls_.report(id, base::steady_now() + kInterval);
    // A node that is still starting reports no time.
    if (report && report->wall_ns != 0) reports.emplace(id, *std::move(report));
  }
  return reports;
}

// A new cluster has no older version to go back to, so it need not settle. False: it is not new.
bool FeatureLevels::raise_new_cluster() {
  const metadata::StatePtr state = metadata_.state();
  if (state->feature_level != FeatureLevel::kFirst) return false;
  if (!is_new_cluster(*state, reports_.newest())) return false;
  if (!metadata_.leads()) return true;
  const bool lacks_seeds = !metadata_.unregistered_members().empty();
  ReportsByNode reports = fresh_reports(*state);
  // A node that has died keeps the limit that it reported.
  for (auto& [id, report] : reports_.newest())
    if (report.wall_ns != 0) reports.try_emplace(id, std::move(report));
  const auto level = founding_level(*state, reports, lacks_seeds, base::steady_now() - started_);
  if (level && metadata_.raise_feature_level({*level}))
    log_(fmt::format("the new cluster starts at feature level {}", number_of(*level)));
  return true;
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
