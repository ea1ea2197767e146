// How many connections each listener may hold, so that all of them together leave file descriptors
// for flushes, queries, the object store and other nodes. The shares are equal and fixed, so a
// flood on one port cannot close another.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/problems.h"
#include "platform/config/server_config.h"

namespace lynxdb::server {

// Thread-safe.
class ConnectionLimit {
 public:
  // Raises the process's soft limit on open files as far as `config` needs, and returns it.
  static std::uint64_t raise_file_limit(const config::ServerConfig& config);

  ConnectionLimit(const config::ServerConfig& config, std::uint64_t file_limit,
                  const base::Clock& clock = base::real_clock());

  std::uint64_t per_listener() const { return per_listener_; }
  // Says so if the file limit allows fewer than http.max_connections; otherwise "".
  std::string warning() const;
  // How to allow more connections.
  std::string advice() const;

  // A listener has refused or closed a connection because it was full.
  void note_reached();
  // For a minute after that.
  std::optional<base::Problem> problem() const;

 private:
  const base::Clock& clock_;
  const std::uint64_t configured_;
  const std::uint64_t file_limit_;
  const std::uint64_t files_needed_;
  const std::uint64_t per_listener_;
  std::atomic<base::Clock::Monotonic> reported_until_{base::Clock::Monotonic::min()};
};

}  // namespace lynxdb::server
