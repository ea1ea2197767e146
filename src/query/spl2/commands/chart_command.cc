// xyseries, and chart: stats, and with two keys an xyseries of its rows.
#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "query/spl2/commands/aggregate_results.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/empty_bins.h"
#include "query/spl2/commands/series_cut.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// Names the column of nulls as XyseriesCommand does, before `y` becomes part of a longer name.
void name_null_column(Rewriter& out, const std::string& name) {
  const ExprPtr y = out.field(name);
  const ExprPtr is_null = out.call("isnull", {y});
  out.add("eventstats", EventstatsCommand{{out.aggregate("sum", is_null, "_nulls")}, {}});
  const ExprPtr has_nulls = out.binary(out.field("_nulls"), Op::kGt, out.value(0));
  const ExprPtr clashes = out.all({has_nulls, out.is_spelled_like(y, "NULL")});
  const ExprPtr own = out.binary(y, Op::kConcat, out.value(" (value)"));
  out.eval(name, out.call("case", {is_null, out.value("NULL"), clashes, own, y}));
}

// How columns are named when there are several values for each y.
class CellNames {
 public:
  bool read(Context& context, std::string_view option) {
    std::string text;
    if (!read_text(context, text)) return false;
    format_ = option == "sep" ? "$AGG$" + text + "$VAL$" : text;
    return context.allows_names(format_.size());
  }

  // Makes a row for each of `values`, with its column's name in `y`. Gives the field of the cells.
  std::string unpivot(Rewriter& out, const Names& values, const std::string& y) const {
    if (values.size() == 1) return values.front();
    out.unpivot(values);
    ExprPtr name = out.value("");
    for (std::string_view rest = format_; !rest.empty();) {
      const std::size_t token = std::min({rest.find("$AGG$"), rest.find("$VAL$"), rest.size()});
      const ExprPtr part = token > 0        ? out.value(std::string(rest.substr(0, token)))
                           : rest[1] == 'A' ? out.field(Rewriter::kName)
                                            : out.field(y);
      name = out.binary(name, Op::kConcat, part);
      rest.remove_prefix(token > 0 ? token : std::string_view("$AGG$").size());
    }
    out.eval(y, std::move(name));
    return Rewriter::kValue;
  }

 private:
  std::string format_ = "$AGG$: $VAL$";
};

class Chart {
 public:
  Chart(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), out_(context, commands) {
    clause_.input = &commands;
  }

  bool parse() {
    if (!parse_aggregate_clause(context_, "chart", clause_, [this] { return read_option(); }))
      return false;
    if (clause_.by.size() > 2)
      return context_.fail(clause_.by[2].span, "chart accepts at most two keys",
                           "stats ... by a, b, c");
    // Sparklines read `_time` before it is binned.
    std::ranges::move(std::exchange(clause_.before, {}), std::back_inserter(commands_));
    const std::size_t first_of_bin = commands_.size();
    if (!bin_options_.empty() && !add_bin()) return false;
    const auto* const bin = first_of_bin < commands_.size()
                                ? std::get_if<BinCommand>(&commands_[first_of_bin].node)
                                : nullptr;
    const BinCommand spans = bin != nullptr ? *bin : BinCommand();
    add_stats(context_, clause_, commands_);
    const bool has_bins = context_.splunk() && !bin_options_.empty() && binned_key_ == 0;
    if (has_bins && fills_ && !add_empty_bins(context_, bin_span_, clause_, spans, commands_))
      return false;
    if (clause_.by.size() < 2 || clause_.outputs.empty()) return true;
    x_ = clause_.by[0].output;
    y_ = clause_.by[1].output;
    choose_columns();
    pivot();
    if (has_bins) sort_ranges();
    return true;
  }

 private:
  static constexpr std::uint64_t kDefaultLimit = 10;
  static constexpr const char* kNoOther =
      "chart has an OTHER column only for count, sum, min and max; add limit=0 to keep all "
      "series, or useother=false to keep the largest";

