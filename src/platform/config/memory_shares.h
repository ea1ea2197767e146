// How a server divides the memory that it may use (docs/guide/sizing.md#memory).
#pragma once

#include <cstdint>

#include "platform/config/server_config.h"

namespace lynxdb::config {

// Lowers the defaults of the memory settings to their shares of `config.memory_bytes`. Values that
// were set above their shares divide what the others leave, and `config.memory_warning` names those
// that did not fit. Settings that reload never change those that do not.
void fit_to_memory(const Settings& settings, ServerConfig& config);

// The limits that have no setting.
struct MemoryShares {
  std::uint64_t request_bodies_bytes = 0;
  std::uint64_t job_results_bytes = 0;
  std::uint64_t retry_ids_bytes = 0;
  std::uint64_t segment_descriptions_bytes = 0;
  // Of the replication buffer, the reads of each merge, and the index of the disk cache.
  std::uint64_t buffer_bytes = 0;
};
MemoryShares memory_shares(const ServerConfig& config);

}  // namespace lynxdb::config
