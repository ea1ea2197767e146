#include "query/views/layout.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "query/engine/cache/cacheable_shard.h"
#include "query/engine/engine.h"
#include "query/engine/run/shard_text.h"
#include "query/engine/transforms/field_names.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/groups/keys/view_keys.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::views {
namespace {

constexpr char kLevelFollows = '\xff';  // No UTF-8 text has it.

constexpr std::int64_t kBucketMinNs = 1'000'000'000;

Error invalid_view(std::string message, std::string remedy = {}) {
  return {ErrorCode::kInvalidArgument, std::move(message), std::move(remedy)};
}

Result<Buckets> make_buckets(spl2::TimeSpan span, std::string zone_name) {
  if (span.months == 0 && span.ns < kBucketMinNs)
    return invalid_view("a view's buckets must be at least a second long");
  event::TimeZone zone = TRY(query::zone_named(zone_name));
  return Buckets{std::move(span), std::move(zone_name), zone};
}

Result<> check_nests_view(const Buckets& stored, const spl2::TimeSpan& span,
                          const std::string& zone_name) {
  const Result<event::TimeZone> zone = query::zone_named(zone_name);
  // The command reports an unknown zone.
  if (!zone || Buckets{span, zone_name, *zone}.nests(stored)) return {};
  if (!Buckets{span, stored.zone_name, stored.zone}.nests(stored))
    return invalid_view(fmt::format("the span {} is not a multiple of the view's buckets of {}",
                                    span.text, stored.span.text),
                        "use a multiple, or query the events");
  return invalid_view(
      fmt::format("the view's buckets of {} follow another time zone, and cannot be split",
                  stored.span.text),
      fmt::format("add tz=\"{}\" to timechart or bin, or use a view with shorter buckets",
                  stored.zone_name.empty() ? "UTC" : stored.zone_name));
}

bool names_time(const Layout& layout, std::string_view field) {
  return field == event::kTime || (layout.parent && field == layout.parent->bucket_column);
}

// Nothing for a key that is no time_bucket() of the events' time.
Result<std::optional<Buckets>> buckets_of_key(const Layout& layout, const spl2::Expr& key) {
  if (key.kind != spl2::ExprKind::kCall || key.name != "time_bucket" ||
      key.args[0]->kind != spl2::ExprKind::kField || !names_time(layout, key.args[0]->name))
    return std::optional<Buckets>();
  const auto* span = std::get_if<std::string>(&key.args[1]->literal);
  const auto* zone = std::get_if<std::string>(&key.args.back()->literal);
  if (span == nullptr || zone == nullptr)
    return invalid_view("a view's time_bucket() needs its span and zone in quotes");
  const spl2::TimeSpan parsed = TRY(query::parse_time_span(*span));
  return std::optional(TRY(make_buckets(parsed, key.args.size() > 2 ? *zone : "")));
}

// Removes a `bin _time` that directly precedes the aggregation, and makes it part of its key.
Result<> inline_time_bin(Layout& layout, spl2::StatsCommand& stats) {
  if (layout.transforms.empty()) return {};
  const auto* bin = std::get_if<spl2::BinCommand>(&layout.transforms.back().node);
  if (bin == nullptr || !bin->time_span || !names_time(layout, bin->field)) return {};
  const std::string output = bin->output.empty() ? bin->field : bin->output;
  const spl2::ExprPtr bucket = bucket_expr(TRY(make_buckets(*bin->time_span, bin->zone)));
  const auto reads_output = [&](const spl2::ExprPtr& expr) {
    return expr != nullptr && expr != bucket && query::fields_of(*expr).may_read(output);
  };
  for (spl2::ByKey& key : stats.by)
    if (key.expr->kind == spl2::ExprKind::kField && key.expr->name == output) key.expr = bucket;
  if (std::ranges::none_of(stats.by, reads_output, &spl2::ByKey::expr) &&
      std::ranges::none_of(stats.aggregates, reads_output, &spl2::Aggregate::argument))
    layout.transforms.pop_back();
  return {};
}

Result<spl2::StatsCommand> aggregation_as_stats(const spl2::Command& command) {
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node)) return *stats;
  const auto& timechart = std::get<spl2::TimechartCommand>(command.node);
  if (!timechart.span) return invalid_view("a view's timechart needs a span", "add span=5m");
  spl2::StatsCommand stats{timechart.aggregates, {}};
  const Buckets buckets = TRY(make_buckets(*timechart.span, timechart.zone));
  stats.by.push_back({bucket_expr(buckets), std::string(event::kTime), {}});
  if (timechart.by) stats.by.push_back(*timechart.by);
  return stats;
}

