#include "query/spl2/commands/aggregate_terms.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "data/event/event_batch.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/splunk_variants.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/globs.h"

namespace lynxdb::spl2 {
namespace {

struct SparklineBuckets {
  std::int64_t start_s = 0;
  std::int64_t span_s = 1;
  std::int64_t count = 1;
};

// Without a span, at most 100 buckets.
SparklineBuckets sparkline_buckets(const TimeBounds& times, const std::optional<TimeSpan>& span) {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  constexpr std::int64_t kDayS = 86'400;
  constexpr std::int64_t kBucketsMax = 100;
  constexpr std::array<std::int64_t, 14> kSpansS{1,   5,    10,   30,     60,     300,    600,
                                                 900, 1800, 3600, 10'800, 21'600, 43'200, kDayS};
  if (!times.from_ns || !times.to_ns || *times.to_ns <= *times.from_ns) return {};
  const auto floor_div = [](std::int64_t a, std::int64_t b) { return a / b - (a % b < 0 ? 1 : 0); };
  const std::int64_t first_s = floor_div(*times.from_ns, kSecondNs);
  const std::int64_t last_s = floor_div(*times.to_ns - 1, kSecondNs);
  const auto of = [&](std::int64_t span_s) {
    const std::int64_t first = floor_div(first_s, span_s);
    return SparklineBuckets{first * span_s, span_s, floor_div(last_s, span_s) - first + 1};
  };
  for (const std::int64_t span_s : kSpansS)
    if (!span && of(span_s).count <= kBucketsMax) return of(span_s);
  const std::int64_t unit_s =
      span ? std::max<std::int64_t>(span->ns / kSecondNs + kDayS * 30 * span->months, 1) : kDayS;
  if (span) return of(unit_s);
  std::int64_t factor = std::max<std::int64_t>(of(unit_s).count / kBucketsMax, 1);
  while (of(unit_s * factor).count > kBucketsMax) ++factor;
  return of(unit_s * factor);
}

class TermLowering {
 public:
  TermLowering(Context& context, std::string_view command, AggregateClause& clause)
      : context_(context), command_(command), clause_(clause), out_(context, clause.before) {}

  bool lower(const std::vector<AggregateTerm>& terms) {
    // A sparkline defers the command, which then has to be told its columns again.
    if (std::ranges::count(terms, AggregateTerm::Kind::kSparkline, &AggregateTerm::kind) > 0 &&
        std::ranges::count(terms, AggregateTerm::Kind::kWildcard, &AggregateTerm::kind) > 0)
      input_facts(context_, {.columns = true});
    for (const ByKey& key : clause_.by) taken_.insert(key.output);
    for (const AggregateTerm& term : terms)
      if (term.kind != AggregateTerm::Kind::kWildcard) taken_.insert(term.aggregate.output);
    for (const AggregateTerm& term : terms)
      if (!lower(term) || !context_.allows_names(clause_.outputs.size())) return false;
    if (clause_.aggregates.empty()) hidden(out_.aggregate("count", nullptr, ""));
    if (clause_.input != nullptr || !clause_.has_hidden()) return true;
    return context_.fail(terms.front().aggregate.span,
                         fmt::format("{} accepts only plain aggregates", command_), "stats");
  }

 private:
  bool lower(const AggregateTerm& term) {
    const Aggregate& aggregate = term.aggregate;
    if (term.kind == AggregateTerm::Kind::kWildcard) return add_matching(aggregate);
    if (term.kind == AggregateTerm::Kind::kSparkline) return add_sparkline(term);
    if (term.kind == AggregateTerm::Kind::kPlain) return add(aggregate);
    ExprPtr expr = with_hidden_aggregates(aggregate.argument);
    if (!expr) return false;
    add_computed(aggregate, std::move(expr));
    return true;
  }

  void add_computed(const Aggregate& aggregate, ExprPtr expr) {
    clause_.outputs.push_back(aggregate.output);
    clause_.computed.push_back({aggregate.output, std::move(expr), aggregate.span});
  }

  bool add(const Aggregate& aggregate) {
    if (!check_command(aggregate)) return false;
    if (aggregate.function == "rate") {
      add_computed(aggregate, rate_of(aggregate));
      return true;
    }
    clause_.outputs.push_back(aggregate.output);
    clause_.aggregates.push_back(in_basic_terms(aggregate));
    return true;
  }

  bool check_command(const Aggregate& aggregate) {
    if (!aggregate.function.starts_with("per_")) return true;
    if (command_ == "timechart") return true;
    return context_.fail(aggregate.span,
                         fmt::format("{}() works only in timechart", aggregate.function),
                         fmt::format("timechart {}(field)", aggregate.function));
  }

  Aggregate in_basic_terms(Aggregate aggregate) const {
    choose_variant(context_, aggregate);
    // Splunk counts any value, even 0, unless it is that of a condition. A field may hold one.
    if (context_.splunk() && aggregate.counts_condition &&
        !is_written_condition(*aggregate.argument)) {
      const ExprPtr value = aggregate.argument;
      aggregate.argument =
          out_.call("if", {out_.call("isbool", {value}), value, out_.call("isnotnull", {value})});
    }
    if (aggregate.function != "earliest_time" && aggregate.function != "latest_time")
      return aggregate;
    aggregate.function = aggregate.function == "earliest_time" ? "min" : "max";
    aggregate.argument =
        out_.call("case", {out_.call("isnotnull", {aggregate.argument}), out_.field("_time")});
    aggregate.of_levels = false;
    return aggregate;
  }

  ExprPtr hidden(Aggregate aggregate) {
    aggregate.output = fmt::format("_aggregate{}", clause_.hidden.size());
    clause_.hidden.push_back(aggregate.output);
    clause_.aggregates.push_back(in_basic_terms(std::move(aggregate)));
    return out_.field(clause_.hidden.back());
  }

  ExprPtr rate_of(const Aggregate& rate) {
    const ExprPtr number = out_.call("tonumber", {rate.argument});
    const auto part = [&](const char* function) {
      return hidden(out_.aggregate(function, number, ""));
    };
    const std::array parts{part("latest"), part("earliest"), part("latest_time"),
                           part("earliest_time")};
    return out_.binary(out_.binary(parts[0], Op::kSub, parts[1]), Op::kDiv,
                       out_.binary(parts[2], Op::kSub, parts[3]));
  }

  // Replaces each call of an aggregate with the hidden column that holds its result.
  ExprPtr with_hidden_aggregates(const ExprPtr& expr) {
    if (expr->kind == ExprKind::kField && expr->name == "count")
      return hidden(out_.aggregate("count", nullptr, ""));
    const auto name = expr->kind == ExprKind::kCall ? find_aggregate(expr->name) : std::nullopt;
    if (name && expr->args.size() <= name->arguments_max) return hidden_call(*expr, *name);
    Expr copy = *expr;
    for (ExprPtr& arg : copy.args) {
      arg = with_hidden_aggregates(arg);
      if (!arg) return nullptr;
    }
    return std::make_shared<const Expr>(std::move(copy));
  }

  ExprPtr hidden_call(const Expr& call, const AggregateName& name) {
    ExprPtr argument = call.args.empty() ? nullptr : call.args.front();
    const auto* text = argument ? std::get_if<std::string>(&argument->literal) : nullptr;
    if (text != nullptr && !text->empty()) argument = out_.field(*text);
    Aggregate aggregate = out_.aggregate(name.canonical, argument, "");
    aggregate.span = call.span;
    aggregate.as_splunk = call.as_splunk && name.canonical != "max";
    aggregate.percentile = name.percentile.value_or(0);
    aggregate.is_exact = name.is_exact && context_.rules().has_exact_percentiles();
    aggregate.counts_condition =
        name.canonical == "count" && argument && argument->kind != ExprKind::kField;
    if (call.args.size() == 2 && !set_percentile(context_, aggregate, *call.args[1]))
      return nullptr;
    if (!check_command(aggregate)) return nullptr;
    return aggregate.function == "rate" ? rate_of(aggregate) : hidden(std::move(aggregate));
  }

  Names columns_matching(const std::string& pattern) {
    Names names = matching_columns(context_, *clause_.input, {{pattern, true, {}}});
    // In Splunk these are ordinary fields.
    for (const std::string_view alias : {"index", "source", "sourcetype"})
      if (context_.splunk() && match_glob(pattern, alias) &&
          std::ranges::count(input_columns(context_, *clause_.input), *event::alias_target(alias)) >
              0)
        names.emplace_back(alias);
    return names;
  }

  bool add_matching(const Aggregate& wildcard) {
    if (clause_.input == nullptr)
      return context_.fail(wildcard.span, fmt::format("{} does not accept wildcards", command_),
                           "stats");
    const std::string& pattern = wildcard.argument->name;
    for (const std::string& name : columns_matching(pattern)) {
      Aggregate aggregate = wildcard;
      aggregate.argument = out_.field(name);
      aggregate.output = fill_glob(wildcard.output, *match_glob(pattern, name));
      const bool is_key = std::ranges::count(clause_.by, name, &ByKey::output) > 0;
      if (is_key || aggregate.output.empty() || !taken_.insert(aggregate.output).second) continue;
      if (!add(aggregate)) return false;
    }
    return true;
  }

  // One hidden aggregate for each time bucket, over that bucket's rows.
  bool add_sparkline(const AggregateTerm& term) {
    const Aggregate& inner = term.aggregate;
    if (clause_.input == nullptr || (command_ != "stats" && command_ != "chart"))
      return context_.fail(inner.span, "sparkline works only in stats and chart");
    if (!check_command(inner)) return false;
    const SparklineBuckets buckets =
        sparkline_buckets(input_facts(context_, {.times = true}).times, term.sparkline_span);
    if (std::cmp_greater(buckets.count, context_.options.names_max))
      return context_.fail(
          inner.span,
          fmt::format("a sparkline can have at most {} buckets", context_.options.names_max),
          "a larger span, or timechart");
    const std::string bucket = fmt::format("_bucket{}", clause_.hidden.size());
    const ExprPtr offset_s = out_.binary(out_.call("tonumber", {out_.field("_time")}), Op::kSub,
                                         out_.value(buckets.start_s));
    out_.eval(bucket,
              out_.call("floor", {out_.binary(offset_s, Op::kDiv, out_.value(buckets.span_s))}));
    std::vector<ExprPtr> points;
    for (std::int64_t i = 0; i < buckets.count; ++i) {
      Aggregate point = inner;
      point.argument = out_.call("case", {out_.binary(out_.field(bucket), Op::kEq, out_.value(i)),
                                          inner.argument ? inner.argument : out_.value(1)});
      ExprPtr value = point.function == "rate" ? rate_of(point) : hidden(std::move(point));
      points.push_back(out_.call("coalesce", {std::move(value), out_.value(0)}));
    }
    add_computed(inner, out_.call("mvappend", std::move(points)));
    return true;
  }

  Context& context_;
  const std::string_view command_;
  AggregateClause& clause_;
  Rewriter out_;
  std::set<std::string> taken_;  // Output names.
};

}  // namespace

bool lower_aggregate_terms(Context& context, std::string_view command,
                           const std::vector<AggregateTerm>& terms, AggregateClause& clause) {
  return TermLowering(context, command, clause).lower(terms);
}

}  // namespace lynxdb::spl2
