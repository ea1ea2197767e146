#include "query/engine/plan/field_usage.h"

#include <algorithm>
#include <ranges>

#include "data/event/common_fields.h"
#include "data/event/event_batch.h"
#include "query/expression/nodes/field.h"
#include "query/groups/aggregates/aggregate.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/syntax/globs.h"

namespace lynxdb::query {

void FieldSet::add(const FieldSet& other) {
  if (other.all_) return add_all();
  for (const std::string& name : other.names_) add(name);
}

bool FieldSet::may_read(std::string_view stored) const {
  if (all_) return true;
  return std::any_of(names_.begin(), names_.end(), [&](const std::string& name) {
    const std::vector<std::string> read = stored_fields_of(name);
    return std::find(read.begin(), read.end(), stored) != read.end();
  });
}

namespace {

void collect(const spl2::Expr& expr, FieldSet& fields) {
  if (expr.kind == spl2::ExprKind::kField) fields.add(expr.name);
  // A call may stand for a column made upstream under its own text (`where avg(x) > 5`).
  if (expr.kind == spl2::ExprKind::kCall && !expr.call_text.empty()) fields.add(expr.call_text);
  for (const spl2::ExprPtr& arg : expr.args) collect(*arg, fields);
}

void collect(const spl2::SearchExpr& expr, FieldSet& fields) {
  switch (expr.kind) {
    case spl2::SearchKind::kText:
    case spl2::SearchKind::kTerm:
    case spl2::SearchKind::kCase:
      fields.add(event::kRaw);
      break;
    case spl2::SearchKind::kCompare:
    case spl2::SearchKind::kIn:
    case spl2::SearchKind::kLike:
    case spl2::SearchKind::kCondition:
      fields.add(expr.field);
      break;
    default:
      break;
  }
  for (const spl2::SearchPtr& arg : expr.args) collect(*arg, fields);
}

void add_aggregates(const std::vector<spl2::Aggregate>& aggregates, FieldSet& fields) {
  for (const spl2::Aggregate& aggregate : aggregates) {
    if (aggregate.argument != nullptr) fields.add(fields_of(*aggregate.argument));
    if (needs_time(aggregate)) fields.add(event::kTime);
  }
}

void add_keys(const std::vector<spl2::ByKey>& keys, FieldSet& fields) {
  for (const spl2::ByKey& key : keys) fields.add(fields_of(*key.expr));
}

// One overload per command; `needed` is what must come out, the result what must go in.
struct Before {
  FieldSet needed;

