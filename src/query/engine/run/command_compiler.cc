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
Result<TransformPtr> transform_of_node(const spl2::Command& command,
                                       const CompileContext& context) {
  const spl2::CommandNode* const node = &command.node;
  if (const auto* search = std::get_if<spl2::SearchCommand>(node))
    return make_search(*search->expr, context.now_ns);
  if (const auto* where = std::get_if<spl2::WhereCommand>(node))
    return make_where(TRY(compile(*where->expr, context.now_ns, context.upstream_columns)));
  if (const auto* eval = std::get_if<spl2::EvalCommand>(node)) {
    std::vector<EvalAssignment> assignments;
    std::set<std::string> upstream = context.upstream_columns;
    for (const auto& assignment : eval->assignments) {
      assignments.push_back(
          {assignment.field, TRY(compile(*assignment.expr, context.now_ns, upstream))});
      upstream.insert(assignment.field);
    }
    return make_eval(std::move(assignments));
  }
  if (const auto* fields = std::get_if<spl2::FieldsCommand>(node)) return make_fields(*fields);
  if (const auto* rename = std::get_if<spl2::RenameCommand>(node)) return make_rename(*rename);
  if (const auto* rex = std::get_if<spl2::RexCommand>(node)) return make_rex(*rex);
  if (const auto* regex = std::get_if<spl2::RegexCommand>(node)) return make_regex(*regex);
  if (const auto* bin = std::get_if<spl2::BinCommand>(node)) return make_bin(*bin);
  if (const auto* lookup = std::get_if<spl2::LookupCommand>(node))
    return make_lookup(*lookup, context.lookups, context.command_span);
  const CommandDescriptor* descriptor = find_descriptor(command);
  return descriptor != nullptr ? descriptor->build_transform(context) : TransformPtr();
}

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

// Builds the operators that can refuse their command, without any rows.
Result<OperatorPtr> try_operator(const spl2::Command& command, const CompileContext& context,
                                 Execution& execution) {
  OperatorPtr none = make_multisearch({}, execution);
  if (const auto* eventstats = std::get_if<spl2::EventstatsCommand>(&command.node))
    return make_eventstats(std::move(none), *eventstats, context, execution);
  if (const auto* streamstats = std::get_if<spl2::StreamstatsCommand>(&command.node))
    return make_streamstats(std::move(none), *streamstats, context, execution);
  const CommandDescriptor* descriptor = find_descriptor(command);
  if (descriptor == nullptr || descriptor->traits().input != spl2::Traits::Input::kManyRows)
    return none;
  return descriptor->build_operator(std::move(none), context, execution);
}

}  // namespace

Result<TransformPtr> compile_transform(const spl2::Command& command,
                                       const CompileContext& context) {
  // Only a running query replaces the placeholders; as they are, they would match everything.
  if (!command.inner.empty())
    return Error{ErrorCode::kInvalidArgument, "a subsearch cannot be used here"};
  TransformPtr transform = TRY(transform_of_node(command, context));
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
  if (is_transform(command)) TRY(placed(transform_of_node(command, context), command.span));
  if (is_aggregating(command)) TRY(placed(compile_stage(command, context), command.span));
  TRY(placed(try_operator(command, context, execution), command.span));
  return {};
}

}  // namespace lynxdb::query
