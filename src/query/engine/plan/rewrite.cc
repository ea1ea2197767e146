#include "query/engine/plan/rewrite.h"

#include <algorithm>
#include <cmath>

#include "data/event/event_batch.h"
#include "data/event/label_fields.h"
#include "data/event/time/timestamp.h"
#include "platform/base/shortcuts.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/matched_fields.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/search.h"
#include "query/expression/compile.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {

bool keeps_row_count(const spl2::Command& command) {
  const spl2::Traits traits = spl2::traits_of(command);
  return traits.is_row_wise() && traits.keeps_row_count();
}

bool commutes(const FieldSet& read, const spl2::Command& command) {
  if (spl2::is_any_of<spl2::SortCommand, spl2::ReverseCommand>(command)) return true;
  if (const CommandDescriptor* descriptor = find_descriptor(command))
    return keeps_row_count(command) && !descriptor->may_change(read);
  if (const auto* fields = spl2::arguments_of<spl2::FieldsCommand>(command)) {
    if (fields->remove || read.all()) return false;
    return std::ranges::all_of(read.names(), [&](const std::string& name) {
      return std::ranges::any_of(
          fields->fields, [&](const auto& field) { return !field.glob && field.name == name; });
    });
  }
  return keeps_row_count(command) && !declares_change(spl2::field_use(command), read);
}

bool commutes_with_time(const spl2::Command& command) {
  return commutes(FieldSet::of({event::kTime}), command);
}

bool is_filter(const spl2::Command& command) { return spl2::traits_of(command).filters(); }

bool is_transform(const spl2::Command& command) { return spl2::traits_of(command).is_row_wise(); }

void fold_conditions(PlannedCommands& commands, std::int64_t now_ns) {
  for (std::size_t i = 0; i < commands.size();) {
    const auto* where = spl2::arguments_of<spl2::WhereCommand>(commands[i].command);
    const bool reads_fields = where == nullptr || !commands[i].command.inner.empty() ||
                              !fields_of(*where->expr).names().empty();
    if (reads_fields) {
      ++i;
      continue;
    }
    const Result<ExpressionPtr> condition = compile(*where->expr, now_ns);
    const std::optional<event::Value> value =
        condition ? constant_value(**condition) : std::nullopt;
    if (value) base::note_taken(base::Shortcut::kFoldConditions);
    if (!value) {
      ++i;  // A mistake: reported when the command is compiled.
    } else if (truth(*value).value_or(false)) {
      commands.erase(commands.begin() + static_cast<std::ptrdiff_t>(i));
    } else {
      commands[i].command.node = spl2::HeadCommand{0};
      ++i;
    }
  }
}

void push_down_filters(PlannedCommands& commands) {
  for (std::size_t i = 1; i < commands.size(); ++i) {
    if (!is_filter(commands[i].command)) continue;
    const FieldSet read = fields_before(commands[i].command, {});
    for (std::size_t at = i; at > 0 && commutes(read, commands[at - 1].command); --at) {
      std::swap(commands[at], commands[at - 1]);
      base::note_taken(base::Shortcut::kFilterPushdown);
    }
  }
}

void limit_sorts(PlannedCommands& commands) {
  for (std::size_t i = 0; i < commands.size(); ++i) {
    if (!spl2::is_any_of<spl2::SortCommand, spl2::ReverseCommand>(commands[i].command)) continue;
    std::size_t next = i + 1;
    while (next < commands.size() && keeps_row_count(commands[next].command)) ++next;
    if (next == commands.size()) continue;
    const auto* head = spl2::arguments_of<spl2::HeadCommand>(commands[next].command);
    if (head == nullptr) continue;
    commands[i].row_limit = head->count;
    base::note_taken(base::Shortcut::kSortLimit);
  }
}

void drop_dead_evals(PlannedCommands& commands, const FieldSet& needed) {
  FieldSet after = needed;
  for (std::size_t i = commands.size(); i-- > 0;) {
    if (auto* eval = std::get_if<spl2::EvalCommand>(&commands[i].command.node);
        eval != nullptr && !after.all()) {
      FieldSet read = after;
      for (std::size_t a = eval->assignments.size(); a-- > 0;) {
        const auto& assignment = eval->assignments[a];
        if (!read.may_read(assignment.field)) {
          eval->assignments.erase(eval->assignments.begin() + static_cast<std::ptrdiff_t>(a));
          base::note_taken(base::Shortcut::kDeadEvals);
          continue;
        }
        read.add(fields_of(*assignment.expr));
      }
    }
    after = fields_before(commands[i].command, std::move(after));
  }
  std::erase_if(commands, [](const PlannedCommand& planned) {
    const auto* eval = spl2::arguments_of<spl2::EvalCommand>(planned.command);
    return eval != nullptr && eval->assignments.empty();
  });
}

