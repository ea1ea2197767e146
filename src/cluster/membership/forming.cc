#include "cluster/membership/forming.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"

namespace lynxdb::cluster {
namespace {

Result<> check_compatible(const Introduction& own, const SeedAnswer& answer) {
  const Introduction& other = *answer.introduction;
  if (other.protocol != own.protocol) {
    return Error{ErrorCode::kConflict,
                 fmt::format("{} speaks version {} of the cluster protocol, this node {}",
                             answer.address, other.protocol, own.protocol),
                 "run the same version of lynxdb on all nodes"};
  }
  if (other.incarnation == own.incarnation) return check_no_twin(own, answer);
  TRY(base::check_known(other.feature_level, own.knows_level));
  if (other.node_name == own.node_name) {
    return Error{ErrorCode::kConflict,
                 fmt::format("the node at {} is named '{}', too", answer.address, own.node_name),
                 "give each node a cluster.node_id of its own"};
  }
  if (!own.cluster_id.empty() && !other.cluster_id.empty() && own.cluster_id != other.cluster_id) {
    return Error{ErrorCode::kConflict,
                 fmt::format("this node belongs to cluster {}, but {} to cluster {}",
                             own.cluster_id, answer.address, other.cluster_id),
                 "correct cluster.seeds, or start this node with an empty data_dir"};
  }
  if (other.cluster_id.empty() && other.seeds_hash != own.seeds_hash) {
    return Error{ErrorCode::kConflict,
                 fmt::format("the node at {} has different cluster.seeds", answer.address),
                 "give all nodes the same list of seeds"};
  }
  return {};
}

}  // namespace

Result<> check_no_twin(const Introduction& own, const SeedAnswer& answer) {
  if (!answer.introduction) return {};
  const Introduction& other = *answer.introduction;
  const bool is_known = own.process_id != 0 && other.process_id != 0;
  if (!is_known || other.incarnation != own.incarnation || other.process_id == own.process_id)
    return {};
  return Error{ErrorCode::kConflict,
               fmt::format("the node at {} runs with a copy of this data directory, as node '{}'",
                           answer.address, other.node_name),
               "stop one of the two; to have one more node, start it with an empty data_dir and a "
               "cluster.node_id of its own"};
}

Result<> check_no_older_node(const Introduction& own, bool may_be_new,
                             const std::vector<SeedAnswer>& answers) {
  std::vector<SeedAnswer> peers = answers;
  std::erase_if(peers, [&](const SeedAnswer& answer) {
    if (!answer.introduction) return true;
    const std::string& other = answer.introduction->cluster_id;
    return !own.cluster_id.empty() && !other.empty() && other != own.cluster_id;
  });
  base::FeatureLevel level = own.feature_level;
  for (const SeedAnswer& peer : peers) level = std::max(level, peer.introduction->feature_level);
  if (level >= base::kFloorFeatureLevel) return {};
  const bool is_founding = may_be_new && level == base::FeatureLevel::kFirst;
  for (const SeedAnswer& peer : peers) {
    const base::FeatureLevel known = peer.introduction->knows_level;
    if (known >= (is_founding ? base::kFloorFeatureLevel : base::kNewestFeatureLevel)) continue;
    return Error{
        ErrorCode::kConflict,
        fmt::format("node '{}' at {} runs {}, and the cluster is at feature level {}: this version "
                    "runs only beside 0.11.0, from level {} on",
                    peer.introduction->node_name, peer.address,
                    known < base::kFloorFeatureLevel ? "a release before 0.11.0" : "0.11.0",
                    number_of(level), number_of(base::kFloorFeatureLevel)),
        fmt::format("{}, or stop all nodes and then start them with this version",
                    known < base::kFloorFeatureLevel
                        ? "upgrade all nodes to 0.11.0 and let the feature level rise first"
                        : "run 0.11.0 on all nodes without cluster.feature_level_max until the "
                          "feature level has risen")};
  }
  return {};
}

raft::NodeId random_member_id() {
  std::uint64_t id = 0;
  while (id <= kFounderIdMax) id = base::random_number() >> 1U;
  return raft::NodeId(id);
}

std::vector<std::string> sorted_seeds(std::vector<std::string> seeds) {
  std::sort(seeds.begin(), seeds.end());
  seeds.erase(std::unique(seeds.begin(), seeds.end()), seeds.end());
  return seeds;
}

std::uint64_t hash_of_seeds(const std::vector<std::string>& sorted) {
  std::string joined;
  for (const std::string& seed : sorted) joined += seed + "\n";
  return base::fnv32a(joined);
}

Result<FormingDecision> decide_forming(const Introduction& own,
                                       const std::vector<SeedAnswer>& answers) {
  TRY(check_no_older_node(own, /*may_be_new=*/true, answers));
  FormingDecision decision;
  std::size_t empty_seeds = 0;
  std::string silent;
  bool has_other_seeds = false;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto& other = answers[i].introduction;
    if (!other) {
      silent += (silent.empty() ? "" : ", ") + answers[i].address;
      continue;
    }
    TRY(check_compatible(own, answers[i]));
    if (other->incarnation == own.incarnation) {
      decision.founder = raft::NodeId(i + 1);
      ++empty_seeds;
    } else if (!other->cluster_id.empty()) {
      decision.contacts.push_back(answers[i].address);
      decision.cluster_id = other->cluster_id;
      has_other_seeds |= other->seeds_hash != own.seeds_hash;
    } else {
      ++empty_seeds;  // Or a founder already: all of them found the same group.
    }
  }
  if (!decision.contacts.empty()) {
    decision.kind = FormingDecision::Kind::kJoin;
    if (has_other_seeds) decision.founder = raft::kNobody;
    return decision;
  }
  const std::size_t majority = answers.size() / 2 + 1;
  if (!silent.empty()) decision.cause = ErrorCause::kSilentPeer;
  if (!own.cluster_id.empty()) {
    decision.why = "its Raft files are gone: waiting for a node of cluster " + own.cluster_id +
                   "; if most nodes have lost their metadata, see `lynxdb cluster recover`";
  } else if (decision.founder == raft::kNobody) {
    decision.why = "waiting for a seed that belongs to a cluster";
    if (!silent.empty()) decision.why += "; no answer from " + silent;
  } else if (empty_seeds < majority) {
    decision.why =
        fmt::format("waiting for seeds: {} of {} can be reached, {} are needed; no answer from {}",
                    empty_seeds, answers.size(), majority, silent);
  } else {
    decision.kind = FormingDecision::Kind::kFound;
    for (std::size_t i = 0; i < answers.size(); ++i) decision.founders.voters.emplace_back(i + 1);
  }
  return decision;
}

}  // namespace lynxdb::cluster
