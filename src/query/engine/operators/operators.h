// Every operator of the engine, one maker each. Each has a file of its own: <name>.cc.
//
// Makers take the checked syntax tree of their command; errors are kInvalidArgument with a message
// for the user. Every operator takes its memory from execution.memory and spills to
// execution.spill, or ends with kOutOfBudget naming limit and command; each looks at
// execution.cancellation at least once a batch.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/groups/compile_context.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// What expressions make of a batch is taken from the query's memory; see ExpressionMemory.
Result<event::EventBatch> apply_within(const std::vector<TransformPtr>& transforms,
                                       event::EventBatch batch, Execution& execution,
                                       std::size_t bytes_before = 0);
OperatorPtr make_transform_operator(OperatorPtr input, std::vector<TransformPtr> transforms,
                                    Execution& execution);
OperatorPtr make_head(OperatorPtr input, std::uint64_t count);  // Stops pulling when it has enough.
OperatorPtr make_tail(OperatorPtr input, std::uint64_t count, Execution& execution);
enum class Ties : std::uint8_t { kAsTheyCame, kReversed };
// `limit`: only the first rows are wanted (sort | head N): keeps that many in memory, exact.
OperatorPtr make_sort(OperatorPtr input, std::vector<spl2::SortKey> keys,
                      std::optional<std::uint64_t> limit, Execution& execution,
                      Ties ties = Ties::kAsTheyCame);
OperatorPtr make_dedup(OperatorPtr input, const spl2::DedupCommand& command, Execution& execution);
OperatorPtr make_fillnull_all(OperatorPtr input, const spl2::FillnullCommand& command,
                              Execution& execution);  // Without fields: blocking.
OperatorPtr make_reverse(OperatorPtr input, Execution& execution);
// `filter`, unless null, leaves out rows that the join does not need. It may run beside the
// workers.
using OpenRightSide = std::function<Result<OperatorPtr>(TransformPtr filter)>;
class JoinAhead;  // join_ahead.h
struct JoinPlace {
  std::shared_ptr<JoinAhead> ahead{};  // Unless null, the last step that makes the left rows.
  bool is_read_whole = false;          // No `head` behind it spares most of the left rows.
};
Result<OperatorPtr> make_join(OperatorPtr left, const OpenRightSide& open_right,
                              const spl2::JoinCommand& command, Execution& execution,
                              JoinPlace place = {});
// Opened when the rows before it are done.
using OpenPipeline = std::function<Result<OperatorPtr>()>;
OperatorPtr make_append(OperatorPtr input, OpenPipeline sub, Execution& execution);
OperatorPtr make_multisearch(std::vector<OpenPipeline> subs, Execution& execution);
// Opened when its first rows are asked for.
inline OperatorPtr make_deferred(OpenPipeline open, Execution& execution) {
  return make_multisearch({std::move(open)}, execution);
}
inline constexpr std::uint64_t kContextMatchesMax = 1000;
// `input`: events, newest first. Those that pass all `filters` are the matches.
OperatorPtr make_context(OperatorPtr input, std::vector<TransformPtr> filters,
                         const spl2::ContextCommand& command, Execution& execution);
Result<OperatorPtr> make_transaction(OperatorPtr input, const spl2::TransactionCommand& command,
                                     const CompileContext& context, Execution& execution);
OperatorPtr make_xyseries(OperatorPtr input, const spl2::XyseriesCommand& command,
                          Execution& execution);
OperatorPtr make_makeresults(std::uint64_t count, Execution& execution);
// What make_streamstats() gives if command.shares_window().
Result<OperatorPtr> make_shared_window_streamstats(OperatorPtr input,
                                                   const spl2::StreamstatsCommand& command,
                                                   const CompileContext& context,
                                                   Execution& execution);
Result<OperatorPtr> make_eventstats(OperatorPtr input, const spl2::EventstatsCommand& command,
                                    const CompileContext& context, Execution& execution);
Result<OperatorPtr> make_streamstats(OperatorPtr input, const spl2::StreamstatsCommand& command,
                                     const CompileContext& context, Execution& execution);

}  // namespace lynxdb::query