  FieldSet operator()(const spl2::DescriptorCommand& command) {
    using enum spl2::FieldUse::Output;
    const spl2::FieldUse use = command.descriptor->fields();
    if (!use.reads) return FieldSet::everything();
    if (use.output == kFixed) needed = FieldSet();
    if (use.output == kAdds)
      for (const std::string& field : use.writes) needed.erase(field);
    for (const std::string& field : *use.reads) needed.add(field);
    return needed;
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
      if (field.glob) return FieldSet::everything();
      before.add(field.name);
    }
    return before;
  }
  FieldSet operator()(const spl2::RenameCommand& command) {
    for (const auto& pair : command.pairs) needed.erase(pair.to);
    for (const auto& pair : command.pairs) needed.add(pair.from);
    return needed;
  }
  // With several stars, the old name cannot be derived from the new one.
  FieldSet operator()(const spl2::GlobRenameCommand& command) {
    if (std::ranges::count(command.to, '*') > 1) return FieldSet::everything();
    const std::string prefix = command.to.substr(0, command.to.find('*'));
    const std::string suffix = command.to.substr(prefix.size() + 1);
    FieldSet before = needed;
    for (const std::string& name : needed.names())
      for (const std::string& stored : stored_fields_of(name))
        if (stored.size() >= prefix.size() + suffix.size() && stored.starts_with(prefix) &&
            stored.ends_with(suffix))
          before.add(spl2::fill_glob(
              command.from,
              {stored.substr(prefix.size(), stored.size() - prefix.size() - suffix.size())}));
    return before;
  }
  FieldSet operator()(const spl2::SetFieldCommand& command) {
    needed.add(fields_of(*command.name_expr));
    needed.add(fields_of(*command.value));
    return needed;
  }
  FieldSet operator()(const spl2::MakeresultsCommand&) { return {}; }
  FieldSet operator()(const spl2::MapCommand& command) {
    FieldSet before;
    for (const std::string& field : command.fields) before.add(field);
    return before;
  }
  FieldSet operator()(const spl2::AppendpipeCommand& command) {
    needed.add(read_by(*command.sub));
    return needed;
  }
  FieldSet operator()(const spl2::DeferredCommand& command) {
    return command.needs.columns ? FieldSet::everything() : read_by(*command.sample);
  }
  FieldSet read_by(const spl2::Pipeline& pipeline) const {
    FieldSet before = needed;
    for (const spl2::Command& command : std::views::reverse(pipeline.commands))
      before = fields_before(command, std::move(before));
    return before;
  }
  FieldSet operator()(const spl2::HeadCommand&) { return needed; }
  FieldSet operator()(const spl2::TailCommand&) { return needed; }
  FieldSet operator()(const spl2::ReverseCommand&) { return needed; }
  FieldSet operator()(const spl2::SortCommand& command) {
    for (const spl2::SortKey& key : command.keys) needed.add(key.field);
    return needed;
  }
  FieldSet operator()(const spl2::DedupCommand& command) {
    for (const std::string& field : command.fields) needed.add(field);
    return needed;
  }
  FieldSet operator()(const spl2::StatsCommand& command) {
    FieldSet before;
    add_aggregates(command.aggregates, before);
    add_keys(command.by, before);
    return before;
  }
  FieldSet operator()(const spl2::EventstatsCommand& command) {
    for (const spl2::Aggregate& aggregate : command.aggregates) needed.erase(aggregate.output);
    add_aggregates(command.aggregates, needed);
    add_keys(command.by, needed);
    return needed;
  }
  FieldSet operator()(const spl2::StreamstatsCommand& command) {
    if (command.reset_after) needed.add(fields_of(*command.reset_after));
    for (const spl2::Aggregate& aggregate : command.aggregates) needed.erase(aggregate.output);
    if (command.reset_before) needed.add(fields_of(*command.reset_before));
    if (command.time_window_ns > 0) needed.add(event::kTime);
    add_aggregates(command.aggregates, needed);
    add_keys(command.by, needed);
    return needed;
  }
  FieldSet operator()(const spl2::TimechartCommand& command) {
    FieldSet before;
    before.add(event::kTime);
    add_aggregates(command.aggregates, before);
    if (command.by) before.add(fields_of(*command.by->expr));
    return before;
  }
  FieldSet operator()(const spl2::BinCommand& command) {
    needed.add(command.field);
    return needed;
  }
  FieldSet operator()(const spl2::TopCommand& command) {
    FieldSet before;
    before.add(command.field);
    for (const std::string& field : command.by) before.add(field);
    return before;
  }
  FieldSet operator()(const spl2::PatternsCommand& command) {
    FieldSet before;
    before.add(event::kTime);
    for (const std::string& field : command.text_fields()) before.add(field);
    for (const std::string& field : command.by) before.add(field);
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
  FieldSet operator()(const spl2::CompareCommand&) { return FieldSet::everything(); }
  FieldSet operator()(const spl2::ContextCommand& command) {
    needed.add(event::kTime);
    for (const std::string& field : command.by) needed.add(field);
    for (const std::string name : {"context", "context_id"})
      if (needed.may_read("event_" + name)) needed.add(name);
    return needed;
  }
  FieldSet operator()(const spl2::RexCommand& command) {
    needed.add(command.field);
    return needed;
  }
  FieldSet operator()(const spl2::RegexCommand& command) {
    needed.add(command.field);
    return needed;
  }
  FieldSet operator()(const spl2::FillnullCommand& command) {
    if (command.fields.empty()) return FieldSet::everything();
    for (const std::string& field : command.fields) needed.add(field);
    return needed;
  }
  FieldSet operator()(const spl2::FormatCommand& command) {
    FieldSet before = command.returned.empty() ? FieldSet::everything() : FieldSet();
    for (const auto& each : command.returned) before.add(each.field);
    return before;
  }
  FieldSet operator()(const spl2::JoinCommand& command) {
    if (command.fields.empty()) return FieldSet::everything();
    for (const std::string& field : command.fields) needed.add(field);
    return needed;
  }
  FieldSet operator()(const spl2::LookupCommand& command) {
    for (const auto& key : command.keys) needed.add(key.field);
    return needed;
  }
  FieldSet operator()(const spl2::IplocationCommand& command) {
    needed.add(command.field);
    return needed;
  }
  FieldSet operator()(const spl2::InputLookupCommand&) { return needed; }
  FieldSet operator()(const spl2::OutputLookupCommand&) { return FieldSet::everything(); }
  FieldSet operator()(const spl2::CollectCommand&) { return FieldSet::everything(); }
  FieldSet operator()(const spl2::AppendCommand&) { return needed; }
  FieldSet operator()(const spl2::MultisearchCommand&) { return needed; }
  FieldSet operator()(const spl2::TransactionCommand& command) {
    for (const char* made : {"duration", "eventcount", "earliest_time", "latest_time", "closed"})
      needed.erase(made);
    needed.add(event::kTime);
    for (const std::string& field : command.fields) needed.add(field);
    for (const auto* condition : {&command.startswith, &command.endswith}) {
      if (!condition->has_value()) continue;
      if ((*condition)->search != nullptr) needed.add(fields_of(*(*condition)->search));
      if ((*condition)->expr != nullptr) needed.add(fields_of(*(*condition)->expr));
    }
    return needed;
  }
  FieldSet operator()(const spl2::XyseriesCommand& command) {
    FieldSet before;
    for (const std::string& field : {command.x, command.y, command.value}) before.add(field);
    return before;
  }
  FieldSet operator()(const spl2::UnrollCommand& command) {
    // Objects in the list become fields named `f.key`.
    needed.add(command.field);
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
  return std::visit(Before{std::move(needed)}, command.node);
}

}  // namespace lynxdb::query
