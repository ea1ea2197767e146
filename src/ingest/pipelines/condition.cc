#include "ingest/pipelines/condition.h"

#include <algorithm>
#include <variant>

#include "data/event/attached_fields.h"
#include "query/engine/parse_query.h"

namespace lynxdb::pipelines {
namespace {

bool searches_words(const spl2::SearchExpr& expr) {
  using spl2::SearchKind;
  return expr.kind == SearchKind::kText || expr.kind == SearchKind::kTerm ||
         expr.kind == SearchKind::kCase ||
         std::ranges::any_of(expr.args, [](const auto& arg) { return searches_words(*arg); });
}

}  // namespace

Result<spl2::Query> parse_commands(const std::string& text, const std::string& log_zone) {
  const std::size_t start = std::min(text.find_first_not_of(" \t\r\n|"), text.size());
  spl2::ParseOptions options;
  options.log_zone = log_zone;
  const auto parsed = query::parse_query("FROM main | " + text.substr(start), options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message, errors->front().suggestion};
  return std::get<spl2::Query>(parsed);
}

Result<Condition> Condition::compile(const std::string& search, std::int64_t now_ns) {
  Condition condition;
  if (search.empty()) return condition;
  const std::vector<spl2::Command> commands =
      TRY(parse_commands("search " + search)).main->commands;
  if (commands.empty()) return condition;
  const auto* const only = std::get_if<spl2::SearchCommand>(&commands.front().node);
  if (only == nullptr || commands.size() > 1)
    return Error{ErrorCode::kInvalidArgument, "a condition is one search, without commands",
                 "compute a field in a `run` step, then search that field"};
  if (!commands.front().inner.empty())
    return Error{ErrorCode::kInvalidArgument, "a condition cannot have a subsearch"};
  condition.matcher_ = query::make_matcher(*only->expr, now_ns);
  condition.has_words_ = searches_words(*only->expr);
  return condition;
}

void Condition::filter(const event::EventBatch& batch, query::RowMask& rows) const {
  if (matcher_ == nullptr) return;
  const event::ColumnPtr* const names = has_words_ ? batch.find(event::kAttachedNames) : nullptr;
  if (names == nullptr) return matcher_->filter(batch, rows);
  // As in a query, words are also found in the fields that shippers send beside the line.
  event::EventBatch searched = batch;
  searched.set(event::kAttachedValues, attached_values(event::AttachedFields(**names), batch));
  matcher_->filter(searched, rows);
}

}  // namespace lynxdb::pipelines
