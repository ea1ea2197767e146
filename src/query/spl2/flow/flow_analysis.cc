// Flow commands that relate rows to each other: baseline, changes and outliers.
#include <fmt/format.h>

#include <utility>

#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

void add_earlier_rows(FlowClauses& out, std::vector<Aggregate> aggregates, std::vector<ByKey> by,
                      std::uint64_t window) {
  out.add("streamstats", StreamstatsCommand{.window = window,
                                            .current = false,
                                            .aggregates = std::move(aggregates),
                                            .by = std::move(by)});
}

class OutliersParser {
 public:
  OutliersParser(Context& context, std::string_view word, std::vector<Command>& commands)
      : context_(context), out_(context, word, commands) {}

  bool parse() {
    if (!read_options() ||
        (name_.empty() && !out_.read_name(name_, "outliers duration_ms by host")) ||
        !read_options() || !out_.read_by(by_) || !read_options())
      return false;
    out_.eval(kValue, out_.call("tonumber", {out_.field(name_)}));
    add_limits();
    const ExprPtr value = out_.field(kValue);
    const ExprPtr is_outside = out_.call(
        "case", {out_.binary(value, Op::kLt, out_.field(name_ + "_low")), out_.value(true),
                 out_.binary(value, Op::kGt, out_.field(name_ + "_high")), out_.value(true),
                 out_.value(false)});
    if (keeps_all_)
      out_.eval("outlier", is_outside);
    else
      out_.where(is_outside);
    out_.remove({kValue, kFirst, kSecond});
    return true;
  }

 private:
  static constexpr const char* kValue = "_outlier_value";
  // The two statistics that the limits are computed from.
  static constexpr const char* kFirst = "_outlier_a";
  static constexpr const char* kSecond = "_outlier_b";

  bool read_options() {
    return read_named_options(
        context_, "outliers", {"method", "threshold", "all", "field"},
        [&](const std::string& option) -> bool {
          if (option == "field" && !name_.empty())
            return context_.fail_here("outliers takes one field");
          if (option == "field") return out_.read_name(name_, "outliers field=duration_ms");
          if (option == "all") return read_bool(context_, keeps_all_);
          const std::optional<OptionValue> value = read_value(context_);
          return value && (option == "method" ? set_method(*value) : set_threshold(*value));
        });
  }

  bool set_method(const OptionValue& value) {
    method_ = to_lower(value.text);
    return method_ == "iqr" || method_ == "mad" || method_ == "zscore" ||
           context_.fail(value.span, fmt::format("unknown method '{}'", value.text),
                         "iqr, mad or zscore");
  }

  bool set_threshold(const OptionValue& value) {
    threshold_ = parse_number(value.text);
    return (threshold_ && !value.text.starts_with('-')) ||
           context_.fail(value.span, fmt::format("invalid threshold '{}'", value.text),
                         "a number that is not negative, such as 1.5");
  }

  void add_statistics(std::vector<Aggregate> aggregates) {
    out_.add("eventstats", EventstatsCommand{std::move(aggregates), by_});
  }

  // An estimate would change which rows are outliers.
  Aggregate exact_percentile(const std::string& name, double percent, std::string output) const {
    Aggregate aggregate = out_.percentile(name, percent, std::move(output));
    aggregate.is_exact = true;
    return aggregate;
  }

  void add_limits() {
    constexpr double kMadToStdev = 1.4826;  // For normally distributed values.
    const ExprPtr value = out_.field(kValue);
    const ExprPtr first = out_.field(kFirst);
    const ExprPtr second = out_.field(kSecond);
    if (method_ == "iqr") {
      add_statistics({exact_percentile(kValue, 25, kFirst), exact_percentile(kValue, 75, kSecond)});
      set_limits(first, second, out_.binary(second, Op::kSub, first), 1.5);
    } else if (method_ == "zscore") {
      add_statistics(
          {out_.aggregate("avg", value, kFirst), out_.aggregate("stdev", value, kSecond)});
      set_limits(first, first, second, 3);
    } else {
      add_statistics({exact_percentile(kValue, 50, kFirst)});
      out_.eval(kSecond, out_.call("abs", {out_.binary(value, Op::kSub, first)}));
      add_statistics({exact_percentile(kSecond, 50, kSecond)});
      set_limits(first, first, out_.binary(out_.value(kMadToStdev), Op::kMul, second), 3.5);
    }
  }

  void set_limits(const ExprPtr& low, const ExprPtr& high, const ExprPtr& spread,
                  double usual_threshold) {
    const ExprPtr margin =
        out_.binary(out_.value(threshold_.value_or(usual_threshold)), Op::kMul, spread);
    out_.eval(name_ + "_low", out_.binary(low, Op::kSub, margin));
    out_.eval(name_ + "_high", out_.binary(high, Op::kAdd, margin));
  }

  Context& context_;
  FlowClauses out_;
  std::string name_;
  std::string method_ = "iqr";
  std::optional<Literal> threshold_;
  bool keeps_all_ = false;
  std::vector<ByKey> by_;
};

}  // namespace

bool parse_baseline_command(Context& context, std::string_view word,
                            std::vector<Command>& commands) {
  constexpr std::string_view kUsage = "baseline duration_ms window=20";
  FlowClauses out(context, word, commands);
  std::string name;
  std::optional<std::uint64_t> window;
  std::vector<ByKey> by;
  const auto read_window = [&](Context&) {
    return read_count_into(context, window.emplace(), 1, "the window");
  };
  const auto read_options = [&] {
    return parse_all_options(context, word, {{"window", read_window}});
  };
  if (!read_options() || !out.read_name(name, kUsage) || !read_options() || !out.read_by(by) ||
      !read_options())
    return false;
  if (!window) return context.fail_here("baseline needs window=N", std::string(kUsage));
  const ExprPtr value = out.field(name);
  add_earlier_rows(out,
                   {out.aggregate("avg", value, "baseline_" + name),
                    out.aggregate("stdev", value, "stdev_" + name)},
                   std::move(by), *window);
  out.eval("delta_" + name, out.binary(value, Op::kSub, out.field("baseline_" + name)));
  out.eval("z_" + name,
           out.binary(out.field("delta_" + name), Op::kDiv, out.field("stdev_" + name)));
  return true;
}

bool parse_changes_command(Context& context, std::string_view word,
                           std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  std::string name;
  std::vector<ByKey> by;
  if (!out.read_name(name, "changes version by host") || !out.read_by(by)) return false;
  out.sort_by("_time", false);
  add_earlier_rows(out, {out.aggregate("last", out.field(name), "previous_" + name)}, std::move(by),
                   0);
  out.where(out.binary(out.field("previous_" + name), Op::kNe, out.field(name)));
  return true;
}

bool parse_outliers_command(Context& context, std::string_view word,
                            std::vector<Command>& commands) {
  return OutliersParser(context, word, commands).parse();
}

}  // namespace lynxdb::spl2
