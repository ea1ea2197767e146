// What a node that starts is at, as it tells those who ask its HTTP port.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "server/starting.h"

namespace lynxdb::node {

using StartProgressPtr = std::shared_ptr<server::StartProgress>;

// For storage::StoreOptions::log_read.
std::function<void(std::uint64_t, std::uint64_t)> log_stage(StartProgressPtr progress);

}  // namespace lynxdb::node
