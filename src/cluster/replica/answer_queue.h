// Answers with records that wait to be read and sent, one for each copy on another node.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "consensus/replication/ready.h"
#include "storage/store/wal/log_index.h"

namespace lynxdb::cluster {

// Two kinds take turns, so that neither waits for all of the other. Those whose records are in
// memory come first in, first out: nothing is committed before followers that keep up have it.
// Those that are read from disk come by their place there: nodes that were away ask for many
// partitions, which then go on side by side and are read together (storage/store/wal/log_reader.h).
// Not thread-safe.
class AnswerQueue {
 public:
  using Position = std::optional<storage::LogPosition>;  // Nothing: in memory.

  // Takes the place of one for the same copy: who asks again wants one answer.
  void push(replication::SendAnswer answer, const Position& position);
  std::optional<replication::SendAnswer> take();
  std::size_t size() const { return waiting_.size(); }

 private:
  struct Waiting {
    replication::SendAnswer answer;
    Position position;
  };
  std::deque<Waiting> waiting_;
  bool took_from_memory_ = false;
};

}  // namespace lynxdb::cluster
