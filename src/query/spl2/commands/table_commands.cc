// Commands about a result as a whole table: totals, transpose, and from one row to the next.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

struct Totals {
  bool of_rows = true;
  bool of_columns = false;
  std::string name = "Total";
  std::string label = "Total";
  std::string label_field{};
  std::vector<FieldName> patterns{};
  Names fields{};
};

void add_row_totals(Rewriter& out, const Totals& totals) {
  if (totals.fields.empty()) return out.eval(totals.name, out.value({}));
  std::vector<ExprPtr> numbers;
  ExprPtr sum;
  for (const std::string& name : totals.fields) {
    numbers.push_back(out.call("tonumber", {out.field(name)}));
    const ExprPtr term = out.call("coalesce", {numbers.back(), out.value(0)});
    sum = sum ? out.binary(sum, Op::kAdd, term) : term;
  }
  const ExprPtr has_number = out.call("isnotnull", {out.call("coalesce", std::move(numbers))});
  out.eval(totals.name, out.call("case", {has_number, sum}));
}

// Where the xyseries of a chart stands, if the commands behind it leave the sums of its rows alone.
std::optional<std::size_t> find_chart(const std::vector<Command>& commands) {
  Names assigned;
  for (std::size_t i = commands.size(); i-- > 0;) {
    const auto& node = commands[i].node;
    if (const auto* pivot = arguments_of<XyseriesCommand>(commands[i])) {
      std::erase(assigned, pivot->x);
      return commands[i].name == "chart" && assigned.empty() ? std::optional(i) : std::nullopt;
    }
    const auto* fill = arguments_of<FillnullCommand>(commands[i]);
    if (const auto* eval = std::get_if<EvalCommand>(&node)) {
      for (const auto& each : eval->assignments) assigned.push_back(each.field);
    } else if (!is_any_of<SortCommand, HeadCommand>(commands[i]) &&
               (fill == nullptr || fill->value != FillnullCommand().value)) {
      break;
    }
  }
  return std::nullopt;
}

// The columns of a chart depend on the data, so its cells are summed while they are still rows:
// each is doubled, and the copy is the cell of the total.
void add_chart_totals(Rewriter& out, const Totals& totals, std::vector<Command>& commands,
                      std::size_t chart) {
  const std::vector<Command> rest(commands.begin() + static_cast<std::ptrdiff_t>(chart),
                                  commands.end());
  commands.erase(commands.begin() + static_cast<std::ptrdiff_t>(chart), commands.end());
  const auto& pivot = *arguments_of<XyseriesCommand>(rest.front());
  const ExprPtr cell = out.field(pivot.value);
  out.add("eventstats",
          EventstatsCommand{{out.aggregate("sum", out.call("tonumber", {cell}), "_total")},
                            out.keys({pivot.x})});
  out.eval("_copy", out.call("mvappend", {out.value(0), out.value(1)}));
  out.add("unroll", UnrollCommand{"_copy"});
  const ExprPtr is_copy = out.binary(out.field("_copy"), Op::kEq, out.value(1));
  out.eval(pivot.y, out.call("if", {is_copy, out.value(totals.name), out.field(pivot.y)}));
  out.eval(pivot.value, out.call("if", {is_copy, out.field("_total"), cell}));
  out.sort({"_copy"});
  commands.insert(commands.end(), rest.begin(), rest.end());
}

// The last row is doubled, and its copy takes the sums.
void add_column_totals(Rewriter& out, const Totals& totals, Names columns) {
  EventstatsCommand sums{{out.aggregate("count", nullptr, "_rows")}, {}};
  for (const std::string& name : columns)
    if (std::ranges::contains(totals.fields, name))
      sums.aggregates.push_back(out.aggregate("sum", out.field(name), "_sum_" + name));
  out.add("eventstats", std::move(sums));
  out.number_rows("_row");
  const ExprPtr is_last = out.binary(out.field("_row"), Op::kEq, out.field("_rows"));
  const ExprPtr both = out.call("mvappend", {out.value(0), out.value(1)});
  out.eval("_copy", out.call("if", {is_last, both, out.value(0)}));
  out.add("unroll", UnrollCommand{"_copy"});
  const ExprPtr is_copy = out.binary(out.field("_copy"), Op::kEq, out.value(1));
  for (const std::string& name : columns) {
    const ExprPtr total = name == totals.label_field                   ? out.value(totals.label)
                          : std::ranges::contains(totals.fields, name) ? out.field("_sum_" + name)
                                                                       : out.value({});
    out.eval(name, out.call("if", {is_copy, total, out.field(name)}));
  }
  if (!totals.label_field.empty() && !std::ranges::contains(columns, totals.label_field)) {
    out.eval(totals.label_field, out.call("case", {is_copy, out.value(totals.label)}));
    columns.push_back(totals.label_field);
  }
  out.table(columns);
}

}  // namespace

