// Runs the part of a pipeline that was sent to where its rows are, for another node.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/run/query_options.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::query {

// Runs shard_text over what `open` opens and gives the groups in blocks (encode_groups). `take`:
// false ends it early. Gives the hints, and sets `steps` if it is given. Errors: those of engine.h.
Result<std::vector<std::string>> run_shard(const ScanRequest& scan, const QueryOptions& options,
                                           OpenSource open,
                                           const std::function<bool(std::string)>& take,
                                           std::vector<StepRows>* steps = nullptr);

// The same as a step of `parent`, whose memory, spill space and deadline it shares. `text` gets
// neither a time range nor the time: see cacheable_shard().
Result<std::vector<std::string>> run_subshard(const std::string& text, base::FeatureLevel level,
                                              Execution& parent, std::size_t threads,
                                              OpenSource open,
                                              const std::function<bool(std::string)>& take);

}  // namespace lynxdb::query