  bool read_option() {
    Cursor& cursor = context_.cursor;
    const std::size_t start = cursor.position();
    const std::optional<std::string> name =
        read_option_name(context_, "chart",
                         {"limit", "useother", "usenull", "otherstr", "nullstr", "sep", "format",
                          "cont", "dedup_splitvals", "span", "bins", "minspan", "start", "end"});
    if (!name) return false;
    if (*name == "useother") return read_bool(context_, use_other_);
    if (*name == "usenull") return read_bool(context_, use_null_);
    if (*name == "otherstr") return read_text(context_, other_);
    if (*name == "nullstr") return read_text(context_, null_);
    if (*name == "sep" || *name == "format") return cell_names_.read(context_, *name);
    if (*name == "cont") return read_bool(context_, fills_);
    if (*name == "dedup_splitvals") return read_bool(context_, clause_.dedups_keys.emplace());
    if (*name == "limit") return read_series_limit(context_, limit_.emplace());
    const std::optional<OptionValue> value = read_value(context_);
    if (!value) return false;
    binned_key_ = std::max<std::size_t>(clause_.by.size(), 1) - 1;
    bin_options_ += fmt::format(" {}={}", *name, in_quotes(value->text));
    bin_span_ = cursor.span_from(start);
    return true;
  }

  bool add_bin() {
    if (clause_.by.empty() || clause_.by[binned_key_].expr->kind != ExprKind::kField)
      return context_.fail(out_.span(), "span= needs a field", "chart count by ms span=100");
    return add_generated(context_, bin_span_,
                         "bin " + list_name(clause_.by[binned_key_].expr->name) + bin_options_,
                         commands_, context_.dialect);
  }

  // The aggregates that make one cell of several; none if one of them needs the events for that.
  std::vector<Aggregate> mergers() const {
    std::vector<Aggregate> all;
    if (clause_.has_hidden()) return all;
    for (const Aggregate& each : clause_.aggregates) {
      const bool adds = each.function == "count" || each.function == "sum";
      if (!adds && each.function != "min" && each.function != "max") return {};
      all.push_back(
          out_.aggregate(adds ? "sum" : each.function, out_.field(each.output), each.output));
      all.back().of_levels = each.of_levels;
    }
    return all;
  }

  // Leaves the cells in the order of their columns: by name, then NULL, then OTHER.
  void choose_columns() {
    std::vector<Aggregate> merge = mergers();
    const std::uint64_t limit =
        limit_.value_or(merge.empty() && !context_.splunk() ? 0 : kDefaultLimit);
    if (limit > 0 && use_other_ && merge.empty() && !context_.splunk())
      context_.hint(out_.span(),
                    "chart has an OTHER column only for count, sum, min and max; values beyond the "
                    "limit are omitted, and limit=0 keeps all");
    const ExprPtr y = out_.field(y_);
    if (!use_null_) out_.where(out_.call("isnotnull", {y}));
    // Under one name, missing and remaining values are one column.
    out_.eval("_place", out_.call("if", {out_.call("isnull", {y}),
                                         out_.value(null_ == other_ ? 2 : 1), out_.value(0)}));
    const bool has_other = limit > 0 && use_other_ && !merge.empty();
    if (limit > 0) keep_largest(limit, has_other);
    name_columns(has_other);
    if (merge.empty())
      out_.sort({"_place", y_});
    else
      out_.add("stats", StatsCommand{std::move(merge), out_.keys({"_place", y_, x_})});
  }

  void name_columns(bool has_other) {
    const ExprPtr y = out_.field(y_);
    const auto is = [&](const char* field, int place) {
      return out_.binary(out_.field(field), Op::kEq, out_.value(place));
    };
    const ExprPtr has_rest = has_other ? add_any_cut(out_) : out_.value(false);
    const ExprPtr like_null = out_.all({out_.value(use_null_), out_.is_spelled_like(y, null_)});
    const ExprPtr like_other = out_.all({has_rest, out_.is_spelled_like(y, other_)});
    const ExprPtr own = out_.binary(y, Op::kConcat, out_.value(" (value)"));
    out_.eval(y_, out_.call("case", {is("_place", 2), out_.value(other_), is("_place", 1),
                                     out_.value(null_), like_null, own, like_other, own, y}));
  }