Result<> add_view_keys(Layout& layout, const std::vector<spl2::ByKey>& keys) {
  layout.buckets = layout.parent ? layout.parent->buckets : Buckets{*query::parse_time_span("1h")};
  for (const spl2::ByKey& key : keys) {
    layout.columns.push_back(key.output);
    std::optional<Buckets> buckets = TRY(buckets_of_key(layout, *key.expr));
    const bool is_time =
        key.expr->kind == spl2::ExprKind::kField && names_time(layout, key.expr->name);
    if (is_time && layout.parent) buckets = layout.parent->buckets;
    if (buckets && !layout.bucket_column.empty())
      return invalid_view("a view can have only one time bucket", "keep the shorter one");
    if (buckets) {
      layout.buckets = *buckets;
      layout.bucket_column = key.output;
      layout.bucket_ns = buckets->span.ns;
      layout.bucket_span = buckets->span;
      layout.check_buckets = std::bind_front(check_nests_view, *buckets);
    } else if (is_time || key.output == event::kTime) {
      return invalid_view("a view groups _time into buckets", "use time_bucket(_time, \"5m\")");
    } else {
      layout.keys.push_back(key);
    }
  }
  if (layout.parent == nullptr || layout.buckets.nests(layout.parent->buckets)) return {};
  return invalid_view(fmt::format("the buckets must be a multiple of the source view's {}",
                                  layout.parent->buckets.span.text));
}

// The aggregate of events that `written`, an aggregate of the parent's rows, amounts to.
Result<spl2::Aggregate> through_parent(const Layout& parent, const spl2::Aggregate& written) {
  if (written.argument == nullptr)
    return invalid_view("count would count the rows of the source view", "use sum(count)");
  for (const Layout::Measure& measure : parent.measures) {
    spl2::Aggregate stored = measure.of_events;
    stored.percentile = written.percentile;
    if (query::have_same_states(stored, written) ||
        query::have_same_states(measure.written, written))
      return stored;
    const std::string& function = written.function;
    const bool combines =
        function == "sum" ? stored.function == "sum" || stored.function == "count"
                          : function == stored.function &&
                                (function == "min" || function == "max" || function == "values");
    if (combines && written.argument->kind == spl2::ExprKind::kField &&
        written.argument->name == measure.written.output)
      return stored;
  }
  return invalid_view(
      fmt::format("{} cannot be computed from the source view", spl2::to_text(written)),
      "repeat one of that view's aggregates, or sum its counts");
}

Result<> add_view_measure(Layout& layout, const spl2::Aggregate& written) {
  if (query::needs_order(written) || written.function.starts_with("per_"))
    return invalid_view(fmt::format("a view cannot store {}()", written.function),
                        "use count, sum, avg, min, max, range, stdev, var, sumsq, dc, estdc, "
                        "values, mode or a percentile");
  if (written.output == event::kTime) return invalid_view("an aggregate cannot be named _time");
  const spl2::Aggregate of_events =
      layout.parent ? TRY(through_parent(*layout.parent, written)) : written;
  const auto state = static_cast<std::size_t>(
      std::ranges::find_if(layout.states, std::bind_front(query::have_same_states, of_events)) -
      layout.states.begin());
  if (state == layout.states.size()) layout.states.push_back(of_events);
  if (of_events.is_exact) layout.states[state].is_exact = true;
  layout.measures.push_back({written, of_events, state});
  layout.columns.push_back(written.output);
  return {};
}

