#include "cluster/route/forwarder.h"

#include <algorithm>
#include <utility>

#include "cluster/route/local_appends.h"
#include "platform/base/check.h"
#include "platform/base/random_id.h"
#include "platform/base/runtime.h"

namespace lynxdb::cluster {
namespace {

// A larger write would hold up replication, and the cost of a call no longer matters to it.
constexpr std::size_t kForwardBytesMax = std::size_t{2} << 20U;
// Awaiting replies from one leader.
constexpr std::size_t kLinkBytesMax = std::size_t{8} << 20U;
constexpr std::chrono::seconds kUsableAfterReply{2};
constexpr std::chrono::milliseconds kPingInterval{200};

}  // namespace

Forwarder::Forwarder(DataCalls& calls, std::string own_name)
    : calls_(calls), own_name_(std::move(own_name)), next_id_(base::random_number()) {}

bool Forwarder::forward(const metadata::State& state, Write write) {
  if (write.bytes > kForwardBytesMax) return false;
  const auto self = std::ranges::find_if(
      state.nodes, [&](const auto& node) { return node.second.name == own_name_; });
  const auto leader = state.nodes.find(write.leader);
  if (self == state.nodes.end() || leader == state.nodes.end()) return false;
  const std::uint64_t stream_breaks = calls_.stream_breaks(write.leader);
  if (!is_usable(self->first, write.leader, stream_breaks)) return false;

  Pending pending{.partitions = {},
                  .bytes = write.bytes,
                  .deadline = write.deadline,
                  .leader_node_epoch = leader->second.epoch,
                  .stream_breaks = stream_breaks,
                  .done = std::move(write.done)};
  pending.partitions.reserve(write.parts.size());
  for (const auto& part : write.parts) pending.partitions.push_back(part.partition);
  const std::optional<std::uint64_t> id = add(write.leader, std::move(pending));
  if (!id) return false;
  if (calls_.send({self->first, write.leader, Forward{*id, std::move(write.parts)}})) return true;
  const base::MutexLock lock(mutex_);
  // If it is gone, another thread has failed it and calls `done`.
  return !take(write.leader, *id).has_value();
}

// If not, asks for a reply, for the sake of later writes.
bool Forwarder::is_usable(metadata::NodeId self, metadata::NodeId leader,
                          std::uint64_t stream_breaks) {
  const auto now = base::steady_now();
  Forward ping;
  {
    const base::MutexLock lock(mutex_);
    Link& link = links_[leader];
    // Reconnecting can take seconds, and a write would wait for it in the stream's queue.
    if (std::exchange(link.stream_breaks, stream_breaks) != stream_breaks) link.usable_until = {};
    if (now < link.usable_until) return true;
    if (now < link.next_ping) return false;
    link.next_ping = now + kPingInterval;
    ping.id = next_id_++;
  }
  calls_.send({self, leader, std::move(ping)});
  return false;
}

std::optional<std::uint64_t> Forwarder::add(metadata::NodeId leader, Pending pending) {
  const base::MutexLock lock(mutex_);
  Link& link = links_[leader];
  if (link.pending_bytes + pending.bytes > kLinkBytesMax) return std::nullopt;
  link.pending_bytes += pending.bytes;
  link.pending.emplace(next_id_, std::move(pending));
  return next_id_++;
}

std::optional<Forwarder::Pending> Forwarder::take(metadata::NodeId leader, std::uint64_t id) {
  Link& link = links_.at(leader);
  auto found = link.pending.extract(id);
  if (found.empty()) return std::nullopt;
  LYNXDB_CHECK(link.pending_bytes >= found.mapped().bytes);
  link.pending_bytes -= found.mapped().bytes;
  return std::move(found.mapped());
}

void Forwarder::receive(metadata::NodeId from, ForwardReply reply) {
  std::optional<Pending> pending;
  {
    const base::MutexLock lock(mutex_);
    const auto link = links_.find(from);
    if (link == links_.end()) return;
    link->second.usable_until = base::steady_now() + kUsableAfterReply;
    pending = take(from, reply.id);
  }
  if (!pending) return;
  const std::size_t count = pending->partitions.size();
  if (reply.outcomes.size() != count)
    reply.outcomes.assign(count, retriable("the leader's reply does not match the request"));
  for (std::size_t i = 0; i < count; ++i)
    if (reply.outcomes[i]) reply.outcomes[i]->partition = pending->partitions[i];
  pending->done(std::move(reply.outcomes));
}

void Forwarder::fail_lost(const metadata::State& state) {
  const auto now = base::steady_now();
  fail_if([&](metadata::NodeId leader, const Pending& pending) {
    const auto node = state.nodes.find(leader);
    return now >= pending.deadline || node == state.nodes.end() || node->second.fenced ||
           node->second.epoch > pending.leader_node_epoch ||
           calls_.stream_breaks(leader) != pending.stream_breaks;
  });
}

void Forwarder::fail_all() {
  fail_if([](metadata::NodeId /*leader*/, const Pending& /*pending*/) { return true; });
}

void Forwarder::fail_if(const IsLost& is_lost) {
  std::vector<Pending> lost;
  {
    const base::MutexLock lock(mutex_);
    for (auto& [leader, link] : links_) {
      for (auto next = link.pending.begin(); next != link.pending.end();) {
        const auto current = next++;
        if (!is_lost(leader, current->second)) continue;
        link.usable_until = {};
        if (auto pending = take(leader, current->first)) lost.push_back(*std::move(pending));
      }
    }
  }
  for (const Pending& pending : lost)
    pending.done(AppendOutcomes(pending.partitions.size(),
                                retriable("the leader of the events' partition did not reply")));
}

}  // namespace lynxdb::cluster
