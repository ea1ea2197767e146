#include "node/cluster/reported_problems.h"

#include <algorithm>
#include <map>
#include <string_view>

#include "platform/base/problems.h"

namespace lynxdb::node {

std::vector<server::ClusterProblem> reported_problems(const ClusterView& view) {
  std::vector<server::ClusterProblem> all;
  std::map<std::string, std::string> reporter_of_cause;
  const auto add = [&](const std::string& node, const std::vector<base::Problem>& problems) {
    for (const base::Problem& problem : problems) {
      const bool is_shared = problem.is_cluster_wide;
      if (is_shared && reporter_of_cause.emplace(problem.cause, node).first->second != node)
        continue;
      all.push_back({.cause = problem.cause,
                     .node = is_shared ? "" : node,
                     .since_ns = problem.since_ns,
                     .message = is_shared ? problem.message : node + ": " + problem.message,
                     .advice = problem.advice,
                     .blocks_restart = problem.blocks_restart,
                     .remedy = problem.remedy,
                     .report = is_shared ? "" : problem.message});
    }
  };
  add(view.own_name, view.own_problems);
  for (const auto& [id, node] : view.state.nodes)
    if (const Contact* const contact = view.contact(id); contact != nullptr)
      add(node.name, contact->problems);
  return all;
}

std::string joined_messages(const std::vector<server::ClusterProblem>& problems) {
  struct Clause {
    std::string nodes;
    std::string_view text;
  };
  std::vector<Clause> clauses;
  for (const server::ClusterProblem& problem : problems) {
    if (problem.report.empty()) {
      clauses.push_back({"", problem.message});
      continue;
    }
    const std::string_view text = problem.report;
    const auto same = std::ranges::find(clauses, text, &Clause::text);
    if (same == clauses.end() || same->nodes.empty()) {
      clauses.push_back({problem.node, text});
    } else {
      same->nodes += ", " + problem.node;
    }
  }
  std::string joined;
  for (const Clause& clause : clauses) {
    if (!joined.empty()) joined += "; ";
    if (!clause.nodes.empty()) joined += clause.nodes + ": ";
    joined += clause.text;
  }
  return joined;
}

}  // namespace lynxdb::node
