// What a person may ask of a cluster, behind POST and DELETE /cluster/...
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::server {

struct ClusterWish {
  enum class Kind : std::uint8_t {
    kRebalance,    // Spread copies and leaders evenly, once.
    kDrain,        // `node` gives its copies away, and is forgotten when it stops.
    kKeep,         // `node` shall not drain any more.
    kRemove,       // Forget `node`, which does not run.
    kRecover,      // `node` leads `partition` though it may lack events ("": the best log).
    kListSalvage,  // These three are about the events that replicas have set aside.
    kRestoreSalvage,
    kDiscardSalvage,
    kReplication,  // Change `replication_factor`, `min_isr` or both.
  };
  Kind kind = Kind::kRebalance;
  std::string node;
  std::optional<std::uint32_t> partition{};  // Empty: all that have no leader.
  bool force = false;                        // kRemove: give up the copies that it has.
  bool dry_run = false;                      // Only say what would be done.
  // kReplication: 0 keeps the current value.
  std::uint32_t replication_factor = 0;
  std::uint32_t min_isr = 0;
};

// How a partition shall be kept: its nodes, and who leads.
struct PlannedMove {
  std::uint32_t partition = 0;
  std::vector<std::string> from;
  std::vector<std::string> to;
  std::string leader;
};

struct SalvagedEvents {
  std::string node;
  std::uint32_t partition = 0;
  std::uint64_t events = 0;
  std::string state;  // "kept", "restoring" or "discarding".
};

struct ClusterPlan {
  std::vector<PlannedMove> moves;  // By partition; those that change.
  std::string note;                // For people: what happens next.
  std::optional<std::vector<SalvagedEvents>> salvage{};
};

// Thread-safe.
class ClusterAdmin {
 public:
  virtual ~ClusterAdmin() = default;
  // `done` is called once, on another thread. Errors: kNotFound (no such node or partition),
  // kConflict (what is in the way), kUnavailable (nobody leads the metadata), kOverloaded.
  using Done = std::function<void(Result<ClusterPlan>)>;
  virtual void carry_out(ClusterWish wish, Done done) = 0;
};

}  // namespace lynxdb::server
