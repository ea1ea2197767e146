// Puts the results of subsearches in the place of their placeholders.
#include <limits>
#include <utility>
#include <variant>

#include "query/spl2/descriptor.h"
#include "query/spl2/expansion/subsearches.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/search/search_terms.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::spl2 {
namespace {

// Splunk users write `"a"` or `"a", "b"` into search text to make strings of it.
void add_text_values(const Literal& value, std::vector<Literal>& values) {
  const auto* text = std::get_if<std::string>(&value);
  if (text == nullptr) return values.push_back(value);
  std::vector<Literal> strings;
  Cursor cursor(*text);
  while (cursor.peek() == '"') {
    const auto raw = cursor.read_quoted_raw();
    if (!raw) break;
    strings.emplace_back(splunk_unescape(*raw));
    cursor.accept(',');
  }
  if (strings.empty() || !cursor.at_text_end()) return values.push_back(value);
  values.insert(values.end(), strings.begin(), strings.end());
}

// Nesting is bounded by the parser.
class SubsearchBinder {
 public:
  SubsearchBinder(base::FeatureLevel level, const RunSubsearch& run) : level_(level), run_(run) {}

  Result<SearchPtr> bind(const SearchPtr& term) const {
    if (term->sub != nullptr) return bind_term(*term);
    if (term->args.empty()) return term;
    std::vector<SearchPtr> parts;
    for (const SearchPtr& arg : term->args) parts.push_back(TRY(bind(arg)));
    if (term->kind == SearchKind::kNot) return search_negation(parts.front(), term->span);
    return search_list(term->kind, std::move(parts), term->span);
  }

  Result<ExprPtr> bind(const ExprPtr& expr) const {
    if (expr->sub != nullptr) {
      const std::vector<Literal> values = TRY(values_of(*expr->sub));
      return literal_at(values.empty() ? Literal() : values.front(), expr->span);
    }
    if (expr->args.empty()) return expr;
    Expr bound = *expr;
    bound.args.clear();
    for (const ExprPtr& arg : expr->args) {
      if (expr->kind != ExprKind::kIn || bound.args.empty() || arg->sub == nullptr) {
        bound.args.push_back(TRY(bind(arg)));
        continue;
      }
      for (Literal& value : TRY(values_of(*arg->sub)))
        bound.args.push_back(literal_at(std::move(value), arg->span));
    }
    if (bound.kind == ExprKind::kIn && bound.args.size() == 1)
      return literal_at(bound.negated, bound.span);
    return std::make_shared<const Expr>(std::move(bound));
  }

 private:
  static ExprPtr literal_at(Literal value, Span span) {
    return std::make_shared<const Expr>(Expr{.literal = std::move(value), .span = span});
  }

  // A plain `format` at the end need not make its text.
  Result<SubsearchRows> rows_of(Pipeline sub) const {
    FormatCommand format;
    const auto* last =
        sub.commands.empty() ? nullptr : arguments_of<FormatCommand>(sub.commands.back());
    if (last != nullptr && is_plain_format(*last)) {
      format = *last;
      sub.commands.pop_back();
    }
    return run_(sub, format);
  }

  // Those of the first column.
  Result<std::vector<Literal>> values_of(const Pipeline& sub) const {
    const SubsearchRows rows = TRY(rows_of(sub));
    std::vector<Literal> values;
    for (const SubsearchRow& row : rows) {
      const SubsearchCell& cell = row.front();
      if (cell.name != rows.front().front().name) continue;
      for (const Literal& value : cell.values) {
        if (cell.name.empty())
          add_text_values(value, values);
        else
          values.push_back(value);
      }
    }
    return values;
  }

  Result<SearchPtr> bind_term(const SearchExpr& term) const {
    const std::string text =
        term.field.empty() ? condition_text_of(TRY(rows_of(*term.sub)))
                           : comparison_text_of(term.field, term.op, TRY(values_of(*term.sub)));
    ParseOptions options;
    options.level = level_;
    options.dialect = Dialect::kSplunk;
    options.query_bytes_max = options.in_list_max = std::numeric_limits<std::uint32_t>::max();
    auto parsed = parse_search_text(text, options, term.span, nullptr);
    if (const auto* error = std::get_if<ParseError>(&parsed))
      return Error{ErrorCode::kInvalidArgument,
                   "the result of the subsearch is not a valid search: " + error->message,
                   "run the subsearch alone with | format to see its text", term.span};
    return std::get<SearchPtr>(std::move(parsed));
  }

  base::FeatureLevel level_;
  const RunSubsearch& run_;
};

}  // namespace

Result<Command> bind_subsearches(Command command, base::FeatureLevel level,
                                 const RunSubsearch& run) {
  if (command.inner.empty()) return command;
  command.inner.clear();
  const SubsearchBinder binder(level, run);
  if (auto* search = std::get_if<SearchCommand>(&command.node))
    search->expr = TRY(binder.bind(search->expr));
  if (auto* where = std::get_if<WhereCommand>(&command.node))
    where->expr = TRY(binder.bind(where->expr));
  if (auto* eval = std::get_if<EvalCommand>(&command.node))
    for (auto& each : eval->assignments) each.expr = TRY(binder.bind(each.expr));
  return command;
}

}  // namespace lynxdb::spl2
