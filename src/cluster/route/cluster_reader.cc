#include "cluster/route/cluster_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

using metadata::NodeId;
using std::chrono::milliseconds;

// Questions to other nodes at a time, over all queries.
constexpr std::size_t kAskingThreads = 16;
// Between two rounds when nothing has changed.
constexpr milliseconds kRoundPause{50};
constexpr milliseconds kReleaseTimeout{1000};
constexpr milliseconds kRenewTimeout{5000};
// A leader that is silent must not keep a reader from those that lead next.
constexpr milliseconds kAnswerMax{5000};
// Even the round that begins at the deadline must hear the leaders that are up.
constexpr milliseconds kAnswerMin{250};
constexpr milliseconds kOutagePatience{1000};

constexpr std::string_view kLeaderless = "no node leads it";

Error unreadable_tails(const metadata::State& state,
                       const std::vector<event::MissingEvents>& missing,
                       const std::optional<std::string>& outage) {
  const std::string behind =
      state.partitions.empty() ? "the cluster is not formed yet" : "the metadata is behind";
  return {ErrorCode::kUnavailable,
          missing.empty()
              ? "the newest events cannot be read: " + outage.value_or(behind)
              : fmt::format("the newest events of {} of {} partitions cannot be read: {}",
                            missing.size(), state.partitions.size(),
                            outage.value_or(missing.front().why)),
          "retry, or ask for partial_results=true (--partial-results); see `lynxdb status`"};
}

// Metadata that has stopped does not wait, so a reader that went on would spin until its deadline.
Result<metadata::StatePtr> wait_unless_stopped(const ClusterMetadata& metadata,
                                               metadata::Version version, milliseconds timeout) {
  const Deadline began = base::steady_now();
  metadata::StatePtr state = metadata.wait_beyond(version, timeout);
  if (state->version > version || base::steady_now() - began >= timeout / 2) return state;
  return Error{ErrorCode::kUnavailable,
               "the newest events cannot be read: this node's metadata has stopped",
               "retry on another node"};
}

}  // namespace

// One attempt to read partitions by one version. Each leader's thread touches its own answer.
struct ClusterReader::Round {
  struct Asked {
    std::vector<TailQuestion> questions;
    bool is_own = false;
    std::optional<Result<TailHold>> answer;
  };

  metadata::Version version;  // To go by; `state` says who leads.
  metadata::StatePtr state;
  std::map<NodeId, Asked> leaders;
  std::vector<metadata::PartitionId> leaderless;

  Round(const metadata::StatePtr& of, std::string_view own_name,
        std::span<const metadata::Offset> wanted_from)
      : version(of->version), state(of) {
    for (const auto& [id, partition] : of->partitions)
      add({id,
           partition.flushed_offset,
           {},
           id.value() < wanted_from.size() ? wanted_from[id.value()] : 0},
          own_name);
  }
  Round(metadata::Version by, metadata::StatePtr now, const std::vector<HeldPart>& parts,
        std::string_view own_name)
      : version(by), state(std::move(now)) {
    for (const HeldPart& part : parts)
      add({part.partition, part.offsets.begin, part.offsets.end}, own_name);
  }

  void add(TailQuestion question, std::string_view own_name) {
    const auto partition = state->partitions.find(question.partition);
    if (partition == state->partitions.end() || !partition->second.copies.leader) {
      leaderless.push_back(question.partition);
      return;
    }
    const NodeId leader = *partition->second.copies.leader;
    Asked& asked = leaders[leader];
    asked.questions.push_back(question);
    const auto node = state->nodes.find(leader);
    asked.is_own = node != state->nodes.end() && node->second.name == own_name;
  }

  metadata::Version newer_version() const {
    metadata::Version newest = 0;
    for (const auto& [leader, asked] : leaders)
      if (*asked.answer) newest = std::max(newest, (*asked.answer)->newer_version);
    return newest;
  }

  // Partitions that nobody answered for.
  std::vector<event::MissingEvents> missing() const {
    std::vector<event::MissingEvents> parts;
    for (const metadata::PartitionId id : leaderless)
      parts.push_back({id.value(), std::string(kLeaderless)});
    for (const auto& [leader, asked] : leaders) {
      if (*asked.answer) continue;
      for (const TailQuestion& question : asked.questions)
        parts.push_back({question.partition.value(), asked.answer->error().message});
    }
    std::ranges::sort(parts, {}, &event::MissingEvents::partition);
    return parts;
  }

  std::vector<LeaderTail> take_tails() {
    std::vector<LeaderTail> tails;
    for (auto& [leader, asked] : leaders)
      if (*asked.answer) tails.push_back({leader, asked.is_own, *std::move(*asked.answer)});
    return tails;
  }
};