bool parse_totals_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  Totals totals{.of_rows = word == "addtotals", .of_columns = word != "addtotals"};
  const std::initializer_list<Option> known = {{"row", &totals.of_rows},
                                               {"col", &totals.of_columns},
                                               {"fieldname", into(totals.name, read_field)},
                                               {"labelfield", into(totals.label_field, read_field)},
                                               {"label", &totals.label}};
  while (!context.at_command_end())
    if (!(at_option(context) ? parse_option(context, word, known)
                             : read_name_patterns(context, "", totals.patterns)))
      return false;
  if (totals.patterns.empty() && totals.of_rows && !totals.of_columns) {
    if (const std::optional<std::size_t> chart = find_chart(commands)) {
      add_chart_totals(out, totals, commands, *chart);
      return true;
    }
  }
  if (totals.patterns.empty()) totals.patterns = all_visible_columns();
  totals.fields = matching_columns(context, commands, totals.patterns);
  Names columns = totals.of_columns ? input_columns(context, commands) : Names();
  if (!context.allows_names(std::max(totals.fields.size(), columns.size()))) return false;
  if (totals.of_rows) {
    add_row_totals(out, totals);
    totals.fields.push_back(totals.name);
    if (!std::ranges::contains(columns, totals.name)) columns.push_back(totals.name);
  }
  if (totals.of_columns && !columns.empty()) add_column_totals(out, totals, std::move(columns));
  return true;
}

bool parse_transpose_command(Context& context, std::string_view word,
                             std::vector<Command>& commands) {
  Rewriter out(context, commands);
  constexpr std::uint64_t kSplunkRows = 5;
  std::uint64_t rows = context.splunk() ? kSplunkRows : 0;
  std::string first_column = "column";
  std::string header;
  bool includes_empty = true;
  const std::initializer_list<Option> known = {{"column_name", into(first_column, read_field)},
                                               {"header_field", into(header, read_field)},
                                               {"include_empty", &includes_empty}};
  while (at_option(context) || is_digit(context.cursor.peek()))
    if (!(at_option(context) ? parse_option(context, word, known) : read_count_into(context, rows)))
      return false;
  Names columns = input_columns(context, commands);
  if (!context.input_needs.columns) std::erase(columns, header);
  if (!context.allows_names(columns.size())) return false;
  if (columns.empty()) {
    out.add("head", HeadCommand{0});
    return true;
  }
  if (rows > 0) out.add("head", HeadCommand{rows});
  out.number_rows("_row");
  out.eval("_row", header.empty() ? out.binary(out.value("row "), Op::kConcat, out.field("_row"))
                                  : out.field(header));
  out.unpivot(columns);
  if (!includes_empty) out.where(out.call("isnotnull", {out.field(Rewriter::kValue)}));
  out.eval(first_column, out.field(Rewriter::kName));
  out.add("xyseries", XyseriesCommand{first_column, "_row", Rewriter::kValue, out.span()});
  return true;
}

bool parse_accum_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  std::string alias;
  if (!read_field(context, name) || !parse_alias(context, alias)) return false;
  const ExprPtr field = out.field(name);
  out.running(out.aggregate("sum", field, "_sum"));
  out.eval(alias.empty() ? name : alias,
           out.call("case", {out.call("isnotnull", {field}), out.field("_sum")}));
  out.remove({"_sum"});
  return true;
}

bool parse_delta_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  std::string alias;
  std::uint64_t back = 1;
  const auto read_back = [&](Context&) { return read_count_into(context, back, 1, "p"); };
  const auto read_option = [&] {
    return !at_option(context) || parse_option(context, word, {{"p", read_back}});
  };
  if (!read_option() || !read_field(context, name) || !parse_alias(context, alias) ||
      !read_option())
    return false;
  // first() would pass over a null; a text that is no number makes the difference null.
  const ExprPtr earlier = out.call("coalesce", {out.field(name), out.value("none")});
  out.add("streamstats", StreamstatsCommand{back,
                                            false,
                                            {out.aggregate("first", earlier, "_earlier"),
                                             out.aggregate("count", nullptr, "_rows")},
                                            {}});
  const ExprPtr is_full =
      out.binary(out.field("_rows"), Op::kEq, out.value(static_cast<std::int64_t>(back)));
  out.eval(
      alias.empty() ? fmt::format("delta({})", name) : alias,
      out.call("case", {is_full, out.binary(out.field(name), Op::kSub, out.field("_earlier"))}));
  out.remove({"_earlier", "_rows"});
  return true;
}

bool parse_filldown_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::vector<FieldName> patterns;
  if (context.at_command_end())
    patterns = all_visible_columns();
  else if (!read_name_patterns(context, "", patterns))
    return false;
  const Names names = matching_columns(context, commands, patterns);
  if (!context.allows_names(names.size())) return false;
  if (names.empty()) return true;
  StreamstatsCommand command;
  for (const std::string& name : names)
    command.aggregates.push_back(out.aggregate("last", out.field(name), "_last_" + name));
  out.add("streamstats", std::move(command));
  // last() keeps one element of a list, so rows that have a value keep their own.
  Names helpers;
  for (const std::string& name : names)
    out.eval(name, out.call("coalesce",
                            {out.field(name), out.field(helpers.emplace_back("_last_" + name))}));
  out.remove(helpers);
  return true;
}

}  // namespace lynxdb::spl2
