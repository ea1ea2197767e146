// The JSON functions that Splunk adds to those of json.cc.
#include <array>
#include <utility>

#include "data/event/json_writer.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/json_text.h"
#include "query/expression/functions/xml_path.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {
namespace {

// Empty, which is no JSON, unless it is a string.
std::string_view json_argument(event::ValueView value) {
  value = single(value);
  return value.type() == event::Type::kString ? value.as_string() : std::string_view();
}

std::optional<JsonPath> splunk_path(event::ValueView value) {
  return JsonPath::parse(spath_as_json_path(event::text(single(value))));
}

// Scalars typed, everything else as JSON text.
event::Value value_of_piece(std::string_view piece) {
  if (looks_like_json(piece)) return event::Value::string(std::string(piece));
  static const JsonPath kFirst = *JsonPath::parse("[0]");
  return kFirst.extract(std::string("[").append(piece) += ']');
}

// Objects and arrays as they are, other values in their JSON form.
std::string piece_of_value(event::ValueView value) {
  const std::string_view text = json_argument(value);
  if (looks_like_json(text) && json_type(text)) return std::string(text);
  return event::json_form(single(value));
}

Result<ExpressionPtr> build_spath(FunctionArguments arguments, const FunctionContext& context) {
  const std::optional<event::Value> written = constant_argument(arguments, 1);
  const std::optional<JsonPath> constant = written ? splunk_path(*written) : std::nullopt;
  const auto row = [constant, reads_xml = context.rules.spath_reads_xml()](
                       RowValues values, event::ColumnBuilder& out) {
    const std::string_view text = json_argument(values[0]);
    if (reads_xml && looks_like_xml(text))
      return append_found(extract_xml(text, event::text(single(values[1]))), out);
    if (constant) return append_found(constant->extract(text), out);
    const std::optional<JsonPath> path = splunk_path(values[1]);
    append_found(path ? path->extract(text) : event::Value(), out);
  };
  return make_call(std::move(arguments), {.row = row});
}

void json_row(RowValues values, event::ColumnBuilder& out) {
  const std::string_view text = json_argument(values[0]);
  if (!json_type(text)) return out.append_null();
  append_made(text, out);
}

template <JsonType Type>
void json_type_test_row(RowValues values, event::ColumnBuilder& out) {
  out.append_bool(json_type(json_argument(values[0])) == Type);
}

void array_to_mv_row(RowValues values, event::ColumnBuilder& out) {
  const auto pieces = json_elements(json_argument(values[0]));
  if (!pieces) return out.append_null();
  const bool keeps_quotes = values.size() > 1 && truth(values[1]) == true;
  std::vector<event::Value> elements;
  for (const std::string_view piece : *pieces)
    elements.push_back(keeps_quotes && piece.starts_with('"')
                           ? event::Value::string(std::string(piece))
                           : value_of_piece(piece));
  append_made(std::move(elements), out);
}

void mv_to_array_row(RowValues values, event::ColumnBuilder& out) {
  const bool infers_types = values.size() > 1 && truth(values[1]) == true;
  std::string text;
  event::JsonWriter array(text);
  array.begin_array();
  for (std::size_t i = 0; i < element_count(values[0]); ++i) {
    const event::ValueView element = element_at(values[0], i);
    if (infers_types && json_type(json_argument(element)))
      array.raw(element.as_string());
    else
      array.value(element);
  }
  array.end_array();
  append_made(text, out);
}

std::optional<std::string_view> exact_member(std::string_view json, event::ValueView key) {
  const std::string name = event::text(single(key));
  for (const JsonMember& member : json_members(json).value_or(std::vector<JsonMember>()))
    if (json_unquote(member.key) == name) return member.value;
  return std::nullopt;
}

std::optional<std::string_view> member_at_path(std::string_view json, event::ValueView path) {
  const std::optional<JsonPath> steps = splunk_path(path);
  return steps ? json_at(json, *steps) : std::nullopt;
}

// One key gives its value, and several give a JSON array of theirs.
template <auto Find>
void extract_members_row(RowValues values, event::ColumnBuilder& out) {
  const std::string_view json = json_argument(values[0]);
  if (values.size() == 1 || !json_type(json)) return json_row(values, out);
  if (values.size() == 2) {
    const std::optional<std::string_view> piece = Find(json, values[1]);
    return append_found(piece ? value_of_piece(*piece) : event::Value(), out);
  }
  std::string text;
  event::JsonWriter array(text);
  array.begin_array();
  for (const event::ValueView key : values.subspan(1))
    if (fits_as_value(text.size()) && !interrupted()) array.raw(Find(json, key).value_or("null"));
  array.end_array();
  append_made(text, out);
}

void has_key_row(RowValues values, event::ColumnBuilder& out) {
  out.append_bool(exact_member(json_argument(values[0]), values[1]).has_value());
}

void entries_row(RowValues values, event::ColumnBuilder& out) {
  const auto members = json_members(json_argument(values[0]));
  if (!members) return out.append_null();
  std::string text;
  event::JsonWriter array(text);
  array.begin_array();
  for (const JsonMember& member : *members)
    array.begin_object().name("key").raw(member.key).name("value").raw(member.value).end_object();
  array.end_array();
  append_made(text, out);
}

using EditedJson = std::optional<std::string>;

EditedJson with_exact_member(std::string_view json, event::ValueView key, event::ValueView value) {
  std::string member;
  event::JsonWriter(member)
      .begin_object()
      .name(event::text(single(key)))
      .raw(piece_of_value(value))
      .end_object();
  return json_merge(json, member);
}

// Where the path leads to no array, nothing changes, unless it `Wraps` the value there in one.
template <bool Flattens, bool Wraps>
EditedJson with_elements(std::string_view json, event::ValueView path, event::ValueView value) {
  const std::optional<JsonPath> steps = splunk_path(path);
  const std::optional<std::string_view> target = steps ? json_at(json, *steps) : std::nullopt;
  auto pieces = target ? json_elements(*target) : std::nullopt;
  if (Wraps && target && !pieces) pieces = std::vector<std::string_view>{*target};
  if (!pieces) return std::string(json);
  const std::string added = piece_of_value(value);
  const auto inner = Flattens ? json_elements(added) : std::nullopt;
  pieces->append_range(inner.value_or(std::vector<std::string_view>{added}));
  return json_replace(json, *steps, json_array_text(*pieces));
}

template <auto Edit>
void edit_pairs_row(RowValues values, event::ColumnBuilder& out) {
  EditedJson json = std::string(json_argument(values[0]));
  if (!json_type(*json)) return out.append_null();
  for (std::size_t i = 1; i + 1 < values.size(); i += 2) {
    json = Edit(*json, values[i], values[i + 1]);
    if (!json || !fits_as_value(json->size()) || interrupted()) return out.append_null();
  }
  append_made(*json, out);
}

template <auto Edit>
Result<ExpressionPtr> build_json_edit(FunctionArguments arguments, const FunctionContext& context) {
  if (arguments.size() % 2 == 0)
    return Error{ErrorCode::kInvalidArgument, "expected JSON text, then keys and values in pairs"};
  return build_by_row<edit_pairs_row<Edit>, ListMode::kWhole>(std::move(arguments), context);
}

template <bool Flattens>
Result<ExpressionPtr> build_json_append(FunctionArguments arguments,
                                        const FunctionContext& context) {
  if (context.as_splunk)
    return build_json_edit<with_elements<Flattens, true>>(std::move(arguments), context);
  return build_json_edit<with_elements<Flattens, false>>(std::move(arguments), context);
}

constexpr std::array kSplunkJsonFunctions = {
    Function{"spath", 2, 2, build_spath},
    Function{"json", 1, 1, build_by_row<json_row>},
    Function{"isarray", 1, 1,
             build_by_row<json_type_test_row<JsonType::kArray>, ListMode::kWhole, true>},
    Function{"isobject", 1, 1,
             build_by_row<json_type_test_row<JsonType::kObject>, ListMode::kWhole, true>},
    Function{"json_array_to_mv", 1, 2, build_by_row<array_to_mv_row>},
    Function{"mv_to_json_array", 1, 2, build_by_row<mv_to_array_row, ListMode::kWhole>},
    Function{"json_extract_exact", 1, kManyArguments,
             build_by_row<extract_members_row<exact_member>>},
    Function{"json_has_key_exact", 2, 2, build_by_row<has_key_row, ListMode::kAny>},
    Function{"json_entries", 1, 1, build_by_row<entries_row>},
    Function{"json_set_exact", 3, kManyArguments, build_json_edit<with_exact_member>},
    Function{"json_append", 3, kManyArguments, build_json_append<false>},
    Function{"json_extend", 3, kManyArguments, build_json_append<true>},
};

}  // namespace

ExpressionPtr make_json_extract_of_paths(FunctionArguments arguments) {
  return make_call(std::move(arguments), {.row = extract_members_row<member_at_path>});
}

std::span<const Function> splunk_json_functions() { return kSplunkJsonFunctions; }

}  // namespace lynxdb::query
