// Quotas: the kind `key: NAME`, and the same settings in an index's definition.
#pragma once

#include "ingest/usage/limits.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kKeyKind;

// Reads ingest_rate, daily_bytes, max_queries and over_limit. Errors: kInvalidArgument.
Result<usage::LimitSettings> read_limit_settings(const Node& document);

// Of all stored definitions that this version can read.
usage::Limits stored_limits(const metadata::Records& records);

}  // namespace lynxdb::catalog
