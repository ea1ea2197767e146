// Both formats become a JSON array of objects, which `unroll` turns into rows.
#include "query/spl2/commands/inline_rows.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>

#include "data/event/value.h"
#include "query/spl2/expansion/rewriter.h"

namespace lynxdb::spl2 {
namespace {

// Skips blank lines and indentation, because queries wrap their data over several lines.
std::vector<Names> inline_csv_records(std::string_view text) {
  std::vector<Names> records(1, Names(1));
  bool is_quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    std::string& cell = records.back().back();
    if (c == '"' && is_quoted && text.substr(i + 1).starts_with('"'))
      cell += text[++i];
    else if (c == '"' && (is_quoted || cell.empty()))
      is_quoted = !is_quoted;
    else if (c == ',' && !is_quoted)
      records.back().emplace_back();
    else if (c == '\n' && !is_quoted)
      records.emplace_back(1);
    else if (is_quoted || (c != '\r' && !(cell.empty() && is_space(c))))
      cell += c;
  }
  std::erase(records, Names(1));
  return records;
}

void append_inline_cell(const std::string& cell, std::string& json) {
  const std::optional<event::ValueView> number = event::parse_number(cell);
  if (number && event::text(*number) == cell)
    json += cell;
  else if (cell.empty())
    json += "null";
  else
    event::append_json_string(cell, json);
}

// Members are named by position, so that a header may hold any text.
std::string inline_records_json(const std::vector<Names>& records) {
  std::string json;
  for (std::size_t row = 1; row < records.size(); ++row) {
    json += row == 1 ? "[{" : ",{";
    for (std::size_t i = 0; i < records[row].size(); ++i) {
      json += fmt::format("{}\"c{}\":", i == 0 ? "" : ",", i);
      append_inline_cell(records[row][i], json);
    }
    json += '}';
  }
  return json + "]";
}

bool is_array_of_objects(const std::string& text) {
  simdjson::dom::parser parser;
  simdjson::dom::array array;
  if (parser.parse(text).get(array) != simdjson::SUCCESS) return false;
  for (const simdjson::dom::element element : array)
    if (!element.is_object()) return false;
  return true;
}

bool add_inline_csv(Context& context, const OptionValue& data, Rewriter& out) {
  const std::vector<Names> records = inline_csv_records(data.text);
  if (records.empty() || std::ranges::count(records.front(), "") > 0)
    return context.fail(data.span, "the first line of the data must name every column");
  const Names& header = records.front();
  if (!context.allows_names(header.size())) return false;
  for (std::size_t row = 1; row < records.size(); ++row)
    if (records[row].size() > header.size())
      return context.fail(data.span,
                          fmt::format("row {} of the data has more values than the header", row),
                          "quotes around values that contain commas");
  out.add("makeresults", MakeresultsCommand{records.size() > 1 ? 1U : 0U});
  out.eval("_row", out.value(inline_records_json(records)));
  out.add("unroll", UnrollCommand{"_row"});
  for (std::size_t i = 0; i < header.size(); ++i)
    out.eval(header[i], out.field(fmt::format("_row.c{}", i)));
  out.table(header);
  return true;
}

}  // namespace

bool add_inline_rows(Context& context, std::string_view format, const OptionValue& data,
                     std::vector<Command>& commands) {
  Rewriter out(context, commands);
  if (format == "csv") return add_inline_csv(context, data, out);
  if (format != "json")
    return context.fail(data.span, fmt::format("unknown format '{}'", format), "csv or json");
  if (!is_array_of_objects(data.text))
    return context.fail(data.span, "the data is not a JSON array of objects");
  out.add("makeresults", MakeresultsCommand{1});
  out.remove({"_time"});
  out.eval("_raw", out.value(data.text));
  out.where(out.binary(out.call("json_array_length", {out.field("_raw")}), Op::kGt, out.value(0)));
  out.add("unroll", UnrollCommand{"_raw"});
  out.add("rename", GlobRenameCommand{"_raw.*", "*"});
  return true;
}

}  // namespace lynxdb::spl2
