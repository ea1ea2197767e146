#include "query/views/projection.h"

#include "query/engine/run/command_compiler.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/groups/keys/overflow_escape.h"
#include "query/views/matching.h"

namespace lynxdb::views {
namespace {

constexpr std::string_view kWasEscapedField = "_escaped#";

// Null if no row has an escaped key.
event::ColumnPtr find_escaped_rows(const Rows& rows, std::size_t keys) {
  std::vector<std::uint8_t> flags;
  for (std::size_t key = 0; key < keys; ++key) {
    const event::ColumnPtr stored = rows.column_or_nulls(key_field(key));
    if (query::unescape_overflow_keys(stored) == stored) continue;
    flags.resize(rows.rows());
    for (std::size_t row = 0; row < flags.size(); ++row)
      if (query::is_escaped_overflow_key(stored->view(row))) flags[row] = 1;
  }
  return flags.empty() ? nullptr : event::Column::bools(std::move(flags));
}

// Only in the rows that had an escape, so that the overflow group stays what it is.
void escape_keys_again(Rows& rows, std::size_t keys) {
  const event::ColumnPtr flags = rows.column_or_nulls(kWasEscapedField);
  if (flags->kind() != event::Kind::kBool) return;
  for (std::size_t key = 0; key < keys; ++key) {
    const event::ColumnPtr plain = rows.column_or_nulls(key_field(key));
    const event::ColumnPtr escaped = query::escape_overflow_keys(plain);
    event::ColumnBuilder chosen;
    for (std::size_t row = 0; row < rows.rows(); ++row)
      chosen.append((flags->bool_values()[row] != 0 ? escaped : plain)->view(row));
    rows.set(key_field(key), chosen.finish());
  }
}

}  // namespace

Result<Projection> Projection::make(const Layout& from, const Layout& to,
                                    std::vector<spl2::Command> commands,
                                    const std::vector<spl2::ExprPtr>& keys) {
  Projection projection;
  projection.input_keys_ = from.keys.size();
  projection.output_keys_ = keys.size();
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
    keys.push_back(same == nullptr ? nullptr : spl2::field_node(same->output));
  }
  return make(before, layout, {}, keys);
}

Result<Rows> Projection::apply(const Rows& rows) const {
  Rows result(rows.rows());
  for (const auto& [from, to] : inputs_) result.set(to, shown_column(rows, from));
  if (const event::ColumnPtr flags = find_escaped_rows(rows, input_keys_))
    result.set(kWasEscapedField, flags);
  for (const query::TransformPtr& transform : transforms_)
    if (result.rows() > 0) result = TRY(transform->apply(std::move(result)));
  escape_keys_again(result, output_keys_);
  return result;
}

}  // namespace lynxdb::views
