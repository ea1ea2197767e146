// Ingest pipelines: `pipeline: NAME`, with `match` and `steps`.
#pragma once

#include <string_view>
#include <vector>

#include "ingest/pipelines/spec.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kPipelineKind;

// Errors: kInvalidArgument.
Result<pipelines::Spec> read_pipeline(std::string_view text);
// All stored pipelines. Errors: kInvalidArgument, perhaps for one that a later version wrote.
Result<std::vector<pipelines::Spec>> stored_pipelines(const metadata::Records& records);

}  // namespace lynxdb::catalog
