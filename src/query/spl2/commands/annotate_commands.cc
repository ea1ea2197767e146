// Splunk's commands that add a few fields: addinfo, autoregress, rangemap, gauge and fieldformat.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/value.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `3`, `1-5` or `-10--2.5`. A single number is both ends.
std::optional<std::pair<Literal, Literal>> number_range_of(std::string_view text) {
  const std::size_t dash = text.find('-', 1);
  const auto number = [](std::string_view part) -> std::optional<Literal> {
    const std::optional<event::ValueView> value = event::parse_number(part);
    if (!value || value->is_null()) return std::nullopt;
    return value->type() == event::Type::kInt ? Literal(value->as_int()) : value->as_float();
  };
  const std::optional<Literal> low = number(text.substr(0, dash));
  const auto high = dash == std::string_view::npos ? low : number(text.substr(dash + 1));
  if (!low || !high) return std::nullopt;
  return std::pair(*low, *high);
}

// The name of a range may be quoted, or hold any character but a space and `=`.
bool read_range_name(Context& context, std::string& name) {
  Cursor& cursor = context.cursor;
  if (cursor.peek() == '"') {
    if (!read_text(context, name)) return false;
  } else {
    const std::string_view rest = cursor.text().substr(cursor.position());
    name = rest.substr(0, rest.find_first_of("= \t\r\n|]"));
    cursor.seek(cursor.position() + name.size());
  }
  if (!name.empty() && cursor.accept('=')) return true;
  return context.fail_here("expected name=low-high", "rangemap field=ms fast=0-99 default=slow");
}

ExprPtr time_literal(const Context& context, const Rewriter& out, std::int64_t ns) {
  if (context.splunk()) return out.value(event::epoch_seconds(ns));
  return out.call("time_bucket",
                  {out.value(event::text(event::ValueView::timestamp(ns))), out.value("1ms")});
}

// first() would skip a null, so nulls are replaced by a marker.
void add_earlier_value(Rewriter& out, const std::string& name, std::int64_t back,
                       const std::string& output) {
  const ExprPtr marker = out.value("(autoregress: no value)");
  const ExprPtr value = out.call("coalesce", {out.field(name), marker});
  out.add("streamstats",
          StreamstatsCommand{.window = static_cast<std::uint64_t>(back),
                             .current = false,
                             .aggregates = {out.aggregate("first", value, "_earlier"),
                                            out.aggregate("count", nullptr, "_rows")},
                             .by = {}});
  out.eval(output, out.call("case", {out.binary(out.field("_rows"), Op::kEq, out.value(back)),
                                     out.call("nullif", {out.field("_earlier"), marker})}));
}

}  // namespace

bool parse_addinfo_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  const InputFacts& facts = input_facts(context, {.searched = true});
  const auto bound = [&](std::optional<std::int64_t> ns, Literal in_splunk) {
    if (ns) return time_literal(context, out, *ns);
    return out.value(context.splunk() ? std::move(in_splunk) : Literal());
  };
  out.eval("info_min_time", bound(facts.searched.from_ns, std::int64_t{0}));
  out.eval("info_max_time", bound(facts.searched.to_ns, "+Infinity"));
  out.eval("info_search_time", time_literal(context, out, facts.now_ns));
  out.eval("info_sid", out.value(fmt::format("{:.6f}", event::epoch_seconds(facts.now_ns))));
  return true;
}

bool parse_autoregress_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  constexpr std::int64_t kFieldsMax = 100;
  Rewriter out(context, commands);
  std::string name;
  std::string alias;
  std::optional<OptionValue> back = OptionValue{.text = "1", .span = out.span()};
  const auto read_option = [&] {
    return !at_option(context) || parse_option(context, word, {{"p", &back}});
  };
  if (!read_option() || !read_field(context, name) || !parse_alias(context, alias) ||
      !read_option())
    return false;
  const auto range = number_range_of(back->text);
  const auto* first = range ? std::get_if<std::int64_t>(&range->first) : nullptr;
  const auto* last = range ? std::get_if<std::int64_t>(&range->second) : nullptr;
  if (first == nullptr || last == nullptr || *first < 1 || *last < *first ||
      *last - *first >= kFieldsMax)
    return context.fail(back->span, "p must be a positive number, or a range of up to 100",
                        "p=1-3");
  if (!alias.empty() && *last > *first)
    return context.fail(back->span, "AS names one field, so p cannot be a range");
  for (std::int64_t i = 0; i <= *last - *first; ++i)
    add_earlier_value(out, name, *first + i,
                      alias.empty() ? fmt::format("{}_p{}", name, *first + i) : alias);
  out.remove({"_earlier", "_rows"});
  return true;
}

