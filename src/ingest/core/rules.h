// Which rules turn a request into events.
//
// Feature level 8 changed how hosts are chosen, how lines are joined and what records contain. All
// of these decide under which id, and in which partition, a retry is looked up. store_once.h keeps
// a request that is sent on both sides of the change from being stored twice.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

namespace lynxdb::ingest {

// What a probe found of one request. Parts of a request take turns, so it needs no lock.
struct EarlierAttempt {
  bool has_batch = false;  // Some of the batch is stored under the legacy rules.
  std::unordered_map<std::string, std::uint32_t> partition_of_event;  // Event ids that are stored.
};

struct Rules {
  enum class Kind : std::uint8_t {
    kCurrent,
    // Below level 8. Leaders refuse it once the level has risen, as a probe may have missed it.
    kLegacy,
    // Legacy rules for a batch of which no attempt will use the current ones.
    kPinnedLegacy,
    // Legacy rules, but the sink stores nothing and fills in `earlier`.
    kProbe,
  };

  Kind kind = Kind::kCurrent;
  bool container_sources = false;  // ingest.source_names
  std::shared_ptr<EarlierAttempt> earlier{};

  bool is_legacy() const { return kind != Kind::kCurrent; }
  bool is_probe() const { return kind == Kind::kProbe; }
};

// Where a store stands with respect to feature level 8.
struct UpgradeStatus {
  bool is_pending = false;
  std::int64_t upgraded_ns = 0;  // 0: pending, or the store was created at that level.
};

// What applies to requests that arrive now.
struct RulesInForce {
  Rules current;
  bool is_legacy = false;
  bool needs_probe = false;  // Ids that were stored under the legacy rules are still remembered.

  // For a batch that only this process repeats, or nobody.
  Rules pinned() const { return is_legacy ? Rules{.kind = Rules::Kind::kPinnedLegacy} : current; }
};

}  // namespace lynxdb::ingest
