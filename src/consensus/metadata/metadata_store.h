// Where the agreed state lives: an ordered log of commands, and the state that they make. A log
// file on a single node (local_metadata.h), a Raft group in a cluster.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "consensus/metadata/command.h"
#include "consensus/metadata/state.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// Where earlier commands and states are kept: on this node's disk, or outside the nodes.
enum class History : std::uint8_t { kOwn, kShared };

// Thread-safe.
class MetadataStore {
 public:
  virtual ~MetadataStore() = default;

  // Returns once the command is durable and applied, with the state that holds it.
  // kConflict: refused, nothing changed. kUnavailable, kTimeout, kIo: unknown; it may be applied
  // later, or be found applied after a restart. Look at state() before trying again.
  virtual Result<StatePtr> propose(const Command& command) = 0;

  // Encoded, a command may have so many bytes.
  virtual std::size_t command_bytes_max() const { return std::size_t{4} << 20U; }

  // Why no command can be taken any more, until a person acts; or nothing.
  virtual Result<> health() const = 0;

  // Replaces that history with a snapshot of the current state, so that deleted records are really
  // gone. Only the leader can do it for kShared. Errors: kUnavailable, kTimeout, kIo; try again.
  virtual Result<> forget_history(History /*which*/) { return {}; }

  // The newest applied state. Never null; never goes back.
  virtual StatePtr state() const = 0;

  // The state as soon as its version is above `version`; what there is when `timeout` passes first.
  virtual StatePtr wait_beyond(Version version, std::chrono::milliseconds timeout) const = 0;
};

// Proposes ChangeRecords. Errors: those of propose(); kInvalidArgument if it is too large.
Result<StatePtr> change_records(MetadataStore& store, std::vector<RecordChange> changes);

}  // namespace lynxdb::metadata
