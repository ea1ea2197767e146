#include "query/views/projection.h"

#include "query/engine/run/command_compiler.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/views/matching.h"

namespace lynxdb::views {

Result<Projection> Projection::make(const Layout& from, const Layout& to,
                                    std::vector<spl2::Command> commands,
                                    const std::vector<spl2::ExprPtr>& keys) {
  Projection projection;
  projection.inputs_.emplace_back(event::kTime, event::kTime);
  if (!from.bucket_column.empty())
    projection.inputs_.emplace_back(event::kTime, from.bucket_column);
  for (std::size_t i = 0; i < from.keys.size(); ++i)
    projection.inputs_.emplace_back(key_field(i), from.keys[i].output);
  for (std::size_t i = 0; i < to.states.size(); ++i)
    if (const auto state = find_state(from, to.states[i]))
      projection.inputs_.emplace_back(query::state_field(*state), query::state_field(i));
  spl2::EvalCommand eval;
  for (std::size_t i = 0; i < keys.size(); ++i)
    if (keys[i] != nullptr) eval.assignments.push_back({key_field(i), keys[i], {}});
  eval.assignments.push_back({std::string(event::kTime), bucket_expr(to.buckets), {}});
  commands.push_back({.node = std::move(eval), .name = "eval"});
  for (const spl2::Command& command : commands)
    projection.transforms_.push_back(TRY(query::compile_transform(command, {})));
  return projection;
}

Result<Projection> Projection::from_parent(const Layout& layout) {
  std::vector<spl2::ExprPtr> keys;
  for (const spl2::ByKey& key : layout.keys) keys.push_back(key.expr);
  return make(*layout.parent, layout, layout.transforms, keys);
}

Result<Projection> Projection::from_version(const Layout& before, const Layout& layout) {
  std::vector<spl2::ExprPtr> keys;
  for (const spl2::ByKey& key : layout.keys) {
    const spl2::ByKey* same = find_key(before, key);
    keys.push_back(same == nullptr ? nullptr : field_expr(same->output));
  }
  return make(before, layout, {}, keys);
}

Result<Rows> Projection::apply(const Rows& rows) const {
  Rows result(rows.rows());
  for (const auto& [from, to] : inputs_) result.set(to, column_or_nulls(rows, from));
  for (const query::TransformPtr& transform : transforms_)
    if (result.rows() > 0) result = TRY(transform->apply(std::move(result)));
  return result;
}

}  // namespace lynxdb::views
