#include "query/engine/plan/field_usage.h"

#include <algorithm>
#include <ranges>

#include "data/event/common_fields.h"
#include "data/event/event_batch.h"
#include "platform/base/shortcuts.h"
#include "platform/base/wildcard.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/expression/nodes/field.h"
#include "query/groups/aggregates/aggregate.h"

namespace lynxdb::query {

void FieldSet::add(const FieldSet& other) {
  if (other.all_) return add_all();
  for (const std::string& name : other.names_) add(name);
  for (const std::string& pattern : other.patterns_) add_pattern(pattern);
}

void FieldSet::add_pattern(std::string_view pattern) {
  if (pattern.find_first_not_of('*') == std::string_view::npos) add_all();
  if (!all_) patterns_.emplace(pattern);
}

bool FieldSet::may_read(std::string_view stored) const {
  const auto matches = [&](const std::string& pattern) {
    return base::matches_wildcards(pattern, stored);
  };
  if (all_ || std::ranges::any_of(patterns_, matches)) return true;
  return std::ranges::any_of(names_, [&](const std::string& name) {
    return std::ranges::contains(stored_fields_of(name), stored);
  });
}

std::vector<std::string> stored_patterns(const FieldSet& read) {
  std::set<std::string> patterns = read.patterns();
  for (const std::string& name : read.names())
    for (std::string& field : stored_fields_of(name)) patterns.insert(std::move(field));
  return {patterns.begin(), patterns.end()};
}

namespace {

void collect(const spl2::Expr& expr, FieldSet& fields) {
  if (expr.kind == spl2::ExprKind::kField) fields.add(expr.name);
  // A call may stand for a column made upstream under its own text (`where avg(x) > 5`).
  if (expr.kind == spl2::ExprKind::kCall && !expr.call_text.empty()) fields.add(expr.call_text);
  for (const spl2::ExprPtr& arg : expr.args) collect(*arg, fields);
}

void collect(const spl2::SearchExpr& expr, FieldSet& fields) {
  using enum spl2::SearchKind;
  const spl2::SearchKind kind = expr.kind;
  if (kind == kText || kind == kTerm || kind == kCase) fields.add(event::kRaw);
  if (kind == kCompare || kind == kIn || kind == kLike || kind == kCondition)
    fields.add(expr.field);
  for (const spl2::SearchPtr& arg : expr.args) collect(*arg, fields);
}

FieldSet with_inputs(FieldSet fields, const std::vector<spl2::Aggregate>& aggregates,
                     const std::vector<spl2::ByKey>& keys) {
  for (const spl2::Aggregate& aggregate : aggregates) {
    if (aggregate.argument != nullptr) fields.add(fields_of(*aggregate.argument));
    if (needs_time(aggregate)) fields.add(event::kTime);
  }
  for (const spl2::ByKey& key : keys) fields.add(fields_of(*key.expr));
  return fields;
}

// A node has a case here only if its declaration does not tell what it reads. `needed` is what must
// come out, the result what must go in.
struct Before {
  const spl2::Command& whole;
  FieldSet needed;

