// lynxdb ingest --follow s3://... (docs/guide/buckets.md).
#pragma once

#include "cli/session.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

// Follows the first positional argument until a signal stops it.
Result<> follow_bucket(const Session& session);

}  // namespace lynxdb::cli
