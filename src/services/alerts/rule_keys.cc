#include "services/alerts/rule_keys.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "query/engine/plan/field_usage.h"
#include "query/engine/plan/shape.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::alerts {
namespace {

using KeyNames = std::vector<std::string>;

// Substitution can double an expression with every assignment.
constexpr std::size_t kKeyExpressionNodesMax = 200;

// The columns by which a command groups, or nothing if it does not.
std::optional<KeyNames> grouping_keys(const spl2::Command& command) {
  if (const auto* deferred = std::get_if<spl2::DeferredCommand>(&command.node))
    for (const spl2::Command& each : deferred->sample->commands)
      if (std::optional<KeyNames> keys =
              deferred->needs.times || command.name == "stats" ? grouping_keys(each) : std::nullopt)
        return keys;
  KeyNames keys;
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node)) {
    for (const spl2::ByKey& key : stats->by) keys.push_back(key.output);
  } else if (const auto* top = std::get_if<spl2::TopCommand>(&command.node)) {
    keys = top->by;
    keys.push_back(top->field);
  } else if (const auto* patterns = std::get_if<spl2::PatternsCommand>(&command.node)) {
    keys = patterns->by;
    keys.emplace_back("pattern");
  } else if (const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node)) {
    if (chart->by && chart->long_format) keys.push_back(chart->by->output);
  } else if (const auto* transaction = spl2::arguments_of<spl2::TransactionCommand>(command)) {
    keys = transaction->fields;
  } else if (!spl2::traits_of(command).aggregates()) {
    return std::nullopt;
  }
  std::erase(keys, "_time");  // It would make a new alert of every tick.
  return keys;
}

