// correlate: all nodes count the distinct pairs of numbers, and the coefficient is computed from
// those counts. Every step is an ordinary command that can spill.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/engine/plan/command_descriptor.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kCountedPairs =
    "where _pair_x IS NOT NULL AND _pair_y IS NOT NULL | stats count AS n by _pair_x, _pair_y";

// Equal values share the mean of their ranks.
std::string ranked_pairs(std::string_view side) {
  return fmt::format(
      " | sort {0} | streamstats sum(n) AS seen"
      " | eventstats max(seen) AS last_rank, sum(n) AS ties by {0}"
      " | eval {0} = last_rank - (ties - 1) / 2.0",
      side);
}

// Values are scaled to [0, 1] and centred first, so that products neither overflow nor cancel. A
// constant side divides by zero, which gives null.
constexpr std::string_view kCoefficientOfPairs =
    " | eventstats min(_pair_x) AS x0, max(_pair_x) AS x1, min(_pair_y) AS y0, max(_pair_y) AS y1"
    " | eval x = 1.0 * (_pair_x - x0) / (x1 - x0), y = 1.0 * (_pair_y - y0) / (y1 - y0),"
    " nx = n * x, ny = n * y"
    " | eventstats sum(nx) AS sum_x, sum(ny) AS sum_y, sum(n) AS total"
    " | eval x = x - sum_x / total, y = y - sum_y / total,"
    " xy = n * x * y, xx = n * x * x, yy = n * y * y"
    " | stats sum(n) AS n, sum(xy) AS xy, sum(xx) AS xx, sum(yy) AS yy"
    " | eval n = coalesce(n, 0), correlation = round(xy / sqrt(xx * yy), 12)";

bool read_correlation_method(spl2::Context& context, std::string& method) {
  return read_named_options(context, "correlate", {"method"}, [&](const std::string& /*option*/) {
    const std::optional<spl2::OptionValue> value = read_value(context);
    if (!value) return false;
    method = spl2::to_lower(value->text);
    return method == "pearson" || method == "spearman" ||
           context.fail(value->span, fmt::format("unknown method '{}'", value->text),
                        "pearson or spearman");
  });
}

bool read_correlated_field(spl2::Context& context, std::string& name) {
  if (context.at_command_end() || at_option(context))
    return context.fail_here("correlate needs two fields", "correlate duration_ms bytes");
  return read_field(context, name);
}

bool parse_correlate_command(spl2::Context& context, std::string_view /*word*/,
                             std::vector<spl2::Command>& commands) {
  spl2::Rewriter out(context, commands);
  std::string method = "pearson";
  std::string x;
  std::string y;
  if (!read_correlation_method(context, method) || !read_correlated_field(context, x)) return false;
  context.cursor.accept(',');
  if (!read_correlated_field(context, y) || !read_correlation_method(context, method)) return false;

  out.eval("_pair_x", out.call("tonumber", {out.field(x)}));
  out.eval("_pair_y", out.call("tonumber", {out.field(y)}));
  std::string text(kCountedPairs);
  if (method == "spearman") text += ranked_pairs("_pair_x") + ranked_pairs("_pair_y");
  text += kCoefficientOfPairs;
  if (!add_generated(context, out.span(), text, commands)) return false;
  out.eval("x", out.value(x));
  out.eval("y", out.value(y));
  out.eval("method", out.value(method));
  out.table({"x", "y", "method", "n", "correlation"});
  return true;
}

}  // namespace

extern constexpr CommandWords kCorrelateWords = {
    {"correlate", parse_correlate_command, false, "x y [method=pearson|spearman]", "a b",
     "measures how closely two numeric fields move together"},
};

}  // namespace lynxdb::query
