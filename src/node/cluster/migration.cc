#include "node/cluster/migration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/etcd/etcd_offline.h"
#include "cluster/membership/member_files.h"
#include "cluster/membership/waiting.h"
#include "consensus/metadata/key_mode.h"
#include "consensus/metadata/migration.h"
#include "node/cluster/cluster_settings.h"
#include "node/feature_levels.h"
#include "node/trust/automatic_tls.h"
#include "platform/base/clock.h"
#include "platform/base/stop_scope.h"
#include "platform/base/thread.h"
#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

using SeedAnswers = std::vector<cluster::SeedAnswer>;

constexpr std::chrono::milliseconds kMigrationPause{100};
constexpr std::chrono::milliseconds kReleaseTimeout{500};
// Seeds that start together all get a say in the level. A later one must support it.
constexpr std::chrono::seconds kMissingFounderWait{3};
// How many times cluster.fence_timeout the nodes of an old cluster have to start.
constexpr int kMissingNodeTimeouts = 10;

// Nodes that have moved are found among the seeds.
SeedAnswers addresses_to_ask(const config::ServerConfig& config, const metadata::State& state,
                             const std::vector<std::string>& more) {
  std::set<std::string> addresses(more.begin(), more.end());
  addresses.insert_range(seed_addresses(config));
  for (const auto& [id, node] : state.nodes)
    if (node.name != config.cluster.node_id) addresses.insert(node.cluster_address);
  SeedAnswers answers;
  for (const std::string& address : addresses) answers.push_back({address, std::nullopt});
  return answers;
}

// All at once. Keeps the introductions of nodes that know no level above `known_max`.
void ask_silent_nodes(cluster::PeerLinks& links, SeedAnswers& answers,
                      std::optional<base::FeatureLevel> known_max = std::nullopt) {
  std::vector<base::Thread> asking;
  for (cluster::SeedAnswer& answer : answers) {
    if (answer.introduction) continue;
    asking.emplace_back([&] {
      auto hello = links.hello(answer.address, {}, cluster::in(kReleaseTimeout));
      if (hello && (!known_max || hello->knows_level <= *known_max))
        answer.introduction = *std::move(hello);
    });
  }
  for (base::Thread& thread : asking) thread.join();
}

// Releases before 0.10.0 have no automatic TLS. Anyone can answer in plain text, so such an answer
// never counts as a node of this version.
void ask_in_plain_text(SeedAnswers& answers) {
  cluster::PeerLinks plain({.own_address = {}});
  ask_silent_nodes(plain, answers, base::kFloorFeatureLevel);
}

Result<> check_releases(const metadata::State& state, const SeedAnswers& answers) {
  cluster::Introduction own;
  own.cluster_id = state.cluster_id;
  own.feature_level = state.feature_level;
  return cluster::check_no_older_node(own, metadata::may_be_new(state), answers);
}

Result<metadata::State> read_own_metadata(const config::ServerConfig& config,
                                          io::FileSystem& files) {
  if (config.cluster.metadata == config::MetadataEngine::kRaft)
    return cluster::replay_member_log(
        TRY(cluster::open_member_files(files, config.data_dir, cluster::MemberAccess::kReadOnly)));
  const cluster::Identity own = TRY(cluster::read_identity(files, config.data_dir));
  const cluster::EtcdMetadataOptions options = etcd_metadata_options(config);
  return *TRY(cluster::read_etcd_state(options, own.cluster_id, options.call_timeout)).state;
}

std::string floor_mark_path(const config::ServerConfig& config) {
  return config.data_dir + "/feature-floor";
}

std::string floor_mark() { return fmt::format("{}\n", number_of(base::kFloorFeatureLevel)); }

bool has_floor_mark(const config::ServerConfig& config, io::FileSystem& files) {
  constexpr std::uint64_t kFloorMarkBytesMax = 16;
  const Result<std::string> mark =
      io::read_file(files, floor_mark_path(config), kFloorMarkBytesMax);
  return mark && *mark == floor_mark();
}

