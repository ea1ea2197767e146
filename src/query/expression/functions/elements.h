// For functions that take a single value as a list of one, and are defined by one row.
#pragma once

#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"

namespace lynxdb::query {

inline std::size_t element_count(event::ValueView value) {
  if (value.is_null()) return 0;
  return value.type() == event::Type::kList ? value.list_size() : 1;
}

inline event::ValueView element_at(event::ValueView value, std::size_t i) {
  return value.type() == event::Type::kList ? value.list_at(i) : value;
}

inline void append_text_or_null(const std::optional<std::string>& text, event::ColumnBuilder& out) {
  if (!text) return out.append_null();
  append_made(*text, out);
}

// A value that was read out of a text; null if the query has no room for it.
inline void append_found(const event::Value& found, event::ColumnBuilder& out) {
  out.append(take_expression_memory(made_bytes(found)) ? event::ValueView(found)
                                                       : event::ValueView());
}

// Function::build for a function that needs no preparation.
template <void (*Row)(RowValues, event::ColumnBuilder&), ListMode Lists = ListMode::kEach,
          bool SeesNulls = false>
Result<ExpressionPtr> build_by_row(FunctionArguments arguments,
                                   const FunctionContext& /*context*/) {
  return make_call(std::move(arguments), {.row = Row, .lists = Lists, .sees_nulls = SeesNulls});
}

}  // namespace lynxdb::query
