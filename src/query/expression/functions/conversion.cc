// tonumber, toseconds, tobytes, tostring, printf, URLs, base64, tobool and the type tests.
#include <absl/strings/escaping.h>

#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"
#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/formatting.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/measures.h"

namespace lynxdb::query {

namespace {

// Digits of `base` with sign and outer spaces; null for anything else and beyond 64 bits.
ValueView parse_in_base(std::string_view text, int base) {
  text = base::trim(text, " ");
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  if (base == 16 && (text.starts_with("0x") || text.starts_with("0X"))) text.remove_prefix(2);
  std::uint64_t digits = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, digits, base);
  if (error != std::errc{} || stop != end) return {};
  constexpr std::uint64_t kIntMax = 0x7fffffffffffffffU;
  if (digits > kIntMax + (negative ? 1 : 0))
    return ValueView::floating((negative ? -1.0 : 1.0) * static_cast<double>(digits));
  return ValueView::integer(static_cast<std::int64_t>(negative ? 0 - digits : digits));
}

void tonumber(RowValues arguments, ColumnBuilder& out) {
  if (arguments.size() == 1) return out.append(event::to_number(arguments[0]));
  const ValueView base = event::to_number(arguments[1]);
  if (base.type() != Type::kInt || base.as_int() < 2 || base.as_int() > 36)
    return out.append_null();
  if (base.as_int() == 10) return out.append(event::to_number(arguments[0]));
  std::string scratch;
  out.append(parse_in_base(text_of(arguments[0], scratch), static_cast<int>(base.as_int())));
}

// Columns of numbers are their own numbers.
ColumnPtr tonumber_of_column(const Column& column) {
  if (column.kind() == Kind::kInt)
    return Column::ints({column.int_values().begin(), column.int_values().end()},
                        column.null_bitmap());
  if (column.kind() == Kind::kFloat)
    return Column::floats({column.float_values().begin(), column.float_values().end()},
                          column.null_bitmap());
  return nullptr;
}

Result<ExpressionPtr> build_tonumber(FunctionArguments arguments, const FunctionContext&) {
  const auto whole = arguments.size() == 1 ? tonumber_of_column : nullptr;
  return make_call(std::move(arguments), {.row = tonumber, .whole = whole});
}

// A bare number already has the unit. Sizes are ints where they fit.
template <auto Read, bool IsWhole>
Result<ExpressionPtr> build_measure(FunctionArguments arguments, const FunctionContext&) {
  const auto row = [](RowValues values, ColumnBuilder& out) {
    const ValueView value = values[0];
    if (value.type() == Type::kBool || value.type() == Type::kTimestamp) return out.append_null();
    const auto number = value.type() == Type::kString ? Read(value.as_string()) : std::nullopt;
    if (!number) return out.append(event::to_number(value));
    out.append(IsWhole && std::abs(*number) < 0x1p63
                   ? ValueView::integer(static_cast<std::int64_t>(*number))
                   : ValueView::floating(*number));
  };
  return make_call(std::move(arguments), {.row = row});
}

void tostring(RowValues arguments, ColumnBuilder& out) {
  std::string scratch;
  append_made(text_of(arguments[0], scratch), out);
}

void splunk_tostring(RowValues arguments, ColumnBuilder& out) {
  const ValueView value = single(arguments[0]);
  if (value.type() == Type::kBool) return out.append_string(value.as_bool() ? "True" : "False");
  tostring(std::array{value.type() == Type::kTimestamp ? event::to_number(value) : value}, out);
}

Result<ExpressionPtr> build_tostring(FunctionArguments arguments, const FunctionContext& context) {
  if (arguments.size() == 1)
    return make_call(std::move(arguments), {.row = context.as_splunk ? splunk_tostring : tostring,
                                            .whole = texts_of_close_ints,
                                            .lists = ListMode::kWhole});
  if (const auto style = constant_argument(arguments, 1);
      style && !spl2::number_style(event::text(*style)))
    return context.at_argument(1, Error{ErrorCode::kInvalidArgument, "tostring() has no such style",
                                        R"("commas", "duration", "hex" or "binary")"});
  const auto row = [](RowValues values, ColumnBuilder& out) {
    append_text_or_null(styled_number(values[0], event::text(values[1])), out);
  };
  return make_call(std::move(arguments), {.row = row});
}

Result<ExpressionPtr> build_printf(FunctionArguments arguments, const FunctionContext& context) {
  const auto row = [is_extended = context.rules.has_extended_printf()](RowValues values,
                                                                       ColumnBuilder& out) {
    append_text_or_null(printed(event::text(values[0]), values.subspan(1), is_extended), out);
  };
  return make_call(std::move(arguments), {.row = row});
}

void urldecode(RowValues values, ColumnBuilder& out) {
  append_made(base::percent_decode(event::text(values[0])), out);
}

void urlencode(RowValues values, ColumnBuilder& out) {
  append_made(base::percent_encode(event::text(values[0])), out);
}

void base64encode(RowValues values, ColumnBuilder& out) {
  append_made(absl::Base64Escape(event::text(values[0])), out);
}

void base64decode(RowValues values, ColumnBuilder& out) {
  const std::string text = event::text(values[0]);
  std::string bytes;
  if (absl::Base64Unescape(text, &bytes) || absl::WebSafeBase64Unescape(text, &bytes))
    return append_made(bytes, out);
  out.append_null();
}

void tobool(RowValues arguments, ColumnBuilder& out) {
  const ValueView value = arguments[0];
  if (value.type() == Type::kBool) return out.append(value);
  if (value.type() == Type::kString)
    if (const std::optional<bool> parsed = parse_bool(value.as_string()))
      return out.append_bool(*parsed);
  const ValueView number = event::to_number(value);
  if (number.is_null() || value.type() == Type::kTimestamp) return out.append_null();
  out.append_bool(*truth(number));
}

void type_name(RowValues values, ColumnBuilder& out) {
  out.append_string(event::to_string(single(values[0]).type()));
}

// True for values of type A or B, false for others and null.
template <Type A, Type B = A>
void type_test(RowValues values, ColumnBuilder& out) {
  const Type type = single(values[0]).type();
  out.append_bool(type == A || type == B);
}

constexpr std::array kConversionFunctions = {
    Function{"tonumber", 1, 2, build_tonumber},
    Function{"toseconds", 1, 1, build_measure<spl2::read_seconds, false>},
    Function{"tobytes", 1, 1, build_measure<spl2::read_size_bytes, true>},
    Function{"tostring", 1, 2, build_tostring},
    Function{"printf", 1, kManyArguments, build_printf},
    Function{"urldecode", 1, 1, build_by_row<urldecode>},
    Function{"urlencode", 1, 1, build_by_row<urlencode>},
    Function{"base64encode", 1, 1, build_by_row<base64encode>},
    Function{"base64decode", 1, 1, build_by_row<base64decode>},
    Function{"base64_encode", 1, 1, build_by_row<base64encode>},
    Function{"base64_decode", 1, 1, build_by_row<base64decode>},
    Function{"tobool", 1, 1, build_by_row<tobool>},
    Function{"typeof", 1, 1, build_by_row<type_name, ListMode::kWhole, true>},
    Function{"isnum", 1, 1,
             build_by_row<type_test<Type::kInt, Type::kFloat>, ListMode::kWhole, true>},
    Function{"isint", 1, 1, build_by_row<type_test<Type::kInt>, ListMode::kWhole, true>},
    Function{"isdouble", 1, 1, build_by_row<type_test<Type::kFloat>, ListMode::kWhole, true>},
    Function{"isstr", 1, 1, build_by_row<type_test<Type::kString>, ListMode::kWhole, true>},
    Function{"isbool", 1, 1, build_by_row<type_test<Type::kBool>, ListMode::kWhole, true>},
    Function{"ismv", 1, 1, build_by_row<type_test<Type::kList>, ListMode::kWhole, true>},
};

}  // namespace

std::span<const Function> conversion_functions() { return kConversionFunctions; }

}  // namespace lynxdb::query