  FieldSet operator()(const auto& /*node*/) {
    return declared_fields_before(spl2::field_use(whole), std::move(needed));
  }
  FieldSet operator()(const spl2::DescriptorCommand& command) {
    return descriptor_of(command).fields_before(std::move(needed));
  }
  FieldSet operator()(const spl2::SearchCommand& command) {
    needed.add(fields_of(*command.expr));
    return needed;
  }
  FieldSet operator()(const spl2::WhereCommand& command) {
    needed.add(fields_of(*command.expr));
    return needed;
  }
  FieldSet operator()(const spl2::EvalCommand& command) {
    for (const auto& assignment : std::views::reverse(command.assignments)) {
      needed.erase(assignment.field);
      needed.add(fields_of(*assignment.expr));
    }
    return needed;
  }
  FieldSet operator()(const spl2::FieldsCommand& command) {
    if (command.remove) return needed;
    FieldSet before;
    for (const spl2::FieldName& field : command.fields) {
      if (!field.glob)
        before.add(field.name);
      else if (!prunes_wildcards())
        before.add_all();
      else if (needed.is_unbounded())
        before.add_pattern(field.name);
      else
        before.add(needed);
    }
    return before;
  }
  FieldSet operator()(const spl2::RenameCommand& command) {
    for (const auto& pair : command.pairs) needed.erase(pair.to);
    for (const auto& pair : command.pairs) needed.add(pair.from);
    return needed;
  }
  FieldSet operator()(const spl2::AppendpipeCommand& command) {
    needed.add(fields_before_all(command.sub->commands, needed));
    return needed;
  }
  FieldSet operator()(const spl2::DeferredCommand& command) {
    if (!command.needs.columns) return fields_before_all(command.sample->commands, needed);
    if (needed.all() || !prunes_wildcards()) return FieldSet::everything();
    // It fills each column from that column alone, which may be a path into another one.
    if (whole.name == "filldown") {
      for (const std::string& field : stored_patterns(needed)) needed.add(field);
      return needed;
    }
    const auto is_unread = [&](const spl2::Command& step) {
      return std::holds_alternative<spl2::EvalCommand>(step.node) &&
             !declares_change(spl2::field_use(step), needed);
    };
    return whole.name == "addtotals" && std::ranges::all_of(command.sample->commands, is_unread)
               ? needed
               : FieldSet::everything();
  }
  static bool prunes_wildcards() { return base::is_enabled(base::Shortcut::kLateFields); }
  FieldSet operator()(const spl2::StatsCommand& command) {
    return with_inputs({}, command.aggregates, command.by);
  }
  FieldSet operator()(const spl2::EventstatsCommand& command) {
    for (const spl2::Aggregate& aggregate : command.aggregates) needed.erase(aggregate.output);
    return with_inputs(std::move(needed), command.aggregates, command.by);
  }
  FieldSet operator()(const spl2::StreamstatsCommand& command) {
    if (command.reset_after) needed.add(fields_of(*command.reset_after));
    for (const spl2::Aggregate& aggregate : command.aggregates) needed.erase(aggregate.output);
    if (command.reset_before) needed.add(fields_of(*command.reset_before));
    if (command.time_window_ns > 0) needed.add(event::kTime);
    return with_inputs(std::move(needed), command.aggregates, command.by);
  }
  FieldSet operator()(const spl2::TimechartCommand& command) {
    FieldSet before = with_inputs({}, command.aggregates, {});
    before.add(event::kTime);
    if (command.by) before.add(fields_of(*command.by->expr));
    return before;
  }
  FieldSet operator()(const spl2::FacetsCommand& command) {
    const spl2::SpotlightMode mode = command.mode;
    if (command.fields.empty() || mode == spl2::SpotlightMode::kOnset)
      return FieldSet::everything();
    FieldSet before = command.condition ? fields_of(*command.condition) : FieldSet();
    for (const std::string& field : command.fields) before.add(field);
    if (mode == spl2::SpotlightMode::kPlain) return before;
    before.add(event::kTime);
    before.add(event::kSourcetype);
    for (const std::string_view field : event::kServiceFields) before.add(field);
    return before;
  }
  FieldSet operator()(const spl2::ContextCommand& command) {
    needed.add(event::kTime);
    for (const std::string& field : command.by) needed.add(field);
    for (const std::string name : {"context", "context_id"})
      if (needed.may_read("event_" + name)) needed.add(name);
    return needed;
  }
};

}  // namespace

FieldSet fields_of(const spl2::Expr& expr) {
  FieldSet fields;
  collect(expr, fields);
  return fields;
}

FieldSet fields_of(const spl2::SearchExpr& expr) {
  FieldSet fields;
  collect(expr, fields);
  return fields;
}

FieldSet fields_before(const spl2::Command& command, FieldSet needed) {
  return std::visit(Before{command, std::move(needed)}, command.node);
}

FieldSet fields_before_all(std::span<const spl2::Command> commands, FieldSet needed) {
  for (const spl2::Command& command : std::views::reverse(commands))
    needed = fields_before(command, std::move(needed));
  return needed;
}

FieldSet declared_fields_before(const spl2::FieldUse& use, FieldSet needed) {
  using enum spl2::FieldUse::Output;
  if (!use.reads) return FieldSet::everything();
  if (use.output == kFixed || use.output == kPivots) needed = FieldSet();
  if (use.output == kAdds || use.output == kMerges)
    for (const std::string& field : use.writes) needed.erase(field);
  for (const std::string& field : *use.reads) needed.add(field);
  return needed;
}

bool declares_change(const spl2::FieldUse& use, const FieldSet& read) {
  const auto is_read = [&](const std::string& name) { return read.may_read(name); };
  return !use.only_adds() || std::ranges::any_of(use.writes, is_read);
}

}  // namespace lynxdb::query
