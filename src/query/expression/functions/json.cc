// json_extract, json_valid, json_keys, json_array_length, json_type, json_object, json_array,
// json_set, json_remove, json_merge.
#include <array>
#include <functional>
#include <utility>
#include <vector>

#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/function.h"
#include "query/expression/functions/json_text.h"
#include "query/expression/nodes/json_path.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// A function of JSON text and a path; `Compute` appends one value.
// The path is parsed once when it is a constant, else per row (null when it is no path).
template <void (*Compute)(RowValues, const JsonPath&, ColumnBuilder&)>
Result<ExpressionPtr> build_at_path(FunctionArguments arguments, const FunctionContext& context) {
  std::optional<JsonPath> constant;
  if (arguments.size() == 1) constant = JsonPath();
  if (const std::optional<Value> text = constant_argument(arguments, 1); text && !text->is_null()) {
    constant = JsonPath::parse(event::text(*text));
    if (!constant)
      return context.at_argument(
          1, {ErrorCode::kInvalidArgument, "'" + event::text(*text) + "' is not a JSON path",
              "a.b[0].c, [-1] or items[*].sku"});
  }
  const auto row = [constant](RowValues values, ColumnBuilder& out) {
    if (values[0].type() != Type::kString) return out.append_null();
    if (constant) return Compute(values, *constant, out);
    std::string scratch;
    const std::optional<JsonPath> path = JsonPath::parse(text_of(values[1], scratch));
    if (!path) return out.append_null();
    Compute(values, *path, out);
  };
  return make_call(std::move(arguments), {.row = row});
}

void value_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  append_found(path.extract(values[0].as_string()), out);
}

Result<ExpressionPtr> build_extract(FunctionArguments arguments, const FunctionContext& context) {
  if (arguments.size() != 2) return make_json_extract_of_paths(std::move(arguments));
  return build_at_path<value_at>(std::move(arguments), context);
}

void valid_row(RowValues values, ColumnBuilder& out) {
  const ValueView text = single(values[0]);
  out.append_bool(text.type() == Type::kString && json_type(text.as_string()).has_value());
}

void keys_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  const auto piece = json_at(values[0].as_string(), path);
  const auto members = piece ? json_members(*piece) : std::nullopt;
  if (!members) return out.append_null();
  std::vector<Value> keys;
  for (const JsonMember& member : *members) keys.push_back(Value::string(json_unquote(member.key)));
  append_made(std::move(keys), out);
}

void length_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  const auto piece = json_at(values[0].as_string(), path);
  const auto elements = piece ? json_elements(*piece) : std::nullopt;
  if (!elements) return out.append_null();
  out.append_int(static_cast<std::int64_t>(elements->size()));
}

void type_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  const auto piece = json_at(values[0].as_string(), path);
  const auto type = piece ? json_type(*piece) : std::nullopt;
  if (!type) return out.append_null();
  out.append_string(to_string(*type));
}

// What json_set puts in: text that is JSON as it stands, everything else in its JSON form.
std::string json_of(ValueView value) {
  if (value.type() == Type::kString && json_type(value.as_string()))
    return std::string(value.as_string());
  return event::json_form(value);
}

void set_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  append_text_or_null(json_replace(values[0].as_string(), path, json_of(values[2])), out);
}

void remove_at(RowValues values, const JsonPath& path, ColumnBuilder& out) {
  append_text_or_null(json_replace(values[0].as_string(), path, std::nullopt), out);
}

void merge_row(RowValues values, ColumnBuilder& out) {
  if (values[0].type() != Type::kString || values[1].type() != Type::kString)
    return out.append_null();
  append_text_or_null(json_merge(values[0].as_string(), values[1].as_string()), out);
}

// Writes the arguments of json_object() and json_array(). Splunk nests the objects and arrays among
// them, except for strings that stand in the query.
class JsonArguments {
 public:
  explicit JsonArguments(const FunctionContext& context) {
    if (!context.as_splunk) return;
    for (const spl2::ExprPtr& each : context.written)
      may_nest_.push_back(each->kind != spl2::ExprKind::kLiteral);
  }

  void append(RowValues values, std::size_t i, std::string& text) const {
    const ValueView value = values[i];
    if (i < may_nest_.size() && may_nest_[i] && value.type() == Type::kString &&
        looks_like_json(value.as_string()) && json_type(value.as_string()))
      text += value.as_string();
    else
      event::append_json(value, text);
  }

 private:
  std::vector<bool> may_nest_;
};

// Keys and values in turn; a null key makes the whole null, a null value is JSON's null.
void object_row(const JsonArguments& json, RowValues values, ColumnBuilder& out) {
  std::string text = "{";
  for (std::size_t i = 0; i + 1 < values.size(); i += 2) {
    if (values[i].is_null()) return out.append_null();
    if (i > 0) text += ',';
    event::append_json_string(event::text(values[i]), text);
    text += ':';
    json.append(values, i + 1, text);
    if (!fits_as_value(text.size())) return out.append_null();
  }
  append_made(text += '}', out);
}

Result<ExpressionPtr> build_object(FunctionArguments arguments, const FunctionContext& context) {
  if (arguments.size() % 2 != 0)
    return Error{ErrorCode::kInvalidArgument, "json_object() takes keys and values in pairs",
                 "json_object(\"a\", 1, \"b\", x)"};
  return make_call(std::move(arguments),
                   {.row = std::bind_front(object_row, JsonArguments(context)),
                    .lists = ListMode::kWhole,
                    .sees_nulls = true});
}

void array_row(const JsonArguments& json, RowValues values, ColumnBuilder& out) {
  std::string text = "[";
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) text += ',';
    json.append(values, i, text);
    if (!fits_as_value(text.size())) return out.append_null();
  }
  append_made(text += ']', out);
}

Result<ExpressionPtr> build_array(FunctionArguments arguments, const FunctionContext& context) {
  return make_call(std::move(arguments), {.row = std::bind_front(array_row, JsonArguments(context)),
                                          .lists = ListMode::kWhole,
                                          .sees_nulls = true});
}

constexpr std::array kJsonFunctions = {
    Function{"json_extract", 1, kManyArguments, build_extract},
    Function{"json_valid", 1, 1, build_by_row<valid_row, ListMode::kWhole, true>},
    Function{"json_keys", 1, 2, build_at_path<keys_at>},
    Function{"json_array_length", 1, 2, build_at_path<length_at>},
    Function{"json_type", 1, 2, build_at_path<type_at>},
    Function{"json_object", 0, kManyArguments, build_object},
    Function{"json_array", 0, kManyArguments, build_array},
    Function{"json_set", 3, 3, build_at_path<set_at>},
    Function{"json_remove", 2, 2, build_at_path<remove_at>},
    Function{"json_merge", 2, 2, build_by_row<merge_row>},
};

}  // namespace

std::span<const Function> json_functions() { return kJsonFunctions; }

}  // namespace lynxdb::query