// The parent's aggregates change as events arrive, so nothing can be decided by them.
Result<> check_reads_parent_keys(const Layout& layout) {
  query::FieldSet read;
  for (const spl2::ByKey& key : layout.keys) read.add(query::fields_of(*key.expr));
  for (const spl2::Command& command : std::views::reverse(layout.transforms))
    read = query::fields_before(command, std::move(read));
  const auto is_key = [&](const std::string& name) {
    return names_time(layout, name) ||
           std::ranges::count(layout.parent->keys, name, &spl2::ByKey::output) > 0;
  };
  query::FieldSet merged;
  merged.add(query::state_field(0));
  if (!layout.parent->bucket_column.empty()) merged.add(layout.parent->bucket_column);
  for (const Layout::Measure& measure : layout.measures)
    merged.add(query::fields_of(*measure.written.argument));
  if (!read.all() && std::ranges::all_of(read.names(), is_key) &&
      std::ranges::all_of(layout.transforms, std::bind_front(query::preserves_fields, merged)))
    return {};
  return invalid_view("a view on a view can filter, compute and group only by that view's keys");
}

Result<std::string> view_shard_text(const Layout& layout) {
  spl2::StatsCommand stats{layout.states, layout.keys};
  const bool keeps_repeats = std::ranges::any_of(layout.keys, &spl2::ByKey::keeps_repeats);
  stats.by.insert(
      stats.by.begin(),
      {bucket_expr(layout.buckets), std::string(query::kViewTimeKey), {}, keeps_repeats});
  for (std::size_t i = 0; i < stats.aggregates.size(); ++i)
    stats.aggregates[i].output = fmt::format("_view_state_{}", i);
  spl2::Pipeline pipeline;
  pipeline.commands = layout.transforms;
  pipeline.commands.push_back({.node = std::move(stats), .name = "stats"});
  std::string text = spl2::to_text(pipeline);
  const Result<spl2::Query> again = query::read_shard_text(text, layout.level);
  if (!again || spl2::to_text(*again->main) != text)
    return invalid_view("this query cannot be stored as a view", "write it in a simpler way");
  return text;
}

Result<> check_view_commands(const spl2::Pipeline& pipeline) {
  const auto is_aggregation = spl2::is_any_of<spl2::StatsCommand, spl2::TimechartCommand>;
  if (pipeline.commands.empty() || !is_aggregation(pipeline.commands.back()))
    return invalid_view("a view's query must end with stats or timechart",
                        "apply later commands when you read the view");
  for (const spl2::Command& command : pipeline.commands) {
    if (&command != &pipeline.commands.back() && !query::is_transform(command))
      return invalid_view(fmt::format("a view cannot use {} before its aggregation", command.name),
                          "use commands that look at one event at a time, such as where and rex");
    if (!spl2::subsearches_of(command).empty() || !query::depends_only_on_events(command))
      return invalid_view(
          fmt::format("a view's {} must depend on nothing but the event", command.name),
          "apply relative times, lookups and subsearches when you read the view");
  }
  return {};
}

}  // namespace

std::int64_t Buckets::floor(std::int64_t ns) const {
  return ns == INT64_MIN || ns == INT64_MAX ? ns : query::floor_time(ns, span, zone);
}

std::int64_t Buckets::ceil(std::int64_t ns) const { return floor(ns) == ns ? ns : next(floor(ns)); }

std::int64_t Buckets::next(std::int64_t start_ns) const {
  return query::next_bucket(start_ns, span, zone).value_or(INT64_MAX);
}

// Weeks, months and time zones make arithmetic on the spans unreliable.
bool Buckets::nests(const Buckets& finer) const {
  constexpr std::int64_t kYear2024Ns = 1'704'067'200'000'000'000;
  constexpr std::int64_t kMonthNs = 2'600'000'000'000'000;
  for (std::int64_t month = 0; month < 24; ++month) {
    const std::int64_t start_ns = floor(kYear2024Ns + (month * kMonthNs));
    if (finer.floor(start_ns) != start_ns || finer.floor(next(start_ns)) != next(start_ns))
      return false;
  }
  return true;
}

bool Layout::reads(std::string_view index) const {
  return std::ranges::any_of(inputs, [&](const spl2::SourceName& input) {
    return input.glob ? !index.starts_with('_') && query::field_glob(input.name).matches(index)
                      : input.name == index;
  });
}

spl2::ExprPtr bucket_expr(const Buckets& buckets) {
  spl2::Expr call{.kind = spl2::ExprKind::kCall, .name = "time_bucket"};
  call.args.push_back(spl2::field_node(std::string(event::kTime)));
  for (const std::string& text : {buckets.span.text, buckets.zone_name})
    if (!text.empty()) call.args.push_back(spl2::literal_node(text));
  return std::make_shared<const spl2::Expr>(std::move(call));
}

