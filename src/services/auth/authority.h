// Keys and the audit log of one running server, with the work that they need in the background.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/key_mode.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/thread_pool.h"
#include "services/auth/audit_log.h"
#include "services/auth/keyring.h"
#include "services/auth/person.h"
#include "services/auth/role.h"
#include "services/auth/root_key.h"

namespace lynxdb::auth {

using Mode = metadata::KeyMode;
// The names of nodes, each with the mode that its settings ask for.
using ConfiguredModes = std::vector<std::pair<std::string, Mode>>;

// Thread-safe, but configure() and stop() are for one thread at a time.
class Authority {
 public:
  // What it refers to must outlive the authority.
  struct Options {
    metadata::MetadataStore& metadata;
    ingest::EventSink& sink;
    const base::Clock& clock;
    std::string node_name;
    base::Log log;
    RootKeyOptions root_key{};
    // Brings this node's metadata up to date, or fails within seconds. None: it always is.
    std::function<bool()> catch_up{};
    RoleCache::Parser read_role{};
    // Of the other nodes that answer. May block for seconds.
    std::function<ConfiguredModes()> ask_others{};
  };

  explicit Authority(Options options);
  ~Authority() { stop(std::chrono::nanoseconds(0)); }

  // What this node's settings ask for. It raises the stored mode and never lowers it. With keys on,
  // the first key is made if there is none: at once on a single server, in a cluster as soon as
  // that can agree on it.
  void configure(Mode mode) EXCLUDES(maintaining_);
  Mode configured_mode() const { return configured_; }
  // The stricter of the stored mode and the configured one.
  Mode mode() const;
  // False until this node has caught up with its cluster, whose mode may be stricter than mode().
  bool knows_mode() const { return has_caught_up_ || mode() == Mode::kEnforce; }
  // Blocks. Errors: kConflict (the settings of a node would raise it again), kUnavailable.
  Result<> store_mode(Mode mode);
  // Keys are enabled, but the root key has not been stored yet.
  bool awaits_first_key() const;
  // False while a key that this node does not know may be valid all the same.
  bool knows_keys() const {
    return !options_.catch_up || options_.clock.monotonic() < is_current_until_.load();
  }
  // True from a start or a pause of the process until it has caught up, or has tried for seconds.
  // The cluster does not wait for such a node, so any key that it knows may have been revoked.
  bool is_catching_up() const;

  Keyring& keys() { return keys_; }
  RoleSetPtr roles() const { return roles_.current(); }
  // `entries`: auth.groups, which has been validated.
  void set_group_rules(const std::vector<std::string>& entries) EXCLUDES(mutex_);
  GroupRulesPtr group_rules() const EXCLUDES(mutex_);
  // That the roles of a new key are defined. May wait for the metadata. Errors: kInvalidArgument.
  Result<> check_defined(const std::vector<std::string>& names) const;
  // Ends and audits Keyring::outdated(). Blocks. Errors: kUnavailable.
  Result<> follow_groups(std::string_view person, std::span<const std::string> groups);
  const std::shared_ptr<AuditLog>& audit() const { return audit_; }
  metadata::MetadataStore& store() const { return options_.metadata; }
  const base::Clock& clock() const { return options_.clock; }

  // Runs a change of keys on a thread that may block. False when too many wait; those that wait at
  // stop() are dropped.
  bool submit(std::function<void()> change);
  // Once no more requests come. Idempotent.
  void stop(std::chrono::nanoseconds patience);

 private:
  void maintain() EXCLUDES(maintaining_);
  // False if the process has been paused since the last call.
  bool note_running() REQUIRES(maintaining_);
  void make_root_key() REQUIRES(maintaining_);

  const Options options_;
  Keyring keys_;
  const RoleCache roles_;
  const std::shared_ptr<AuditLog> audit_;  // Requests that outlive the server hold it, too.
  std::atomic<Mode> configured_{Mode::kOff};
  std::atomic<bool> has_caught_up_{false};
  std::atomic<base::Clock::Monotonic> is_current_until_{};
  std::atomic<base::Clock::Monotonic> running_until_{};
  std::atomic<base::Clock::Monotonic> catches_up_until_{};
  std::atomic<bool> is_stopped_{false};
  mutable base::Mutex mutex_;
  GroupRulesPtr group_rules_ GUARDED_BY(mutex_) =
      std::make_shared<std::vector<config::GroupRule>>();
  base::Mutex maintaining_;
  std::optional<IssuedKey> root_draft_ GUARDED_BY(maintaining_);  // While it is being stored.
  bool has_root_key_ GUARDED_BY(maintaining_) = false;
  // Two, as the metadata may keep one waiting.
  base::PeriodicThread key_thread_;
  base::PeriodicThread audit_thread_;
  std::optional<base::ThreadPool> changes_;  // From the first configure() until stop().
};

}  // namespace lynxdb::auth
