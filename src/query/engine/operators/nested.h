// Operators that build further operators while they run: deferred commands, appendpipe and map.
#pragma once

#include <functional>
#include <vector>

#include "query/engine/operators/operators.h"
#include "query/spl2/expansion/deferred.h"

namespace lynxdb::query {

// Runs commands on the rows of `input`.
using ContinuePipeline =
    std::function<Result<OperatorPtr>(OperatorPtr input, const std::vector<spl2::Command>&)>;
using OpenSearch = std::function<Result<OperatorPtr>(const spl2::PipelinePtr&)>;

inline constexpr std::size_t kDeferredColumnsMax = 10'000;
inline constexpr std::uint64_t kMapSearchesMax = 1'000;

// If the command needs facts about its rows, they are spooled first. `searched`: the time range.
OperatorPtr make_deferred_command(OperatorPtr input, const spl2::Command& command,
                                  spl2::TimeBounds searched, ContinuePipeline run,
                                  Execution& execution);
// Its expansion for these rows, which are read and dropped. It must need only their columns.
Result<std::vector<spl2::Command>> expand_for_rows(const spl2::Command& command, Operator& rows);
OperatorPtr make_appendpipe(OperatorPtr input, const spl2::AppendpipeCommand& command,
                            ContinuePipeline run, Execution& execution);
OperatorPtr make_map(OperatorPtr input, const spl2::Command& command, OpenSearch open,
                     Execution& execution);

}  // namespace lynxdb::query