  void keep_largest(std::uint64_t limit, bool has_other) {
    const ExprPtr y = out_.field(y_);
    const ExprPtr first = out_.field(clause_.outputs.front());
    out_.add("eventstats",
             EventstatsCommand{{out_.aggregate("sum", first, "_size")}, out_.keys({y_})});
    out_.add("sort", SortCommand{{{"_size", true, out_.span()}, {y_, false, out_.span()}}});
    out_.running(out_.aggregate("dc", y, "_rank"));
    const ExprPtr beyond =
        out_.binary(out_.field("_rank"), Op::kGt, out_.value(static_cast<std::int64_t>(limit)));
    const ExprPtr is_cut = add_cut(out_, out_.all({out_.call("isnotnull", {y}), beyond}), {y_});
    const ExprPtr stays = out_.call("if", {is_cut, out_.value(false), out_.value(true)});
    if (has_other)
      out_.eval("_place", out_.call("if", {stays, out_.field("_place"), out_.value(2)}));
    else if (use_other_ && context_.splunk())
      out_.where(out_.call("assert", {stays, out_.value(kNoOther)}));
    else
      out_.where(stays);
  }

  void pivot() {
    const std::string cells = cell_names_.unpivot(out_, clause_.outputs, y_);
    const bool counts =
        !clause_.has_hidden() && std::ranges::all_of(clause_.aggregates, [](const Aggregate& each) {
          return each.function == "count" || each.function == "dc" || each.function == "estdc";
        });
    // fillnull makes empty cells 0, and must not do so with the key of the row of nulls.
    const bool hides_null = counts && x_ != "_time";
    const ExprPtr no_key = out_.value("(chart: no key)");
    if (hides_null) out_.eval(x_, out_.call("coalesce", {out_.field(x_), no_key}));
    out_.add("chart", XyseriesCommand{x_, y_, cells, clause_.by[1].span});
    if (counts) out_.add("fillnull", FillnullCommand{});
    if (hides_null) out_.eval(x_, out_.call("nullif", {out_.field(x_), no_key}));
    out_.sort({x_});
  }

  // As text, "100-110" would come before "20-30".
  void sort_ranges() {
    if (x_ == "_time") return;
    out_.eval("_bin_start", out_.call("sortkey", {out_.field(x_)}));
    out_.sort({"_bin_start"});
    out_.remove({"_bin_start"});
  }

  Context& context_;
  std::vector<Command>& commands_;
  Rewriter out_;
  AggregateClause clause_;
  std::string x_;
  std::string y_;
  std::optional<std::uint64_t> limit_;
  bool fills_ = true;  // cont=
  bool use_other_ = true;
  bool use_null_ = true;
  std::string other_ = "OTHER";
  std::string null_ = "NULL";
  CellNames cell_names_;
  std::string bin_options_;
  Span bin_span_;
  std::size_t binned_key_ = 0;
};

}  // namespace

bool parse_chart_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return Chart(context, commands).parse();
}

bool parse_xyseries_command(Context& context, std::string_view word,
                            std::vector<Command>& commands) {
  Rewriter out(context, commands);
  CellNames cell_names;
  std::vector<FieldName> fields;
  while (!context.at_command_end()) {
    if (at_option(context)) {
      const auto name = read_option_name(context, word, {"sep", "format", "grouped"});
      bool ignored = false;
      if (!name ||
          !(*name == "grouped" ? read_bool(context, ignored) : cell_names.read(context, *name)))
        return false;
      continue;
    }
    std::optional<FieldName> field = parse_field_name(context, false);
    if (!field) return false;
    fields.push_back(*std::move(field));
    if (!context.allows_names(fields.size())) return false;
    context.cursor.accept(',');
  }
  if (fields.size() < 3)
    return context.fail_here("xyseries needs three fields", "xyseries x y value");
  Names values;
  for (std::size_t i = 2; i < fields.size(); ++i) values.push_back(fields[i].name);
  if (values.size() > 1) name_null_column(out, fields[1].name);
  const std::string cells = cell_names.unpivot(out, values, fields[1].name);
  out.add("xyseries", XyseriesCommand{fields[0].name, fields[1].name, cells, fields[1].span});
  return true;
}

}  // namespace lynxdb::spl2
