// Which rules turn a request into events.
//
// Feature level 8 changed how hosts are chosen, how lines are joined and what records contain, and
// level 9 where lines end and which fields they have. All of these decide under which id, and in
// which partition, a retry is looked up. store_once.h keeps a request that is sent on both sides of
// a change from being stored twice.
//
// Level 9 is the last version: records, framing, routing and the uncorrected batch are frozen. Fix
// field extraction with corrections (corrections.h), which a retry's identity does not include.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

namespace lynxdb::ingest {

// What probes found of one request. Parts of a request take turns, so it needs no lock.
struct EarlierAttempt {
  bool has_batch = false;  // Some of the batch is stored under the rules of the last probe.
  std::unordered_map<std::string, std::uint32_t> partition_of_event;  // Event ids that are stored.
};

struct Rules {
  // The first, called legacy, also applies to all lower feature levels.
  enum class Version : std::uint8_t { kLevel7, kLevel8, kLevel9 };
  enum class Use : std::uint8_t {
    // No attempt of the batch will use newer rules.
    kPinned,
    // Leaders refuse it once the level has risen, as a probe may have missed it.
    kUntilReplaced,
    // The sink stores nothing and fills in `earlier`.
    kProbe,
  };

  Version version = Version::kLevel9;
  Use use = Use::kPinned;
  bool container_sources = false;  // ingest.source_names
  bool has_level_10 = true;
  std::shared_ptr<EarlierAttempt> earlier{};

  bool corrects() const { return has_level_10 && version == Version::kLevel9; }
  bool is_legacy() const { return version == Version::kLevel7; }
  bool is_before_level_9() const { return version != Version::kLevel9; }
  bool is_probe() const { return use == Use::kProbe; }
};

// Where a store stands with respect to those changes.
struct UpgradeStatus {
  Rules::Version version = Rules::Version::kLevel9;
  // When it left the rules of level 7, and those of level 8. 0: it still has them, or never had.
  std::int64_t left_level_7_ns = 0;
  std::int64_t left_level_8_ns = 0;
  bool has_level_10 = true;  // Only matters with the rules of level 9.
};

// What applies to requests that arrive now.
struct RulesInForce {
  Rules current;  // Those of level 8 while `is_legacy`.
  bool is_legacy = false;
  // Ids that were stored under these rules are still remembered.
  bool probes_level_7 = false;
  bool probes_level_8 = false;

  // For a batch that only this process repeats, or nobody.
  Rules pinned() const { return is_legacy ? Rules{.version = Rules::Version::kLevel7} : current; }
};

}  // namespace lynxdb::ingest