StoredQuery StoredQuery::of(std::string_view stored) {
  if (stored.size() < 2 || stored.front() != kLevelFollows) return {std::string(stored)};
  return {std::string(stored.substr(2)),
          static_cast<base::FeatureLevel>(static_cast<unsigned char>(stored[1]))};
}

std::string StoredQuery::stored() const {
  if (level == kViewLevel) return text;
  return std::string{kLevelFollows, static_cast<char>(base::number_of(level))} + text;
}

base::FeatureLevel new_view_level(base::FeatureLevel store_level) {
  return store_level >= base::FeatureLevel::kLevel11 ? store_level : kViewLevel;
}

Result<spl2::Pipeline> parse_view_query(const std::string& stored, base::FeatureLevel store_level) {
  const auto [text, level] = StoredQuery::of(stored);
  if (level < kViewLevel || level > std::max(store_level, base::kFloorFeatureLevel))
    return invalid_view(fmt::format("this query is of feature level {}", base::number_of(level)));
  spl2::ParseOptions options;
  options.level = level;
  auto parsed = spl2::parse(text, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return invalid_view(fmt::format("invalid query at position {}: {}",
                                    errors->front().span.offset + 1, errors->front().message),
                        errors->front().suggestion);
  const auto tree = std::make_shared<const spl2::Query>(std::get<spl2::Query>(std::move(parsed)));
  if (!tree->ctes.empty()) return invalid_view("a view's query cannot define $names");
  TRY(check_view_commands(*tree->main));
  if (tree->needs > std::max(store_level, base::kFloorFeatureLevel))
    return invalid_view(
        fmt::format("this query needs feature level {}", base::number_of(tree->needs)),
        "upgrade all nodes first");
  if (const Result<> checked = query::check(tree, {}); !checked)
    return invalid_view(checked.error().message, checked.error().suggestion);
  return *tree->main;
}

Result<LayoutPtr> make_layout(const spl2::Pipeline& pipeline, LayoutPtr parent,
                              base::FeatureLevel level) {
  TRY(check_view_commands(pipeline));
  Layout layout;
  layout.level = level;
  layout.inputs = parent ? parent->inputs : query::sources_of(pipeline, {});
  for (const spl2::SourceName& input : layout.inputs)
    if (input.name.starts_with('_'))
      return invalid_view(fmt::format("a view cannot read the internal index {}", input.name));
  layout.parent = std::move(parent);
  layout.transforms.assign(pipeline.commands.begin(), pipeline.commands.end() - 1);
  std::erase_if(layout.transforms, [](const spl2::Command& command) {
    const auto* search = std::get_if<spl2::SearchCommand>(&command.node);
    return search != nullptr && search->expr->kind == spl2::SearchKind::kAll;
  });
  spl2::StatsCommand stats = TRY(aggregation_as_stats(pipeline.commands.back()));
  TRY(inline_time_bin(layout, stats));
  query::FieldSet time;
  time.add(event::kTime);
  for (const spl2::Command& command : layout.transforms)
    if (!query::preserves_fields(time, command))
      return invalid_view(fmt::format("a view's {} must leave _time as it is", command.name),
                          "name the fields that it sets, and group by time_bucket(_time, \"5m\")");
  TRY(add_view_keys(layout, stats.by));
  layout.states.emplace_back().function = "count";
  for (const spl2::Aggregate& aggregate : stats.aggregates)
    TRY(add_view_measure(layout, aggregate));
  if (layout.parent) {
    TRY(check_reads_parent_keys(layout));
  } else {
    layout.shard_text = TRY(view_shard_text(layout));
  }
  return std::make_shared<const Layout>(std::move(layout));
}

Result<LayoutPtr> make_layout(std::span<const std::string> queries,
                              base::FeatureLevel store_level) {
  LayoutPtr layout;
  for (const std::string& text : queries) {
    const spl2::Pipeline pipeline = TRY(parse_view_query(text, store_level));
    layout = TRY(make_layout(pipeline, layout, StoredQuery::of(text).level));
  }
  return layout;
}

}  // namespace lynxdb::views