bool was_never_placed(const metadata::State& state) {
  for (const auto& [id, partition] : state.partitions)
    if (!partition.copies.replicas.empty()) return false;
  return true;
}

}  // namespace

Result<> mark_floor_reached(const config::ServerConfig& config, io::FileSystem& files) {
  if (has_floor_mark(config, files)) return {};
  return io::replace_file(files, floor_mark_path(config), floor_mark());
}

Result<> check_release_of_peers(const config::ServerConfig& config, io::FileSystem& files,
                                io::ObjectStore& objects, const cluster::ClusterTlsPtr& tls) {
  if (has_floor_mark(config, files)) return {};
  // The metadata engine reports what cannot be read. Until then, only the other nodes tell.
  const Result<metadata::State> stored = read_own_metadata(config, files);
  const metadata::State state = stored ? *stored : metadata::State();
  if (state.feature_level >= base::kFloorFeatureLevel) return {};
  SeedAnswers answers = addresses_to_ask(config, state, {});
  const bool is_automatic = tls == nullptr && config.cluster.auto_tls;
  cluster::ClusterTlsPtr own = tls;
  if (is_automatic) {
    // A node must be able to start while the object store is down.
    const auto is_late = [end = cluster::in(cluster::kSeedTimeout)] {
      return cluster::is_over(end);
    };
    const base::StopScope scope(is_late);
    own = offline_credentials(config, files, objects);
  }
  if (own != nullptr || !is_automatic) {
    cluster::PeerLinks links({.own_address = {}, .tls = own});
    ask_silent_nodes(links, answers);
  }
  if (is_automatic) ask_in_plain_text(answers);
  return check_releases(state, answers);
}

RaisePlan plan_raise(const metadata::State& state, const Attendance& attendance,
                     std::int64_t now_ns) {
  std::set<std::string> names{attendance.own_name};
  std::set<std::string> addresses;
  // Below the floor, only earlier releases register.
  base::FeatureLevel level = state.nodes.empty() ? attendance.own_limit : base::kFloorFeatureLevel;
  bool has_older_founder = false;
  for (const auto& [address, peer] : attendance.answers) {
    if (!peer || (!peer->cluster_id.empty() && peer->cluster_id != state.cluster_id)) continue;
    names.insert(peer->node_name);
    addresses.insert(address);
    level = std::min({level, peer->knows_level, peer->wants_level});
    has_older_founder |= peer->knows_level < base::kNewestFeatureLevel;
  }
  // A founder that runs 0.11.0 places replicas before there is a level, but takes no events.
  RaisePlan plan{.is_new =
                     metadata::may_be_new(state) && (was_never_placed(state) || has_older_founder)};
  for (const auto& [id, node] : state.nodes)
    if (!plan.is_new && !names.contains(node.name) && !state.removed_members.contains(node.raft_id))
      plan.missing.push_back(node.name);
  for (const std::string& address : attendance.unregistered_members)
    if (!addresses.contains(address)) plan.missing.push_back(address);
  const std::chrono::nanoseconds patience = plan.is_new ? kMissingFounderWait : attendance.patience;
  if (!plan.missing.empty() && attendance.waited < patience) return plan;
  plan.command = plan.is_new
                     ? metadata::RaiseFeatureLevel{std::max(level, base::kFloorFeatureLevel), 0}
                     : metadata::RaiseFeatureLevel{base::kFloorFeatureLevel, now_ns};
  return plan;
}

