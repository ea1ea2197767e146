// Searches that are not part of the query's text: event types and the results of subsearches.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/expansion/expansion.h"
#include "query/spl2/search/search_parser.h"

namespace lynxdb::spl2 {
namespace {

// Nesting is bounded by the parser.
SearchPtr search_placed_at(const SearchExpr& term, Span span) {
  SearchExpr copy = term;
  copy.span = span;
  for (SearchPtr& arg : copy.args) arg = search_placed_at(*arg, span);
  return std::make_shared<const SearchExpr>(std::move(copy));
}

}  // namespace

std::variant<SearchPtr, ParseError> parse_search_text(std::string_view text,
                                                      const ParseOptions& options, Span span,
                                                      Context* caller) {
  auto expanded = expand_macros(text, options);
  if (auto* error = std::get_if<ParseError>(&expanded)) return std::move(*error);
  Context context(std::get<Expansion>(expanded).text, options);
  if (caller != nullptr) context.event_type_calls = caller->event_type_calls;
  context.event_type_calls->bytes += context.cursor.text().size();
  if (context.event_type_calls->bytes > options.query_bytes_max)
    return ParseError{
        span, fmt::format("the query expands to more than {} bytes", options.query_bytes_max), ""};
  const SearchPtr search = parse_search(context, true);
  if (search == nullptr) return std::move(context.errors.front());
  if (context.subsearches > 0) return ParseError{span, "a subsearch cannot be used here", ""};
  if (!context.cursor.at_text_end())
    return ParseError{span, fmt::format("unexpected '{}' in a search", context.token_text()), ""};
  if (caller != nullptr) caller->needs = std::max(caller->needs, context.needs);
  return search_placed_at(*search, span);
}

}  // namespace lynxdb::spl2