bool has_name(const KeyNames& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

// Follows the keys, and the columns that depend only on them, from command to command.
class KeyTracker {
 public:
  explicit KeyTracker(RuleQuery& query) : query_(query) {}

  void follow(const spl2::Command& command, const query::Shape& before, const query::Shape& after) {
    made_ = &before.made;
    if (std::optional<KeyNames> keys = grouping_keys(command)) {
      regroup(command, *std::move(keys));
    } else if (const auto* rename = std::get_if<spl2::RenameCommand>(&command.node)) {
      for (const auto& pair : rename->pairs) move_column(pair.from, pair.to);
    } else if (const auto* glob = spl2::arguments_of<spl2::GlobRenameCommand>(command)) {
      move_columns(*glob);
    } else if (const auto* eval = std::get_if<spl2::EvalCommand>(&command.node)) {
      for (const auto& assignment : eval->assignments) assign(assignment.field, assignment.expr);
    } else if (before.columns && after.columns && spl2::traits_of(command).is_row_wise()) {
      add_new_columns(command, *before.columns, *after.columns);
    }
  }

  void finish(const query::Shape& result) {
    if (result.columns) replace_missing_keys(*result.columns);
    for (const auto& [name, column] : stable_) {
      if (column.expr == nullptr) continue;
      const std::string text = spl2::to_text(*column.expr);
      const spl2::ExprKind kind = column.expr->kind;
      const bool is_primary = kind == spl2::ExprKind::kField || kind == spl2::ExprKind::kCall;
      query_.key_expressions[name] = is_primary ? text : "(" + text + ")";
    }
  }

 private:
  struct StableColumn {
    std::set<std::string> origins{};  // Keys of the last grouping, by their names there.
    spl2::ExprPtr expr{};             // Over the first grouping's input; null if there is none.
  };

  void regroup(const spl2::Command& command, KeyNames keys) {
    std::map<std::string, spl2::ExprPtr> written;
    if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
      for (const spl2::ByKey& key : stats->by) written[key.output] = key.expr;
    std::map<std::string, StableColumn> fresh;
    for (const std::string& key : keys) {
      spl2::ExprPtr& expr = written[key];
      if (expr == nullptr) expr = spl2::field_node(key);
      std::size_t nodes = 0;
      fresh[key] = {{key}, has_grouped_ ? substituted(expr, nodes) : expr};
      if (!has_grouped_) query_.key_expressions[key] = spl2::to_text(*expr);
    }
    has_grouped_ = true;
    stable_ = std::move(fresh);
    query_.keys = std::move(keys);
  }

  void move_column(const std::string& from, const std::string& to) {
    std::ranges::replace(query_.keys, from, to);
    if (auto moved = query_.key_expressions.extract(from))
      query_.key_expressions[to] = moved.mapped();
    auto column = stable_.extract(from);
    stable_.erase(to);
    if (column) stable_[to] = std::move(column.mapped());
  }

  void move_columns(const spl2::GlobRenameCommand& rename) {
    if (std::ranges::count(rename.from, '*') != 1) return;
    const std::string prefix = rename.from.substr(0, rename.from.find('*'));
    const std::string suffix = rename.from.substr(prefix.size() + 1);
    const std::size_t fixed = prefix.size() + suffix.size();
    KeyNames names;
    for (const auto& [name, column] : stable_) names.push_back(name);
    for (const std::string& name : names) {
      if (name.size() < fixed || !name.starts_with(prefix) || !name.ends_with(suffix)) continue;
      std::string to = rename.to;
      move_column(name, to.replace(to.find('*'), 1, name, prefix.size(), name.size() - fixed));
    }
  }

  void assign(const std::string& name, const spl2::ExprPtr& expr) {
    const std::string text = spl2::to_text(*expr);
    const bool varies = text.find("now(") != std::string::npos ||
                        text.find("time(") != std::string::npos ||
                        text.find("random(") != std::string::npos;
    std::set<std::string> read;
    add_columns_read(*expr, read);
    std::set<std::string> origins = origins_of(read);
    std::size_t nodes = 0;
    if (varies || origins.empty())
      stable_.erase(name);
    else
      stable_[name] = {std::move(origins), substituted(expr, nodes)};
  }

  // The column that `expr` stands for, or null. A call such as avg(ms) can name one.
  const std::string* column_of(const spl2::Expr& expr) const {
    if (expr.kind == spl2::ExprKind::kField) return &expr.name;
    const bool is_column = expr.kind == spl2::ExprKind::kCall && made_->contains(expr.call_text);
    return is_column ? &expr.call_text : nullptr;
  }

  void add_columns_read(const spl2::Expr& expr, std::set<std::string>& names) const {
    if (const std::string* const name = column_of(expr))
      names.insert(*name);
    else
      for (const spl2::ExprPtr& argument : expr.args) add_columns_read(*argument, names);
  }

  // Such as those of rex and lookup.
  void add_new_columns(const spl2::Command& command, const KeyNames& before,
                       const KeyNames& after) {
    const std::set<std::string> old(before.begin(), before.end());
    for (const std::string& name : after) {
      if (old.contains(name)) continue;
      query::FieldSet wanted;
      wanted.add(name);
      std::set<std::string> read = query::fields_before(command, std::move(wanted)).names();
      std::erase_if(read, [&](const std::string& one) { return !old.contains(one); });
      stable_.erase(name);
      if (std::set<std::string> origins = origins_of(read); !origins.empty())
        stable_[name] = {std::move(origins), nullptr};
    }
  }

  // Empty unless all of these columns are stable.
  std::set<std::string> origins_of(const std::set<std::string>& names) const {
    std::set<std::string> origins;
    for (const std::string& name : names) {
      const auto column = stable_.find(name);
      if (column == stable_.end()) return {};
      origins.insert(column->second.origins.begin(), column->second.origins.end());
    }
    return origins;
  }

  // `expr` with each column replaced by its own expression, or null.
  spl2::ExprPtr substituted(const spl2::ExprPtr& expr, std::size_t& nodes) const {
    if (++nodes > kKeyExpressionNodesMax || expr->sub != nullptr) return nullptr;
    if (const std::string* const name = column_of(*expr)) {
      const auto column = stable_.find(*name);
      if (column == stable_.end() || column->second.expr == nullptr) return nullptr;
      nodes += node_count(*column->second.expr);
      return nodes > kKeyExpressionNodesMax ? nullptr : column->second.expr;
    }
    auto copy = std::make_shared<spl2::Expr>(*expr);
    for (spl2::ExprPtr& argument : copy->args) {
      argument = substituted(argument, nodes);
      if (argument == nullptr) return nullptr;
    }
    return copy;
  }

  static std::size_t node_count(const spl2::Expr& expr) {
    std::size_t count = 1;
    for (const spl2::ExprPtr& argument : expr.args) count += node_count(*argument);
    return count;
  }

  void replace_missing_keys(const KeyNames& columns) {
    KeyNames keys;
    const auto add = [&](const std::string& name) {
      if (!has_name(keys, name)) keys.push_back(name);
    };
    for (const std::string& key : query_.keys) {
      const KeyNames heirs = has_name(columns, key) ? KeyNames() : computed_from(key, columns);
      if (heirs.empty()) add(key);
      std::ranges::for_each(heirs, add);
    }
    query_.keys = std::move(keys);
  }

  KeyNames computed_from(const std::string& key, const KeyNames& columns) const {
    const std::set<std::string> origins = origins_of({key});
    KeyNames found;
    for (const std::string& name : columns)
      if (std::ranges::any_of(origins_of({name}),
                              [&](const std::string& origin) { return origins.contains(origin); }))
        found.push_back(name);
    return found;
  }

  RuleQuery& query_;
  std::map<std::string, StableColumn> stable_;   // Dropped columns stay.
  const std::set<std::string>* made_ = nullptr;  // Before the current command.
  bool has_grouped_ = false;
};

}  // namespace

void find_keys(const spl2::Query& tree, RuleQuery& query) {
  const query::CteShapes ctes(tree);
  const spl2::Pipeline& main = *tree.main;
  const std::vector<query::Shape> shapes = query::shapes_along(main, main.sources, ctes.lookup());
  KeyTracker tracker(query);
  for (std::size_t at = 0; at < main.commands.size(); ++at)
    tracker.follow(main.commands[at], shapes[at], shapes[at + 1]);
  tracker.finish(shapes.back());
}

}  // namespace lynxdb::alerts
