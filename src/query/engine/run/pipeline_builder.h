// From plans to running operators: opens sources, CTEs and subsearches, and strings commands
// together.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/engine/plan/plan.h"
#include "query/engine/rows/batch_store.h"
#include "query/engine/run/open_shard.h"
#include "query/engine/run/profile.h"
#include "query/engine/run/query_hints.h"
#include "query/engine/run/query_options.h"
#include "query/engine/run/rereading.h"

namespace lynxdb::query {

// A deferred command, appendpipe or map.
bool runs_nested_commands(const spl2::Command& command);

// One per running query; outlives its operators (subsearches are opened late). Belongs to the
// query's thread, but for `progress`.
class PipelineBuilder {
 public:
  PipelineBuilder(std::shared_ptr<const spl2::Query> query, const QueryOptions& options,
                  OpenSource open, Execution& execution);

  Result<OperatorPtr> open_main();
  // Only what runs beside the main pipeline's source.
  Result<OpenShard> open_main_shard();
  // Compiles every pipeline as it was written, without opening anything: mistakes are found before
  // any output, in text order, and also where the optimiser would never look. Errors have a place.
  Result<> check();
  Shape main_shape() const;
  Source::Progress progress() const { return profile_.progress(); }
  std::vector<StepProfile> profile() const;
  // Each batch of the main pipeline's result, then nullopt: for hints().
  void see_result(const std::optional<event::EventBatch>& batch) { hints_.see_result(batch); }
  // What only shows when rows have been read; Execution has the others.
  std::vector<std::string> hints() const;
  // See format_hints.h. Where a field is missing, it reads a few stored events again.
  void add_format_hints(std::vector<std::string>& hints) const {
    hints_.add_format_hints(open_, hints);
  }

 private:
  using Sources = std::vector<spl2::SourceName>;

  // What the reader of a pipeline's rows wants of them.
  struct Reader {
    FieldSet needed = FieldSet::everything();
    bool any_order = false;
    TransformPtr filter{};  // May be null. Runs behind the last command if that is a worker's.
  };
  // The first commands of a plan, running.
  struct Opened {
    OperatorPtr rows;
    std::size_t commands = 0;
    std::shared_ptr<JoinAhead> join{};  // If the next one is a join.
  };

  Result<OperatorPtr> open_pipeline(const spl2::Pipeline& pipeline, const Reader& reader,
                                    const Sources& default_sources);
  // The pipeline itself if it has no subsearches in its expressions. Lives as long as the builder.
  Result<const spl2::Pipeline*> with_subsearch_results(const spl2::Pipeline& pipeline,
                                                       const Sources& default_sources);
  // Likewise, unless it reads a materialised view (plan/view_states.h).
  Result<const spl2::Pipeline*> with_view_states(const spl2::Pipeline& pipeline,
                                                 const Sources& default_sources);
  // Likewise, unless it has a command_to_survey() (plan/late_decoding.h).
  Result<const spl2::Pipeline*> with_wildcards_expanded(const spl2::Pipeline& pipeline,
                                                        const Sources& default_sources);
  // Runs commands[opened.commands, plan.late_end), and then builds whole events.
  Result<OperatorPtr> add_late_operators(const Plan& plan, Opened opened, LateFields late);
  // As far as workers can run the plan; `shard` runs its commands before `next`.
  Result<Opened> open_parallel(const Plan& plan, std::size_t next, OpenShard shard,
                               const TransformPtr& filter);
  Result<Opened> open_parallel_eventstats(const Plan& plan, std::size_t place, OpenShard shard,
                                          const TransformPtr& filter);
  OperatorPtr aggregate(const Plan& plan, std::size_t place, OpenShard shard);
  Rereading rereading(const Plan& plan, std::size_t place, const FieldSet& needed);
  // `input`: the shape that a pipeline which `continues` starts with.
  Result<> check_pipeline(const spl2::Pipeline& pipeline, const Sources& default_sources,
                          const Shape& input = {});
  // These two are in lookup_binding.cc.
  static Result<> check_single_writes(const spl2::Pipeline& pipeline);
  Result<> bind_tables(PlannedCommands& commands, FieldSet needed);
  Result<OpenShard> open_shard(const Plan& plan);
  Result<OperatorPtr> add_rereading(const Plan& plan, std::size_t i);
  Result<OperatorPtr> open_reading(const Sources& sources, const Reading& reading);
  Result<SourcePtr> open_source(const Plan& plan);
  Result<SourcePtr> open_stored(const Sources& names, const Plan& plan);
  Result<SourcePtr> open_cte(const std::string& name);
  OperatorPtr add_nested(const Plan& plan, std::size_t place, OperatorPtr input,
                         const FieldSet& needed);
  // Runs `commands` on `rows` as if they stood at `place` of the plan.
  Result<OperatorPtr> continue_pipeline(Plan plan, std::size_t place, OperatorPtr rows,
                                        const std::vector<spl2::Command>& commands,
                                        const FieldSet& needed);
  Result<OperatorPtr> add_operator(const Plan& plan, std::size_t i, OperatorPtr input,
                                   std::shared_ptr<JoinAhead> ahead);

  CompileContext context(const spl2::Command& command, const Shape& before) const;
  // The same of a plan's command, with what those behind it use of its rows.
  CompileContext context(const Plan& plan, std::size_t place) const;
  StepCountersPtr step(const spl2::Command& command, std::string where);

  const std::shared_ptr<const spl2::Query> query_;
  const CteShapes ctes_;
  const bool searches_other_scans_;  // See plan/attached_values.h.
  const QueryOptions options_;
  const OpenSource open_;
  Execution& execution_;
  std::map<std::string, std::shared_ptr<BatchStore>> stores_;
  std::deque<spl2::Pipeline> bound_;  // Made by with_subsearch_results().
  std::vector<std::unique_ptr<PipelineBuilder>> readings_;
  bool is_reading_ = false;                         // One of another builder's readings_.
  std::optional<std::vector<std::string>> series_;  // Reading::series
  decltype(Reading::shared_series) shared_series_;
  std::shared_ptr<const ViewSchema> main_view_;  // Null: the main pipeline reads none.
  RemoteGroups* remote_groups_ = nullptr;        // Of the source opened last.
  std::optional<LateFields> late_;               // Likewise.
  QueryProfile profile_;
  QueryHints hints_;
};

}  // namespace lynxdb::query
