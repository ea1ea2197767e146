// For tests, fuzzers and the simulator: messages as text.
#pragma once

#include <fmt/format.h>

#include <string>
#include <variant>

#include "consensus/raft/message.h"

namespace lynxdb::raft {

inline std::string trace_text(EntryId id) {
  return fmt::format("{}@{}", id.index, id.term.value());
}

inline std::string trace_text(const VoteRequest& request) {
  return fmt::format("{}{} last {}", request.pre_vote ? "pre-vote?" : "vote?",
                     request.transfer ? " (transfer)" : "", trace_text(request.last));
}

inline std::string trace_text(const VoteReply& reply) {
  return fmt::format("{}: {}", reply.pre_vote ? "pre-vote" : "vote", reply.granted ? "yes" : "no");
}

inline std::string trace_text(const AppendRequest& append) {
  std::string entries;
  for (const Entry& entry : append.entries) entries += " " + trace_text(entry.id());
  return fmt::format("append after {} commit {} round {} tick {}:{}", trace_text(append.previous),
                     append.commit, append.stamp.round, append.stamp.tick, entries);
}

inline std::string trace_text(const AppendReply& reply) {
  if (reply.accepted) return fmt::format("appended up to {}", reply.index);
  return fmt::format("refused after {}, hint {}", reply.index, trace_text(reply.hint));
}

inline std::string trace_text(const StaleTerm& /*reply*/) { return "stale term"; }

inline std::string trace_text(const SnapshotChunk& chunk) {
  return fmt::format("snapshot {} bytes {}+{} of {}", trace_text(chunk.meta.last), chunk.offset,
                     chunk.data.size(), chunk.meta.size_bytes);
}

inline std::string trace_text(const SnapshotReply& reply) {
  return fmt::format("snapshot {} received {}", trace_text(reply.snapshot), reply.received_bytes);
}

inline std::string trace_text(const TimeoutNow& /*request*/) { return "timeout now"; }

inline std::string trace_text(const ReadRequest& request) {
  return fmt::format("read {}{}", request.id, request.mode == ReadMode::kLease ? " (lease)" : "");
}

inline std::string trace_text(const ReadReply& reply) {
  return fmt::format("read {} at {}", reply.id, reply.index);
}

// One line for traces.
inline std::string describe(const Message& message) {
  const std::string body =
      std::visit([](const auto& one) { return trace_text(one); }, message.body);
  return fmt::format("{} -> {} term {}: {}", message.from.value(), message.to.value(),
                     message.term.value(), body);
}

}  // namespace lynxdb::raft
