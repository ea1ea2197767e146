// For functions that take a single value as a list of one, and are defined by one row.
#pragma once

#include <span>
#include <utility>

#include "query/expression/functions/call.h"

namespace lynxdb::query {

inline std::size_t element_count(event::ValueView value) {
  if (value.is_null()) return 0;
  return value.type() == event::Type::kList ? value.list_size() : 1;
}

inline event::ValueView element_at(event::ValueView value, std::size_t i) {
  return value.type() == event::Type::kList ? value.list_at(i) : value;
}

using RowValues = std::span<const event::ValueView>;

// Function::build for a function that needs no preparation.
template <void (*Row)(RowValues, event::ColumnBuilder&), ListMode Lists = ListMode::kEach,
          bool SeesNulls = false>
Result<ExpressionPtr> build_by_row(FunctionArguments arguments,
                                   const FunctionContext& /*context*/) {
  return make_call(std::move(arguments), {.row = Row, .lists = Lists, .sees_nulls = SeesNulls});
}

}  // namespace lynxdb::query
