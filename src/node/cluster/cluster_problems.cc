#include "node/cluster/cluster_problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "cluster/membership/voters.h"
#include "data/event/value.h"
#include "node/cluster/fault_tolerance.h"
#include "node/cluster/reported_problems.h"
#include "node/cluster/zone_problem.h"

namespace lynxdb::node {
namespace {

using metadata::NodeEntry;
using metadata::NodeId;
using server::ClusterProblem;

constexpr const char* kTooFewNodes = "too_few_nodes";
constexpr const char* kCertificate = "certificate";
constexpr std::string_view kStartIt =
    "start {}; if it is running, check the network between the nodes, then restart it";

std::string since_text(const std::optional<std::int64_t>& ns) {
  if (!ns) return "this node started";
  constexpr std::int64_t kSecond = 1'000'000'000;
  return event::timestamp_text(*ns / kSecond * kSecond);
}

// Connections outlive the certificate that they were made with.
std::string_view effect_of_end(const ClusterView& view, const NodeEntry& node) {
  if (node.name == view.own_name)
    return view.is_shut_out() ? ", so this node cannot communicate with the others, or serve "
                                "writes and queries for them"
                              : ", so this node is cut off once its open connections break";
  return view.hears(node.id) ? ", so it is cut off once its open connections break"
                             : ", so other nodes cannot communicate with it";
}

std::optional<ClusterProblem> certificate_problem(const ClusterView& view, const NodeEntry& node) {
  const auto fault = view.certificate_faults.find(node.name);
  if (fault == view.certificate_faults.end() || fault->second.message.empty()) return std::nullopt;
  ClusterProblem problem{.cause = kCertificate,
                         .node = node.name,
                         .since_ns = fault->second.since_ns,
                         .message = fault->second.message,
                         .advice = fault->second.advice};
  if (problem.since_ns) problem.message += effect_of_end(view, node);
  return problem;
}

bool is_kept_apart(const ClusterView& view, const NodeEntry& node) {
  const auto fault = view.certificate_faults.find(node.name);
  return fault != view.certificate_faults.end() && fault->second.keeps_apart;
}

std::string advice_for_silent(const ClusterView& view, const NodeEntry& node) {
  const bool votes = view.voters && view.voters->contains(node.raft_id);
  if (votes || !is_replaced(view.state, node)) return fmt::format(kStartIt, node.name);
  return fmt::format(
      "start {0}; if it is gone for good, `lynxdb cluster remove {0}` ends this report", node.name);
}

std::optional<ClusterProblem> withdrawal_of(const ClusterView& view, const NodeEntry& node) {
  if (!view.links.withdrawn.contains(node.id)) return std::nullopt;
  return ClusterProblem{.cause = "withdrawn",
                        .node = node.name,
                        .since_ns = {},
                        .message = node.name + " has withdrawn because of a broken link",
                        .advice = "repair the link; the node then rejoins by itself"};
}

// Of a node that this one, or the cluster, does not count on. Nothing: it is well, or leaves.
std::optional<ClusterProblem> problem_of(const ClusterView& view, const NodeEntry& node) {
  // It is known to run, and the link is reported instead.
  if (view.links.broken.contains(node.id) || view.links.withdrawn.contains(node.id))
    return std::nullopt;
  const Contact* const contact = view.contact(node.id);
  const bool is_silent = contact == nullptr || contact->is_silent;
  if (!node.fenced && !is_silent) return std::nullopt;
  if (node.fenced && node.draining) return std::nullopt;
  if (contact == nullptr && !node.fenced) return std::nullopt;  // Not asked yet.
  const auto since = view.heard_ns(node.id);
  if (contact != nullptr && contact->is_starting)
    return ClusterProblem{.cause = "starting",
                          .node = node.name,
                          .since_ns = {},
                          .message = node.name + " is starting",
                          .advice = "`lynxdb status` with --server " + node.http_address +
                                    " shows what it is waiting for"};
  const bool answers = contact != nullptr && contact->heard_ms && !contact->missed_ms;
  if (answers && contact->trouble) return std::nullopt;  // That is its problem.
  if (answers)
    return ClusterProblem{
        .cause = "fenced",
        .node = node.name,
        .since_ns = {},
        .message =
            node.name + " is running, but the metadata leader receives no heartbeats from it",
        .advice = "if it does not come back within seconds, `lynxdb status` with --server " +
                  node.http_address + " says why"};
  return ClusterProblem{
      .cause = "silent",
      .node = node.name,
      .since_ns = since,
      .message = fmt::format("{} has not been heard from since {}", node.name, since_text(since)),
      .advice = advice_for_silent(view, node)};
}

std::optional<ClusterProblem> trouble_of(const ClusterView& view, const NodeEntry& node) {
  const storage::Trouble* const trouble = view.trouble_of(node.id);
  if (trouble == nullptr) return std::nullopt;
  return ClusterProblem{
      .cause = trouble->cause,
      .node = node.name,
      .since_ns = {},
      .message = fmt::format("{} is not accepting events ({})", node.name, trouble->error.message),
      // That of an error of the log is meant for clients.
      .advice = trouble->cause == storage::kLogFails
                    ? "check the disk of " + node.name + ": free some space, or replace it"
                    : trouble->error.suggestion};
}

// Seeds at which no node lives, if the others are where nodes live: else nodes have other names. A
// node that was removed left a seed behind, and nobody knows which.
std::vector<std::string> missing_seeds(const ClusterView& view) {
  if (!view.state.removed_members.empty()) return {};
  std::vector<std::string> missing = view.seeds;
  for (const auto& [id, node] : view.state.nodes) std::erase(missing, node.cluster_address);
  const bool is_certain = missing.size() + view.state.nodes.size() <= view.seeds.size();
  return is_certain ? missing : std::vector<std::string>();
}

std::optional<ClusterProblem> lack_of_nodes(const ClusterView& view) {
  const std::size_t members = members_with_copies(view.state);
  const std::uint32_t copies = view.state.replication_factor;
  if (members >= copies) return std::nullopt;
  ClusterProblem problem{
      .cause = kTooFewNodes,
      .node = {},
      .since_ns = {},
      .message =
          fmt::format("events should have {} replicas, but the cluster has {} node{} for them",
                      copies, members, members == 1 ? "" : "s"),
      .advice = "start another node"};
  const std::vector<std::string> missing = missing_seeds(view);
  if (missing.empty()) return problem;
  problem.message += fmt::format("; no node has joined from {}", fmt::join(missing, ", "));
  problem.advice = fmt::format("start the node at {}", missing.front());
  return problem;
}

// A seed counts towards the majority even if it never starts. Fewer than three nodes cannot
// survive a loss either way.
std::optional<ClusterProblem> missing_voters(const ClusterView& view) {
  if (!view.voters || view.state.nodes.size() < 3) return std::nullopt;
  std::set<std::uint64_t> absent = *view.voters;
  for (const auto& [id, node] : view.state.nodes) absent.erase(node.raft_id);
  for (const std::uint64_t removed : view.state.removed_members) absent.erase(removed);
  const std::size_t voters = view.voters->size();
  const std::size_t joined = voters - absent.size();
  if (absent.empty() || joined > voters / 2 + 1) return std::nullopt;
  return ClusterProblem{
      .cause = "missing_voters",
      .node = {},
      .since_ns = {},
      .message = fmt::format(
          "only {} of {} voters have joined, so losing one would stop the cluster", joined, voters),
      .advice = "start the original seeds that `lynxdb cluster status` does not list",
      // No event is at risk, and a seed that is gone for good must not prevent upgrades.
      .blocks_restart = false};
}

// Of the way from this node to the metadata.
std::optional<ClusterProblem> lost_touch(const ClusterView& view) {
  // Who cannot write its log does not say that it lives.
  const bool is_mute = view.is_stopped_by_links() || view.disk.is_slow ||
                       (view.trouble && view.trouble->cause == storage::kLogFails);
  const auto& known = view.metadata_problem;
  if (!known && (view.has_lease || (is_mute && view.is_metadata_led))) return std::nullopt;
  ClusterProblem problem{.cause = "cut_off",
                         .node = view.own_name,
                         .since_ns = {},
                         .message = "this node has not heard from its cluster lately",
                         .advice = "check the network between the nodes"};
  if (view.disk.is_stalling || view.disk.is_slow)
    problem.advice = "check the disk of " + view.own_name;
  if (!view.is_metadata_led) {
    problem.message = "there is no metadata leader";
  } else if (known) {
    problem.message = "this node cannot reach the metadata";
    if (view.is_left_behind()) problem.message += ", and the others continue without it";
  }
  if (known) problem.message += " (" + known->message + ")";
  if (known && !known->suggestion.empty()) problem.advice = known->suggestion;
  if (known && known->cause == ErrorCause::kNoQuorum) problem.remedy = {"recover"};
  return problem;
}

bool is_ended_certificate(const ClusterProblem& problem) {
  return problem.cause == kCertificate && problem.since_ns;
}

// Certificates that were made together end together.
std::optional<ClusterProblem> ended_certificates(const std::vector<ClusterProblem>& problems) {
  std::vector<std::string_view> nodes;
  for (const ClusterProblem& problem : problems)
    if (is_ended_certificate(problem)) nodes.push_back(problem.node);
  if (nodes.size() < 2) return std::nullopt;
  std::ranges::sort(nodes);
  return ClusterProblem{
      .cause = kCertificate,
      .node = {},
      .since_ns = {},
      .message = fmt::format("the certificates of {} expired, so each of these nodes is cut off "
                             "once its open connections break, and cannot start again",
                             fmt::join(nodes, ", ")),
      .advice =
          "renew the file that cluster.tls.cert_file names on each of them, before any "
          "restart: it is read without one"};
}

}  // namespace

bool has_pending_promotion(const ClusterView& view) {
  if (!view.voters) return false;
  raft::Configuration members;
  for (const std::uint64_t voter : *view.voters) members.voters.emplace_back(voter);
  for (const auto& [id, node] : view.state.nodes)
    if (!view.voters->contains(node.raft_id)) members.learners.emplace_back(node.raft_id);
  std::ranges::sort(members.learners);
  for (const std::uint64_t removed : view.state.removed_members) {
    std::erase(members.voters, raft::NodeId(removed));
    std::erase(members.learners, raft::NodeId(removed));
  }
  const auto change = cluster::plan_voters(view.state, members, raft::kNobody);
  return change && change->kind == raft::MembershipChange::Kind::kPromote;
}

bool has_pending_links(const ClusterView& view, const ReportsByNode& reports) {
  if (!view.links.broken.empty()) return true;
  const NodeEntry* const own = metadata::find_node(view.state, view.own_name);
  return own != nullptr && std::ranges::any_of(reports, [&](const auto& entry) {
           return view.hears(entry.first) && entry.second.unreached_nodes.contains(own->id);
         });
}

std::vector<ClusterProblem> find_problems(const ClusterView& view) {
  std::vector<ClusterProblem> problems;
  const auto add = [&](std::optional<ClusterProblem> problem) {
    if (problem) problems.push_back(*std::move(problem));
  };
  // What lies outside the nodes comes first: to start them does not help.
  const bool is_outside = view.metadata_problem && !view.metadata_problem->suggestion.empty();
  if (is_outside) add(lost_touch(view));
  for (const auto& [id, node] : view.state.nodes) add(certificate_problem(view, node));
  for (const auto& [id, node] : view.state.nodes)
    if (node.name != view.own_name && !is_kept_apart(view, node)) add(problem_of(view, node));
  const std::vector<ClusterProblem> reported = reported_problems(view);
  // These tend to be the reason why a node refuses events, so their advice comes first.
  const auto is_root_cause = [](const ClusterProblem& problem) {
    return problem.blocks_restart || problem.cause == "object_store";
  };
  std::ranges::copy_if(reported, std::back_inserter(problems), is_root_cause);
  for (const auto& [id, node] : view.state.nodes) add(withdrawal_of(view, node));
  for (const auto& [id, node] : view.state.nodes) add(trouble_of(view, node));
  add(lack_of_nodes(view));
  if (!is_outside && !view.is_shut_out()) add(lost_touch(view));
  std::ranges::remove_copy_if(reported, std::back_inserter(problems), is_root_cause);
  add(missing_voters(view));
  add(zone_problem(view));
  if (!view.retention_disagreement.empty())
    problems.push_back({.cause = "retention",
                        .node = {},
                        .since_ns = {},
                        .message = view.retention_disagreement,
                        .advice = "give all nodes the same retention settings, and reload them"});
  return problems;
}

std::string effect_of(const ClusterView& view, const PartitionCounts& counts) {
  // It cannot tell what the others do.
  if (view.is_shut_out())
    return "no events are accepted here, and queries are answered with partial_results only";
  if (view.is_hampered_by_links()) return "writes and queries may fail on this node";
  if (counts.refusing > 0) {
    const std::string events = counts.refusing == counts.total
                                   ? "no events are accepted"
                                   : fmt::format("{} of {} partitions are not accepting events",
                                                 counts.refusing, counts.total);
    return events + (counts.unreadable > 0 ? ", and queries are answered with partial_results only"
                                           : "; queries are answered");
  }
  // Leaders go on until their leases end, and their followers may be out of reach, too.
  if (view.metadata_problem && !view.is_left_behind())
    return "events may wait, and are refused within seconds unless this ends";
  if (counts.vulnerable > 0 || failures_survived(view) == 0)
    return "the cluster accepts events until one more node is lost";
  return "the cluster accepts all events";
}

std::string summary_of(const std::vector<ClusterProblem>& problems, const std::string& effect) {
  if (problems.empty()) return {};
  std::vector<ClusterProblem> told = problems;
  if (auto ended = ended_certificates(problems)) {
    const auto first = std::ranges::find_if(told, is_ended_certificate);
    *first = *std::move(ended);
    told.erase(std::remove_if(first + 1, told.end(), is_ended_certificate), told.end());
  }
  std::string text = joined_messages(told) + ": " + effect;
  if (!told.front().advice.empty()) text += "; first: " + told.front().advice;
  return text;
}

bool is_ready_for_restart(const ClusterView& view, const std::vector<ClusterProblem>& problems,
                          const PartitionCounts& counts) {
  // Restarting the nodes one by one may be what mends these.
  const auto is_no_obstacle = [](const ClusterProblem& each) {
    return !each.blocks_restart || each.cause == kTooFewNodes || each.cause == "retention" ||
           each.cause == kZonesCause;
  };
  return counts.total > 0 && counts.stopped + counts.incomplete == 0 &&
         std::ranges::all_of(problems, is_no_obstacle) && !has_pending_promotion(view);
}

}  // namespace lynxdb::node
