// Commands that rearrange all columns of a result: untable, mvcombine and tojson.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/globs.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

struct JsonSelection {
  FieldName pattern;
  std::string type;  // Empty: default_type.
};

bool is_json_type(std::string_view type) {
  return type == "auto" || type == "bool" || type == "json" || type == "none" || type == "num" ||
         type == "str";
}

bool read_json_selection(Context& context, JsonSelection& selection) {
  Cursor& cursor = context.cursor;
  const std::string type = to_lower(cursor.peek_word());
  const bool is_typed = is_json_type(type) && cursor.at(cursor.position() + type.size()) == '(';
  if (is_typed) cursor.seek(cursor.position() + type.size() + 1);
  std::optional<FieldName> pattern = read_name_pattern(context);
  if (!pattern) return false;
  selection = {*std::move(pattern), is_typed ? type : ""};
  if (is_typed && !cursor.accept(')')) return context.fail_here("expected ')'");
  cursor.accept(',');
  return true;
}

// The text `"name":value`, or null.
ExprPtr json_member(const Rewriter& out, const std::string& name, std::string_view type,
                    bool keeps_null) {
  const ExprPtr field = out.field(name);
  const ExprPtr number = out.call("tonumber", {field});
  const ExprPtr value = type == "num"                       ? number
                        : type == "str"                     ? out.call("tostring", {field})
                        : type == "bool"                    ? out.call("tobool", {field})
                        : type == "auto" || name == "_time" ? out.call("coalesce", {number, field})
                                                            : field;
  ExprPtr object = out.call("json_object", {out.value(name), value});
  if (type == "json" || type == "auto") {
    const ExprPtr is_nested = out.call("match", {field, out.value(R"(^\s*[\[{])")});
    const ExprPtr key =
        out.call("replace", {out.call("json_object", {out.value(name), out.value(0)}),
                             out.value(R"(0\}$)"), out.value("")});
    const ExprPtr nested =
        out.binary(out.binary(key, Op::kConcat, field), Op::kConcat, out.value("}"));
    const ExprPtr is_single = out.call("isstr", {field});
    object = out.call(
        "if", {out.all({is_single, is_nested, out.call("json_valid", {field})}), nested, object});
  }
  const ExprPtr member =
      out.call("replace", {object, out.value(R"((?s)^\{(.*)\}$)"), out.value("$1")});
  return keeps_null ? member : out.call("case", {out.call("isnotnull", {value}), member});
}

}  // namespace

bool parse_untable_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  Names names(3);
  for (std::string& name : names) {
    if (context.at_command_end())
      return context.fail_here("untable needs three fields", "untable x name value");
    if (!read_field(context, name)) return false;
    context.cursor.accept(',');
  }
  Names columns = matching_columns(context, commands, all_visible_columns());
  std::erase(columns, names[0]);
  if (!context.allows_names(columns.size())) return false;
  if (columns.empty()) {
    out.add("head", HeadCommand{0});
  } else {
    out.unpivot(columns);
    out.where(out.call("isnotnull", {out.field(Rewriter::kValue)}));
    out.eval(names[1], out.field(Rewriter::kName));
    out.eval(names[2], out.field(Rewriter::kValue));
  }
  out.table(names);
  return true;
}

// Rows are grouped by one text made of the other columns, because lists as keys would be split.
bool parse_mvcombine_command(Context& context, std::string_view word,
                             std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  std::string delimiter = " ";
  while (name.empty() || at_option(context))
    if (!(at_option(context) ? parse_option(context, word, {{"delim", &delimiter}})
                             : read_field(context, name)))
      return false;
  context.list_delimiters[name] = delimiter;
  Names columns = input_columns(context, commands);
  std::erase(columns, "_id");
  if (!context.allows_names(columns.size())) return false;
  if (std::ranges::count(columns, name) == 0) columns.push_back(name);
  if (name != "_raw" && std::ranges::count(columns, "_raw") > 0)
    context.hint(out.span(), "mvcombine also compares _raw and _time: use stats or table first");

  const ExprPtr is_first = out.binary(out.field("_repeat"), Op::kEq, out.value(1));
  std::vector<ExprPtr> others;
  StatsCommand stats{{out.aggregate("min", out.field("_row"), "_row")}, out.keys({"_key"})};
  for (const std::string& column : columns) {
    const ExprPtr field = out.field(column);
    if (column != name) others.push_back(field);
    stats.aggregates.push_back(out.aggregate(
        "list", column == name ? field : out.call("case", {is_first, field}), column));
  }
  out.eval("_key", out.call("json_array", std::move(others)));
  out.number_rows("_row");
  out.number_rows("_repeat", {"_key"});
  out.add("stats", std::move(stats));
  out.sort({"_row"});
  for (const std::string& column : columns) {
    const ExprPtr list = out.field(column);
    if (column != name)
      out.eval(column, out.call("if", {out.call("ismv", {list}), list,
                                       out.call("mvindex", {list, out.value(0)})}));
  }
  out.table(columns);
  return true;
}

bool parse_tojson_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::vector<JsonSelection> selections;
  std::string output = "_raw";
  std::string default_type = "none";
  bool keeps_null = false;
  bool includes_internal = false;
  const std::initializer_list<Option> known = {{"output_field", into(output, read_field)},
                                               {"default_type", &default_type},
                                               {"fill_null", &keeps_null},
                                               {"include_internal", &includes_internal}};
  while (!context.at_command_end())
    if (!(at_option(context) ? parse_option(context, word, known)
                             : read_json_selection(context, selections.emplace_back())))
      return false;
  if (!is_json_type(default_type))
    return context.fail(out.span(), fmt::format("unknown type '{}'", default_type),
                        "auto, bool, json, none, num or str");
  if (selections.empty()) {
    selections.push_back({{"*", true, {}}, ""});
    if (includes_internal) selections.push_back({{"_*", true, {}}, ""});
  }
  std::vector<FieldName> patterns;
  for (const JsonSelection& selection : selections) patterns.push_back(selection.pattern);
  const Names columns = matching_columns(context, commands, patterns);
  if (!context.allows_names(columns.size())) return false;
  std::vector<ExprPtr> members{out.value({})};
  for (const std::string& column : columns) {
    const auto selection = std::ranges::find_if(selections, [&](const JsonSelection& each) {
      return each.pattern.name == column || match_glob(each.pattern.name, column);
    });
    members.push_back(json_member(
        out, column, selection->type.empty() ? default_type : selection->type, keeps_null));
  }
  const ExprPtr joined =
      out.call("mvjoin", {out.call("mvappend", std::move(members)), out.value(",")});
  const ExprPtr opened =
      out.binary(out.value("{"), Op::kConcat, out.call("coalesce", {joined, out.value("")}));
  out.eval(output, out.binary(opened, Op::kConcat, out.value("}")));
  return true;
}

}  // namespace lynxdb::spl2
