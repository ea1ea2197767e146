// The `limits` member of /api/v1/status.
#pragma once

#include <cstddef>
#include <span>

#include "data/event/json_writer.h"
#include "platform/base/limit_hits.h"

namespace lynxdb::server {

// `indexes`: how many are stored, including the server's own.
void write_limit_status(event::JsonWriter& out, std::span<const base::LimitHit> hits,
                        std::size_t indexes);

}  // namespace lynxdb::server
