// When a store that was in use at feature level 8 rose above it. The record is part of the
// replicated state, so every release must write it.
#pragma once

#include <cstdint>

#include "consensus/metadata/records.h"

namespace lynxdb::metadata {

// 0 if it never was at level 8.
std::int64_t left_level_8_ns(const Records& records);

// Errors: those of Records::with().
Result<Records> with_level_8_left(const Records& records, std::int64_t at_ns);

}  // namespace lynxdb::metadata
