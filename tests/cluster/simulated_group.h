// A metadata group in one thread: real Raft cores and the real state machine, over a network and
// disks that take no time. It counts what the members send.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "consensus/metadata/command.h"
#include "consensus/raft/message_codec.h"
#include "consensus/raft/raft.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"

namespace lynxdb::simulation {

struct Traffic {
  std::uint64_t commands = 0;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
};

class SimulatedGroup {
 public:
  static constexpr int kTicksPerSecond = 100;

  explicit SimulatedGroup(std::uint64_t founders) {
    raft::Restored restored;
    for (std::uint64_t i = 1; i <= founders; ++i)
      restored.snapshot.configuration.voters.emplace_back(i);
    for (std::uint64_t i = 1; i <= founders; ++i) start(raft::NodeId(i), restored);
  }

  const metadata::State& state() const { return state_; }
  Traffic take_traffic() { return std::exchange(traffic_, {}); }
  const raft::Configuration& members() { return core(leader()).configuration(); }

  void add_learner(raft::NodeId id) {
    start(id, {});
    change({raft::MembershipChange::Kind::kAddLearner, id});
  }
  void set_running(raft::NodeId id, bool is_running) { members_.at(id).is_running = is_running; }

  void change(const raft::MembershipChange& change) {
    LYNXDB_CHECK(core(leader()).change_membership(change).has_value());
    deliver();
  }

  void propose(const metadata::Command& command) {
    std::string bytes;
    metadata::encode(command, bytes);
    const metadata::Version before = state_.version;
    LYNXDB_CHECK(core(leader()).propose(std::make_shared<const std::string>(bytes)).has_value());
    deliver();
    LYNXDB_CHECK(state_.version == before + 1);
    ++traffic_.commands;
  }

  void run_ticks(int ticks) {
    for (; ticks > 0; --ticks) {
      for (auto& [id, member] : members_)
        if (member.is_running) member.core.tick();
      deliver();
    }
  }

  // Waits for an election if necessary.
  raft::NodeId leader() {
    for (int tick = 0; tick < 10 * kTicksPerSecond; ++tick, run_ticks(1))
      for (auto& [id, member] : members_)
        if (member.is_running && member.core.role() == raft::Role::kLeader) return id;
    base::check_failed(__FILE__, __LINE__, "no leader was elected");
  }

  // Every running member has applied the same commands.
  bool agrees() const {
    for (const auto& [id, member] : members_)
      if (member.is_running && member.digest != digest_) return false;
    return true;
  }

 private:
  struct Member {
    raft::Raft core;
    bool is_running = true;
    std::uint64_t digest = 0;
  };

  raft::Raft& core(raft::NodeId id) { return members_.at(id).core; }

  void start(raft::NodeId id, const raft::Restored& restored) {
    raft::Options options;
    options.id = id;
    members_.emplace(
        id, Member{raft::Raft::create(options, raft::Random(id.value()), restored).value()});
  }

  void deliver() {
    for (auto& [id, member] : members_)
      if (member.is_running) carry_out(member);
    for (std::string bytes; !network_.empty(); network_.pop_front(), bytes.clear()) {
      Member& to = members_.at(network_.front().to);
      if (!to.is_running) continue;
      raft::encode(network_.front(), bytes);
      ++traffic_.messages;
      traffic_.bytes += bytes.size();
      to.core.receive(std::move(network_.front()));
      carry_out(to);
    }
  }

  void carry_out(Member& member) {
    while (auto ready = member.core.take_ready()) {
      for (auto* messages : {&ready->messages, &ready->messages_after_sync})
        for (raft::Message& message : *messages) network_.push_back(std::move(message));
      member.core.persisted(ready->sequence);
      for (const raft::Entry& entry : ready->committed) apply(member, entry);
      if (!ready->committed.empty()) member.core.applied(ready->committed.back().index);
    }
  }

  // Only the first member to commit an entry runs the state machine. The others keep a digest.
  void apply(Member& member, const raft::Entry& entry) {
    if (entry.kind != raft::EntryKind::kCommand) return;
    member.digest = member.digest * 31 + base::crc32c(*entry.payload);
    if (entry.index <= applied_) return;
    applied_ = entry.index;
    digest_ = member.digest;
    state_ =
        metadata::apply_command(state_, metadata::decode_command(*entry.payload).value()).value();
  }

  std::map<raft::NodeId, Member> members_;
  std::deque<raft::Message> network_;
  metadata::State state_;
  raft::Index applied_ = 0;
  std::uint64_t digest_ = 0;
  Traffic traffic_;
};

}  // namespace lynxdb::simulation
