#include "query/views/key_filter.h"

#include <algorithm>
#include <numeric>

#include "query/engine/run/command_compiler.h"
#include "query/engine/run/shard_text.h"

namespace lynxdb::views {
namespace {

constexpr std::string_view kRowNumberField = "_row#";

// The key whose value is that field of the stored events.
std::optional<std::size_t> key_of_field(const Layout& layout, std::string field) {
  if (layout.parent) {
    const auto of_parent = key_of_field(*layout.parent, field);
    if (!of_parent) return std::nullopt;
    field = layout.parent->keys[*of_parent].output;
  }
  query::FieldSet read;
  read.add(field);
  if (!std::ranges::all_of(layout.transforms, std::bind_front(query::preserves_fields, read)))
    return std::nullopt;
  for (std::size_t i = 0; i < layout.keys.size(); ++i)
    if (layout.keys[i].expr->kind == spl2::ExprKind::kField && layout.keys[i].expr->name == field)
      return i;
  return std::nullopt;
}

spl2::Command index_condition(const std::string& index) {
  const spl2::Expr equals{
      .kind = spl2::ExprKind::kCompare,
      .op = spl2::Op::kEq,
      .args = {spl2::field_node(std::string(event::kIndex)), spl2::literal_node(index)}};
  return {.node = spl2::WhereCommand{std::make_shared<const spl2::Expr>(equals)}, .name = "where"};
}

}  // namespace

Result<std::optional<KeyFilter>> KeyFilter::make(const Layout& layout,
                                                 const metadata::DeleteFilter& filter) {
  const spl2::Query parsed = TRY(query::read_shard_text(filter.text, filter.level));
  std::vector<spl2::Command> commands = parsed.main->commands;
  if (layout.inputs.size() > 1 || layout.inputs.front().glob)
    commands.push_back(index_condition(filter.index));
  KeyFilter result;
  result.buckets_ = {layout.buckets.ceil(filter.from_ns), layout.buckets.floor(filter.to_ns)};
  query::CompileContext context;
  context.now_ns = filter.now_ns;
  query::FieldSet read;
  for (const spl2::Command& command : commands) {
    read = query::fields_before(command, std::move(read));
    result.conditions_.push_back(TRY(query::compile_transform(command, context)));
  }
  if (read.all()) return std::optional<KeyFilter>();
  for (const std::string& field : read.names()) {
    const auto key = key_of_field(layout, field);
    if (!key) return std::optional<KeyFilter>();
    result.keys_.emplace_back(field, *key);
  }
  return std::optional(std::move(result));
}

bool KeyFilter::reads(std::size_t key) const {
  return std::ranges::any_of(keys_, [key](const auto& entry) { return entry.second == key; });
}

Result<Rows> KeyFilter::select(const Rows& rows, bool wants_removed) const {
  std::vector<std::int64_t> numbers(rows.rows());
  std::iota(numbers.begin(), numbers.end(), 0);
  Rows matches = rows;
  matches.set(kRowNumberField, event::Column::ints(std::move(numbers)));
  for (const auto& [field, key] : keys_) matches.set(field, shown_column(rows, key_field(key)));
  matches = rows_in(matches, buckets_);
  for (const query::TransformPtr& condition : conditions_)
    if (matches.rows() > 0) matches = TRY(condition->apply(std::move(matches)));

  std::vector<bool> is_removed(rows.rows());
  const auto mark = [&](const Rows& marked, bool value) {
    const event::ColumnPtr column = marked.column_or_nulls(kRowNumberField);
    for (const std::int64_t row : column->int_values())
      is_removed[static_cast<std::size_t>(row)] = value;
  };
  mark(matches, true);
  if (!keys_.empty()) mark(overflow_rows(matches), false);
  std::vector<std::uint32_t> kept;
  for (std::uint32_t row = 0; row < rows.rows(); ++row)
    if (is_removed[row] == wants_removed) kept.push_back(row);
  return rows.take(kept);
}

}  // namespace lynxdb::views