bool parse_rangemap_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string field;
  std::string otherwise = "None";
  std::vector<std::pair<std::string, std::pair<Literal, Literal>>> ranges;
  while (!context.at_command_end()) {
    std::string name;
    if (!read_range_name(context, name)) return false;
    const std::optional<OptionValue> value = read_value(context);
    if (!value || !context.allows_names(ranges.size())) return false;
    context.cursor.accept(',');
    if (name == "field" || name == "default") {
      (name == "field" ? field : otherwise) = value->text;
    } else if (const auto range = number_range_of(value->text)) {
      ranges.emplace_back(name, *range);
    } else {
      return context.fail(value->span, fmt::format("invalid range '{}'", value->text), "0-99");
    }
  }
  if (field.empty()) return context.fail_here("rangemap needs field=", "rangemap field=ms low=0-9");
  const ExprPtr number = out.call("tonumber", {out.field(field)});
  std::vector<ExprPtr> names{out.value({})};
  for (const auto& [name, range] : ranges)
    names.push_back(
        out.call("case", {out.all({out.binary(number, Op::kGe, out.value(range.first)),
                                   out.binary(number, Op::kLe, out.value(range.second))}),
                          out.value(name)}));
  ExprPtr chosen = out.call("coalesce", names);
  // Splunk lists every range that holds the value.
  if (const ExprPtr all = out.call("mvappend", names); context.splunk())
    chosen = out.call("if", {out.call("ismv", {all}), all, chosen});
  out.eval("range", out.call("coalesce", {chosen, out.value(otherwise)}));
  return true;
}

bool parse_gauge_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::vector<ExprPtr> values;
  do {
    const std::optional<OptionValue> value = read_value(context);
    if (!value || !context.allows_names(values.size())) return false;
    const std::optional<Literal> number = parse_number(value->text);
    values.push_back(number ? out.value(*number) : out.field(value->text));
    context.cursor.accept(',');
  } while (!context.at_command_end());
  if (values.size() == 1) values.insert(values.end(), {out.value(0), out.value(100)});
  Names names;
  for (std::size_t i = 0; i < values.size(); ++i)
    out.eval(names.emplace_back(i == 0 ? "x" : fmt::format("y{}", i)), values[i]);
  out.table(names);
  return true;
}

bool parse_fieldformat_command(Context& context, std::string_view, std::vector<Command>&) {
  do {
    const std::size_t start = (context.cursor.skip_space(), context.cursor.position());
    std::string name;
    if (!read_field(context, name)) return false;
    if (!context.cursor.accept('='))
      return context.fail_here("expected '='", fmt::format("fieldformat {} = ...", name));
    ExprPtr expr = parse_expression(context);
    if (!expr || !context.allows_names(context.field_formats.size())) return false;
    std::erase_if(context.field_formats, [&](const auto& each) { return each.field == name; });
    context.field_formats.push_back({name, std::move(expr), context.cursor.span_from(start)});
  } while (context.cursor.accept(',') && !context.at_command_end());
  return true;
}

void apply_field_formats(Context& context, std::vector<Command>& commands) {
  const std::optional<Names> columns =
      context.field_formats.empty() ? std::nullopt : known_columns(commands);
  for (const auto& [name, expr, span] : std::exchange(context.field_formats, {})) {
    if (columns && std::ranges::count(*columns, name) == 0) continue;
    const std::size_t first = commands.size();
    Rewriter out(context, commands);
    out.set_text(name, out.call("coalesce", {expr, out.field(name)}));
    for (std::size_t i = first; i < commands.size(); ++i) commands[i].span = span;
  }
}

}  // namespace lynxdb::spl2
