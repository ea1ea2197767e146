#include "query/engine/run/command_compiler.h"

#include "platform/base/check.h"
#include "query/engine/operators/operators.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/batch_store.h"
#include "query/engine/run/lookup_session.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/error_place.h"
#include "query/expression/compile.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

// A transform from each command that has one; null for the others.
struct ToTransform {
  const CompileContext& context;

  template <typename T>
  Result<TransformPtr> operator()(const T&) const {
    return TransformPtr();
  }
  Result<TransformPtr> operator()(const spl2::SearchCommand& command) const {
    return make_search(*command.expr, context.now_ns);
  }
  Result<TransformPtr> operator()(const spl2::WhereCommand& command) const {
    return make_where(TRY(compile(*command.expr, context.now_ns, context.upstream_columns)));
  }
  Result<TransformPtr> operator()(const spl2::EvalCommand& command) const {
    std::vector<EvalAssignment> assignments;
    std::set<std::string> upstream = context.upstream_columns;
    for (const auto& assignment : command.assignments) {
      assignments.push_back(
          {assignment.field, TRY(compile(*assignment.expr, context.now_ns, upstream))});
      upstream.insert(assignment.field);
    }
    return make_eval(std::move(assignments));
  }
  Result<TransformPtr> operator()(const spl2::FieldsCommand& command) const {
    return make_fields(command);
  }
  Result<TransformPtr> operator()(const spl2::RenameCommand& command) const {
    return make_rename(command);
  }
  Result<TransformPtr> operator()(const spl2::RexCommand& command) const {
    return make_rex(command);
  }
  Result<TransformPtr> operator()(const spl2::DescriptorCommand& command) const {
    return descriptor_of(command).build_transform(context);
  }
  Result<TransformPtr> operator()(const spl2::LookupCommand& command) const {
    return make_lookup(command, context.lookups, context.command_span);
  }
  Result<TransformPtr> operator()(const spl2::RegexCommand& command) const {
    return make_regex(command);
  }
  Result<TransformPtr> operator()(const spl2::BinCommand& command) const {
    return make_bin(command);
  }
};

struct ToStage {
  const CompileContext& context;

  Result<StagePtr> operator()(const auto& command) const {
    if constexpr (requires { make_stage(command, context); }) return make_stage(command, context);
    return StagePtr();
  }
  Result<StagePtr> operator()(const spl2::DescriptorCommand& command) const {
    return descriptor_of(command).build_stage(context);
  }
};

struct Check {
  const CompileContext& context;
  Execution& execution;

  template <typename T>
  Result<> operator()(const T&) const {
    return {};
  }
  Result<> operator()(const spl2::DescriptorCommand& command) const {
    if (command.descriptor->traits().input != spl2::Traits::Input::kManyRows) return {};
    TRY(descriptor_of(command).build_operator(make_multisearch({}, execution), context, execution));
    return {};
  }
  Result<> operator()(const spl2::EventstatsCommand& command) const {
    TRY(make_eventstats(make_multisearch({}, execution), command, context, execution));
    return {};
  }
  Result<> operator()(const spl2::StreamstatsCommand& command) const {
    TRY(make_streamstats(make_multisearch({}, execution), command, context, execution));
    return {};
  }
};

}  // namespace

Result<TransformPtr> compile_transform(const spl2::Command& command,
                                       const CompileContext& context) {
  // Only a running query replaces the placeholders; as they are, they would match everything.
  if (!command.inner.empty())
    return Error{ErrorCode::kInvalidArgument, "a subsearch cannot be used here"};
  TransformPtr transform = TRY(std::visit(ToTransform{context}, command.node));
  LYNXDB_CHECK(transform != nullptr);
  return transform;
}

Result<StagePtr> compile_stage(const spl2::Command& command, const CompileContext& context) {
  StagePtr stage = TRY(std::visit(ToStage{context}, command.node));
  LYNXDB_CHECK(stage != nullptr);
  return stage;
}

Result<> check_command(const spl2::Command& command, const CompileContext& context,
                       Execution& execution) {
  // A query is valid whether or not its tables and its GeoIP database exist.
  if (spl2::looks_up_rows(command)) return {};
  if (execution.lookups != nullptr && spl2::traits_of(command).writes())
    return execution.lookups->check_write(command);
  if (is_transform(command))
    TRY(placed(std::visit(ToTransform{context}, command.node), command.span));
  if (is_aggregating(command)) TRY(placed(compile_stage(command, context), command.span));
  return placed(std::visit(Check{context, execution}, command.node), command.span);
}

}  // namespace lynxdb::query