ClusterReader::ClusterReader(ClusterMetadata& metadata, DataCalls& calls, DataHandlers& local,
                             std::string own_name, milliseconds renew_pause)
    : metadata_(metadata),
      calls_(calls),
      local_(local),
      own_name_(std::move(own_name)),
      pool_(kAskingThreads),
      keeper_(renew_pause, [this](NodeId node, const auto& holds) { renew(node, holds); }) {}

Result<ClusterPicture> ClusterReader::read(Deadline deadline, bool partial,
                                           std::span<const metadata::Offset> wanted_from) {
  metadata::StatePtr state = metadata_.state();
  const Deadline latest = deadline;
  while (true) {
    if (outage_()) deadline = std::min(deadline, base::steady_now() + kOutagePatience);
    Round round(state, own_name_, wanted_from);
    ask_all(round, deadline);
    const std::optional<std::string> outage = outage_();
    if (!outage) deadline = latest;
    std::vector<event::MissingEvents> missing = round.missing();
    const metadata::Version newer = round.newer_version();
    const bool formed = !state->partitions.empty();
    if (missing.empty() && newer == 0 && formed)
      return ClusterPicture{std::move(state), give(round), {}};
    const auto now = base::steady_now();
    if (now >= deadline && partial && newer == 0 && formed)
      return ClusterPicture{std::move(state), give(round), std::move(missing)};
    release(round);
    if (now >= deadline) return unreadable_tails(*state, missing, outage);
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - now);
    state = TRY(newer > state->version
                    ? wait_unless_stopped(metadata_, newer - 1, left)
                    : wait_unless_stopped(metadata_, state->version, std::min(left, kRoundPause)));
  }
}

Result<std::vector<LeaderTail>> ClusterReader::hold_again(metadata::Version version,
                                                          const std::vector<HeldPart>& parts,
                                                          Deadline deadline) {
  metadata::StatePtr state = metadata_.state();
  while (true) {
    Round round(version, state, parts, own_name_);
    ask_all(round, deadline);
    const std::vector<event::MissingEvents> missing = round.missing();
    const bool gone = round.newer_version() != 0;
    if (missing.empty() && !gone) return give(round);
    release(round);
    const auto now = base::steady_now();
    if (gone)
      return Error{ErrorCode::kUnavailable,
                   "a leader was lost in the middle of the query, and the next one has flushed the "
                   "events",
                   "retry"};
    if (now >= deadline || outage_())
      return Error{ErrorCode::kUnavailable,
                   "the newest events cannot be read any more: " + missing.front().why, "retry"};
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - now);
    state = TRY(wait_unless_stopped(metadata_, state->version, std::min(left, kRoundPause)));
  }
}

void ClusterReader::ask_all(Round& round, Deadline deadline) {
  if (round.leaders.empty()) return;
  const Deadline now = base::steady_now();
  deadline = std::clamp(deadline, now + kAnswerMin, now + kAnswerMax);
  std::vector<base::Future<bool>> answers;
  for (auto& [leader, asked] : round.leaders) {
    pool_.submit([this, &round, answered = answers.emplace_back(), at = leader, deadline] {
      Round::Asked& one = round.leaders.at(at);
      one.answer = one.is_own ? local_.hold_tail(round.version, one.questions, deadline)
                              : calls_.hold_tail(at, round.version, one.questions, deadline);
      answered.set_value(true);
    });
  }
  for (const base::Future<bool>& answered : answers) answered.get();
}

std::vector<LeaderTail> ClusterReader::give(Round& round) {
  std::vector<LeaderTail> tails = round.take_tails();
  for (const LeaderTail& tail : tails)
    if (!tail.is_own && tail.hold.id != 0) keeper_.add(tail.node, tail.hold.id);
  return tails;
}

// A share without a request does nothing but use the hold.
void ClusterReader::renew(NodeId node, const HoldKeeper::Holds& holds) {
  pool_.submit([this, node, holds] {
    const auto deadline = base::steady_now() + kRenewTimeout;
    for (const std::uint64_t hold : holds) {
      const auto done = run_share(node, hold, {}, deadline)->next();
      // One that is gone says nothing about the others; a node that does not answer does.
      if (!done && done.error().code != ErrorCode::kConflict) return;
    }
  });
}

void ClusterReader::release(Round& round) {
  for (const LeaderTail& tail : round.take_tails()) release(tail);
}

void ClusterReader::release(const LeaderTail& tail) {
  if (tail.hold.id == 0) return;
  if (tail.is_own) return local_.release_tail(tail.hold.id);
  keeper_.remove(tail.node, tail.hold.id);
  pool_.submit([this, node = tail.node, hold = tail.hold.id] {
    calls_.release_tail(node, hold, base::steady_now() + kReleaseTimeout);
  });
}

}  // namespace lynxdb::cluster
