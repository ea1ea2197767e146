#include "query/spl2/expansion/subsearches.h"

#include <utility>

#include "query/spl2/descriptor.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/search/search_terms.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/context.h"
#include "query/spl2/syntax/pipeline_parser.h"

namespace lynxdb::spl2 {
namespace {

void forget_subsearch(Context& context, const PipelinePtr& sub) {
  std::erase(context.loose_subsearches, sub);
}

bool ends_in_format(const Pipeline& pipeline) {
  return !pipeline.commands.empty() &&
         arguments_of<FormatCommand>(pipeline.commands.back()) != nullptr;
}

// The `format` that parse_inner_subsearch() added has no text.
bool has_implied_format(const Pipeline& pipeline) {
  return ends_in_format(pipeline) && pipeline.commands.back().span.length == 0;
}

PipelinePtr with_format(const PipelinePtr& written) {
  if (ends_in_format(*written)) return written;
  Pipeline sub = *written;
  sub.commands.push_back({.node = FormatCommand{}, .name = "format"});
  return std::make_shared<const Pipeline>(std::move(sub));
}

// False if the term is not such a subsearch.
bool add_subsearch_join(Context& context, const SearchExpr& term, std::vector<Command>& commands) {
  const bool is_negated = term.kind == SearchKind::kNot;
  const SearchExpr& place = is_negated ? *term.args.front() : term;
  if (place.sub == nullptr || !place.field.empty() || !has_implied_format(*place.sub)) return false;
  Pipeline sub = *place.sub;
  sub.commands.pop_back();
  Names keys = known_columns(sub.commands).value_or(Names());
  std::erase_if(keys, [](const std::string& name) { return name.starts_with('_'); });
  if (keys.empty()) return false;
  forget_subsearch(context, place.sub);
  context.hint(place.span,
               "the subsearch's values must match exactly; end it with | format to ignore case and "
               "use wildcards, as Splunk does");
  Rewriter inner(context, sub.commands);
  inner.table(keys);
  inner.add("dedup", DedupCommand{1, keys});
  if (is_negated) inner.eval("_found", inner.value(true));
  Rewriter out(context, commands);
  out.add("join", JoinCommand{is_negated ? JoinCommand::Type::kLeft : JoinCommand::Type::kInner,
                              keys, std::make_shared<const Pipeline>(std::move(sub))});
  if (!is_negated) return true;
  out.where(out.call("isnull", {out.field("_found")}));
  out.remove({"_found"});
  return true;
}

// Null unless the condition is `[subsearch]` or `NOT [subsearch]`.
SearchPtr as_subsearch_term(Context& context, const Expr& condition) {
  if (condition.kind == ExprKind::kNot) {
    SearchPtr operand = as_subsearch_term(context, *condition.args.front());
    return operand ? search_negation(std::move(operand), condition.span) : nullptr;
  }
  if (condition.sub == nullptr) return nullptr;
  forget_subsearch(context, condition.sub);
  return std::make_shared<const SearchExpr>(
      SearchExpr{.span = condition.span, .sub = with_format(condition.sub)});
}

// Nesting is bounded by the parser.
template <typename Node>
void add_inner_subsearches(const Node& node, std::vector<PipelinePtr>& found) {
  if (node.sub != nullptr) found.push_back(node.sub);
  for (const auto& arg : node.args) add_inner_subsearches(*arg, found);
}

}  // namespace

bool at_inner_subsearch(const Context& context, std::size_t position) {
  const Cursor& cursor = context.cursor;
  if (cursor.at(position) != '[') return false;
  const std::size_t end = search_run_end(context, position + 1, false);
  return cursor.at(end) != ']' ||
         equal_ignoring_case(cursor.text().substr(position + 1, end - position - 1), "makeresults");
}

PipelinePtr parse_inner_subsearch(Context& context, bool is_value) {
  const Cursor& cursor = context.cursor;
  // Words alone name no columns, so `[inputlookup hosts]` has never been a valid search for words.
  const std::size_t stop = cursor.text().find_first_of("|]", cursor.position());
  context.starts_with_command = is_value || cursor.at(stop) == ']';
  PipelinePtr sub = parse_subsearch(context);
  context.starts_with_command = false;
  if (sub == nullptr) return nullptr;
  if (!is_value) sub = with_format(sub);
  context.loose_subsearches.push_back(sub);
  return sub;
}

void join_plain_subsearches(Context& context, std::vector<Command>& commands) {
  if (context.splunk() || context.loose_subsearches.empty()) return;
  const std::size_t place = commands.size() - 1;
  const SearchPtr expr = std::get<SearchCommand>(commands[place].node).expr;
  std::vector<SearchPtr> terms = expr->kind == SearchKind::kAnd ? expr->args : std::vector{expr};
  for (SearchPtr& term : terms)
    if (add_subsearch_join(context, *term, commands))
      term = search_list(SearchKind::kAnd, {}, term->span);
  std::get<SearchCommand>(commands[place].node).expr =
      search_list(SearchKind::kAnd, std::move(terms), expr->span);
}

void collect_subsearches(Context& context, std::vector<Command>& commands) {
  if (context.loose_subsearches.empty()) return;
  for (Command& command : commands) {
    if (const auto* where = std::get_if<WhereCommand>(&command.node))
      if (SearchPtr term = as_subsearch_term(context, *where->expr))
        command = {.node = SearchCommand{std::move(term)}, .name = "search", .span = command.span};
    command.inner.clear();
    if (const auto* search = std::get_if<SearchCommand>(&command.node))
      add_inner_subsearches(*search->expr, command.inner);
    if (const auto* where = std::get_if<WhereCommand>(&command.node))
      add_inner_subsearches(*where->expr, command.inner);
    if (const auto* eval = std::get_if<EvalCommand>(&command.node))
      for (const auto& each : eval->assignments) add_inner_subsearches(*each.expr, command.inner);
    for (const PipelinePtr& sub : command.inner) forget_subsearch(context, sub);
  }
}

}  // namespace lynxdb::spl2
