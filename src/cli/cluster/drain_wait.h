// `lynxdb cluster drain --wait`: blocks until a node can be stopped.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

// How many replicas the node holds, according to the JSON of /cluster/status. nullopt if it is not
// a member.
std::optional<std::uint64_t> replicas_on_node(const std::string& status, const std::string& node);

// Polls until the node has no replicas or has been removed, for at most --timeout (default one
// hour). Failed requests are retried. Returns the exit code.
int wait_until_drained(const Session& session, const std::string& node);

}  // namespace lynxdb::cli
