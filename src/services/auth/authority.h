// Keys and the audit log of one running server, with the work that they need in the background.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/periodic_thread.h"
#include "platform/base/thread_pool.h"
#include "services/auth/audit_log.h"
#include "services/auth/keyring.h"
#include "services/auth/role.h"
#include "services/auth/root_key.h"

namespace lynxdb::auth {

enum class Mode : std::uint8_t { kOff, kObserve, kEnforce };
std::string_view to_string(Mode mode);

// Thread-safe, but set_mode() and stop() are for one thread at a time.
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
  };

  explicit Authority(Options options);
  ~Authority() { stop(std::chrono::nanoseconds(0)); }

  // The first mode other than kOff makes the first key, if there is none: at once on a single
  // server, in a cluster as soon as that can agree on it.
  void set_mode(Mode mode);
  Mode mode() const { return mode_; }
  // Keys are enabled, but the root key has not been stored yet.
  bool awaits_first_key() const;
  // False while a key that this node does not know may be valid all the same.
  bool knows_keys() const {
    return !options_.catch_up || options_.clock.monotonic() < is_current_until_.load();
  }

  Keyring& keys() { return keys_; }
  RoleSetPtr roles() const { return roles_.current(); }
  // That the roles of a new key are defined. May wait for the metadata. Errors: kInvalidArgument.
  Result<> check_defined(const std::vector<std::string>& names) const;
  const std::shared_ptr<AuditLog>& audit() const { return audit_; }
  const base::Clock& clock() const { return options_.clock; }

  // Runs a change of keys on a thread that may block. False when too many wait; those that wait at
  // stop() are dropped.
  bool submit(std::function<void()> change);
  // Once no more requests come. Idempotent.
  void stop(std::chrono::nanoseconds patience);

 private:
  void maintain();
  void make_root_key();

  const Options options_;
  Keyring keys_;
  const RoleCache roles_;
  const std::shared_ptr<AuditLog> audit_;  // Requests that outlive the server hold it, too.
  std::atomic<Mode> mode_{Mode::kOff};
  std::atomic<base::Clock::Monotonic> is_current_until_{};
  std::atomic<bool> is_stopped_{false};
  std::optional<IssuedKey> root_draft_;  // Until it is stored, or not needed.
  // Two, as the metadata may keep one waiting.
  base::PeriodicThread key_thread_;
  base::PeriodicThread audit_thread_;
  std::optional<base::ThreadPool> changes_;  // From the first mode with keys until stop().
};

}  // namespace lynxdb::auth