void narrow_descriptors(PlannedCommands& commands, const FieldSet& needed) {
  FieldSet after = needed;
  for (std::size_t i = commands.size(); i-- > 0;) {
    const CommandDescriptor* descriptor = find_descriptor(commands[i].command);
    if (descriptor != nullptr && !after.all()) {
      const CommandDescriptor::Narrowed narrowed = descriptor->narrowed_to(after);
      if (narrowed.is_unused) {
        commands.erase(commands.begin() + static_cast<std::ptrdiff_t>(i));
        continue;
      }
      if (narrowed.replacement != nullptr)
        commands[i].command.node = spl2::DescriptorCommand{narrowed.replacement};
    }
    after = fields_before(commands[i].command, std::move(after));
  }
}

// --- Time bounds from conditions
// -----------------------------------------------------------------------

namespace {

// The time that a constant operand of a comparison with `_time` stands for.
std::optional<std::int64_t> constant_time(const spl2::Expr& expr, std::int64_t now_ns) {
  if (!fields_of(expr).names().empty()) return std::nullopt;
  const Result<ExpressionPtr> compiled = compile(expr, now_ns);
  if (!compiled) return std::nullopt;
  const std::optional<event::Value> value = constant_value(**compiled);
  if (!value) return std::nullopt;
  if (value->type() == event::Type::kTimestamp) return value->as_int();
  if (value->type() == event::Type::kInt && std::abs(value->as_int()) < 9'000'000'000)
    return value->as_int() * 1'000'000'000;
  return std::nullopt;
}

bool is_time(const spl2::Expr& expr) {
  return expr.kind == spl2::ExprKind::kField && (expr.name == "_time" || expr.name == "_timestamp");
}

void narrow(const spl2::Expr& condition, std::int64_t now_ns, ScanRequest& request) {
  using spl2::Op;
  if (condition.kind == spl2::ExprKind::kAnd) {
    for (const spl2::ExprPtr& arg : condition.args) narrow(*arg, now_ns, request);
    return;
  }
  if (condition.kind != spl2::ExprKind::kCompare) return;
  const bool left = is_time(*condition.args[0]);
  if (left == is_time(*condition.args[1])) return;
  const std::optional<std::int64_t> bound = constant_time(*condition.args[left ? 1 : 0], now_ns);
  if (!bound) return;
  const bool lower = left ? condition.op == Op::kGt || condition.op == Op::kGe
                          : condition.op == Op::kLt || condition.op == Op::kLe;
  const bool upper = left ? condition.op == Op::kLt || condition.op == Op::kLe
                          : condition.op == Op::kGt || condition.op == Op::kGe;
  // The bounds are allowed to be loose (the condition is applied again): one ns either way is no
  // matter.
  if (lower || condition.op == Op::kEq) request.from_ns = std::max(request.from_ns, *bound);
  if (upper || condition.op == Op::kEq)
    request.to_ns = std::min(
        request.to_ns, *bound == std::numeric_limits<std::int64_t>::max() ? *bound : *bound + 1);
}

// `earliest` and `latest` come as such comparisons.
void narrow(const spl2::SearchExpr& search, std::int64_t now_ns, ScanRequest& request) {
  if (search.kind == spl2::SearchKind::kAnd)
    for (const spl2::SearchPtr& arg : search.args) narrow(*arg, now_ns, request);
  take_time_bound(search, now_ns, request.from_ns, request.to_ns);
}

// --- Messages

void require_landmark(const spl2::Expr& condition, ScanRequest& request) {
  std::vector<std::string> texts = raw_landmarks(condition);
  if (texts.size() == 1) request.raw_contains.push_back(std::move(texts.front()));
}

std::vector<std::string> message_fields(const spl2::PatternsCommand& command) {
  std::vector<std::string> fields = command.text_fields();
  std::erase(fields, event::kRaw);
  return fields;
}

// Whether it neither reads `_raw`, nor changes which field is an event's message.
bool leaves_messages_alone(const spl2::EvalCommand& eval) {
  const std::vector<std::string> messages = spl2::PatternsCommand{}.text_fields();
  return std::ranges::none_of(eval.assignments, [&](const auto& each) {
    return fields_of(*each.expr).may_read(event::kRaw) ||
           std::ranges::count(messages, each.field) > 0;
  });
}

std::vector<std::string> fields_instead_of_raw(const PlannedCommands& commands) {
  for (const PlannedCommand& planned : commands) {
    const auto* patterns = spl2::arguments_of<spl2::PatternsCommand>(planned.command);
    if (patterns != nullptr && patterns->field.empty() &&
        !FieldSet::of(patterns->by).may_read(event::kRaw))
      return message_fields(*patterns);
    const auto* facets = spl2::arguments_of<spl2::FacetsCommand>(planned.command);
    if (facets != nullptr && facets->fields.empty() &&
        !(facets->condition && fields_of(*facets->condition).may_read(event::kRaw)))
      return facets->has_templates ? message_fields({}) : std::vector{std::string(event::kTime)};
    const auto* eval = spl2::arguments_of<spl2::EvalCommand>(planned.command);
    if (eval != nullptr && leaves_messages_alone(*eval)) continue;
    if (!is_filter(planned.command) || fields_before(planned.command, {}).may_read(event::kRaw))
      break;
  }
  return {};
}

}  // namespace

bool take_time_bound(const spl2::SearchExpr& term, std::int64_t now_ns, std::int64_t& from_ns,
                     std::int64_t& to_ns) {
  if (term.kind != spl2::SearchKind::kCompare || term.field != event::kTime ||
      term.op == spl2::Op::kEq || term.op == spl2::Op::kNe)
    return false;
  const auto times = order_condition(term.op, term.values.front(), now_ns)->timestamps();
  if (!times) return false;
  from_ns = std::max(from_ns, times->low);
  if (times->high < to_ns) to_ns = times->high + 1;
  return true;
}

ScanRequest scan_request(const PlannedCommands& commands, const FieldSet& needed,
                         std::int64_t now_ns) {
  ScanRequest request;
  FieldSet read = needed;
  for (std::size_t i = commands.size(); i-- > 0;)
    read = fields_before(commands[i].command, std::move(read));
  request.all_fields = read.all();
  // Labels bring columns that nobody has named.
  if (!read.all() || std::ranges::none_of(read.names(), event::is_label_request))
    (read.all() ? request.field_patterns : request.fields) = stored_patterns(read);
  request.matched = matched_fields(commands, needed);
  if (base::is_enabled(base::Shortcut::kSkipRaw))
    request.instead_of_raw = fields_instead_of_raw(commands);

  for (const PlannedCommand& planned : commands) {
    const spl2::Command& command = planned.command;
    if (!is_filter(command)) break;
    if (const auto* search = spl2::arguments_of<spl2::SearchCommand>(command)) {
      request.raw_contains.append_range(required_literals(*search->expr));
      narrow(*search->expr, now_ns, request);
    }
    if (const auto* where = spl2::arguments_of<spl2::WhereCommand>(command)) {
      narrow(*where->expr, now_ns, request);
      require_landmark(*where->expr, request);
    }
    if (const auto* regex = spl2::arguments_of<spl2::RegexCommand>(command);
        regex != nullptr && !regex->negated)
      require_landmark(as_condition(*regex), request);
  }

  if (!base::is_enabled(base::Shortcut::kTextPrefilter)) request.raw_contains.clear();
  if (!request.raw_contains.empty()) base::note_taken(base::Shortcut::kTextPrefilter);

  request.filters = scan_filters(commands, now_ns);

  // `head N` behind the first filters and commands that keep every row: no more is read than is
  // printed.
  std::size_t next = 0;
  while (next < commands.size() && is_filter(commands[next].command)) ++next;
  const bool has_filters = next > 0;
  while (next < commands.size() && keeps_row_count(commands[next].command)) ++next;
  if (next == commands.size()) return request;
  if (const auto* head = spl2::arguments_of<spl2::HeadCommand>(commands[next].command)) {
    request.passing_wanted = std::max<std::uint64_t>(head->count, 1);
    if (!has_filters) request.rows_wanted = request.passing_wanted;
  }
  return request;
}

}  // namespace lynxdb::query