Result<metadata::StatePtr> Migration::step() {
  if (const metadata::StatePtr own = metadata_.state();
      own->feature_level >= base::kFloorFeatureLevel)
    return own;
  // This node's copy may merely be behind.
  const auto newest = metadata_.read_state(cluster::in(kReleaseTimeout));
  if (!newest) {
    base::sleep_for(kMigrationPause);
    const metadata::StatePtr own = metadata_.state();
    const std::vector<std::string> missing = plan_raise(*own, take_attendance(*own), 0).missing;
    std::string awaited = "waiting for a metadata leader to set the feature level";
    if (!missing.empty()) awaited += fmt::format("; no answer from {}", fmt::join(missing, ", "));
    return Error{ErrorCode::kUnavailable, std::move(awaited)};
  }
  if (!led_since_) led_since_ = base::steady_now();
  const metadata::State& state = **newest;
  if (state.feature_level >= base::kFloorFeatureLevel) return *newest;
  const Attendance attendance = take_attendance(state);
  TRY(check_releases(state, attendance.answers));
  const RaisePlan plan = plan_raise(state, attendance, base::real_clock().wall_ns());
  std::string awaited = "waiting for the metadata leader to set the feature level";
  if (!plan.command && plan.is_new) {
    awaited = fmt::format("waiting a moment for the seeds {}", fmt::join(plan.missing, ", "));
  } else if (!plan.command) {
    awaited = fmt::format(
        "waiting for {} to start with this version, to migrate the cluster from feature level {} "
        "to {}; after {} s it goes on without them",
        fmt::join(plan.missing, ", "), number_of(state.feature_level),
        number_of(base::kFloorFeatureLevel),
        std::chrono::ceil<std::chrono::seconds>(attendance.patience).count());
  } else if (metadata_.leads()) {
    if (!plan.is_new && !plan.missing.empty()) TRY(look_for_older_nodes());
    if (const Result<> raised = raise(state, plan); !raised)
      awaited = "cannot set the feature level yet: " + raised.error().message;
  }
  const metadata::StatePtr next = metadata_.wait_beyond(state.version, kMigrationPause);
  if (next->feature_level >= base::kFloorFeatureLevel) return next;
  return Error{ErrorCode::kUnavailable, std::move(awaited)};
}

Result<> Migration::look_for_older_nodes() {
  const metadata::StatePtr state = metadata_.state();
  if (state->feature_level >= base::kFloorFeatureLevel) return {};
  SeedAnswers answers = addresses_to_ask(config_, *state, {});
  ask_silent_nodes(metadata_.links(), answers);
  if (uses_tls_) ask_in_plain_text(answers);
  if (check_releases(*state, answers)) return {};
  // Without a leader, the end of this node's log may not have been applied.
  const Result<metadata::State> stored = read_own_metadata(config_, files_);
  return check_releases(stored ? *stored : *state, answers);
}

Attendance Migration::take_attendance(const metadata::State& state) {
  const base::SteadyTime now = base::steady_now();
  Attendance attendance{.own_name = config_.cluster.node_id,
                        .own_limit = wanted_level(config_.cluster.feature_level_max),
                        .unregistered_members = metadata_.unregistered_members(),
                        .waited = now - led_since_.value_or(now),
                        .patience = kMissingNodeTimeouts * config_.cluster.fence_timeout};
  // It may not reach itself by its name.
  std::erase(attendance.unregistered_members, metadata_.address());
  attendance.answers = addresses_to_ask(config_, state, attendance.unregistered_members);
  ask_silent_nodes(metadata_.links(), attendance.answers);
  return attendance;
}

Result<> Migration::raise(const metadata::State& state, const RaisePlan& plan) {
  metadata::RaiseFeatureLevel command = *plan.command;
  command.enforces_keys = plan.is_new && config_.auth.enabled_for_new_store;
  TRY(metadata_.raise_feature_level(command));
  // At the floor, that command cannot do it.
  if (command.enforces_keys && command.level == base::kFloorFeatureLevel)
    TRY(metadata::raise_key_mode(metadata_, metadata::KeyMode::kEnforce));
  const std::uint32_t level = number_of(command.level);
  if (plan.is_new) {
    log_.note(fmt::format("the new cluster starts at feature level {}", level));
    return {};
  }
  log_.note(fmt::format("migrated the cluster from feature level {} to {}",
                        number_of(state.feature_level), level));
  if (!plan.missing.empty())
    log_.warn(fmt::format(
        "the cluster was migrated without {}: start them with this version, or use `lynxdb cluster "
        "remove`",
        fmt::join(plan.missing, ", ")));
  return {};
}

}  // namespace lynxdb::node
