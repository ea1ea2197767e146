#include "query/engine/cache/summary_shard.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "data/event/attached_fields.h"
#include "data/event/common_fields.h"
#include "data/event/label_fields.h"
#include "platform/base/shortcuts.h"
#include "query/engine/logql/samples.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/stages/timechart_span.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/level.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

// Their states either multiply by the weight or ignore repeated values.
bool takes_weights(const spl2::Aggregate& aggregate) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"count", "sum", "avg", "min", "max", "range", "dc", "estdc", "values"});
  return std::ranges::count(kNames, aggregate.function) > 0 ||
         aggregate.function.starts_with("per_");
}

// Weighted samples keep only their number and their sum.
bool only_adds_samples(const spl2::Command& command) {
  const auto* const stats = std::get_if<spl2::StatsCommand>(&command.node);
  const auto adds = [](const spl2::Aggregate& each) {
    return each.argument == nullptr ||
           (each.function == "sum" && each.argument->kind == spl2::ExprKind::kField);
  };
  const auto reads_value = [](const spl2::ByKey& key) {
    return fields_of(*key.expr).may_read(kSampleValue);
  };
  return stats != nullptr && std::ranges::all_of(stats->aggregates, adds) &&
         std::ranges::none_of(stats->by, reads_value);
}

// Nesting is bounded by the parser.
bool matches_every_event(const spl2::SearchPtr& search) {
  return search->kind == spl2::SearchKind::kAll ||
         (search->kind == spl2::SearchKind::kAnd &&
          std::ranges::all_of(search->args, matches_every_event));
}

bool keeps_events_and_times(const spl2::Command& command) {
  if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
    return matches_every_event(search->expr);
  return std::holds_alternative<spl2::TimechartCommand>(command.node) ||
         (keeps_row_count(command) && commutes_with_time(command));
}

// Follows the commands in order. Each must pass the weights on, and may use an event's time only
// to copy it or to find its bucket.
class WeightedWalk {
 public:
  WeightedWalk(std::vector<BucketEnd>& grids, std::set<std::int64_t> event_times,
               bool has_weights = true)
      : grids_(grids), event_times_(std::move(event_times)), has_weights_(has_weights) {}

  bool accepts(const spl2::Command& command) {
    if (!keeps_events_and_times(command)) event_times_.clear();
    if (is_filter(command) || spl2::arguments_of<spl2::FillnullCommand>(command) != nullptr ||
        spl2::is_any_of<spl2::RexCommand, spl2::RenameCommand, spl2::TopCommand>(command))
      return !reads_time(fields_before(command, FieldSet()));
    return std::visit([this](const auto& node) { return this->follow(node); }, command.node);
  }

 private:
  bool reads_time(const FieldSet& read) const {
    return read.all() || std::ranges::any_of(
                             times_, [&](const std::string& name) { return read.may_read(name); });
  }

  static bool follow(const auto& /*command*/) { return false; }

  bool follow(const spl2::EvalCommand& eval) {
    return std::ranges::all_of(eval.assignments, [this](const auto& each) {
      if (is_time(*each.expr)) {
        times_.insert(each.field);
        return true;
      }
      const bool is_accepted = accepts(each.expr);
      times_.erase(each.field);
      return is_accepted;
    });
  }

  bool follow(const spl2::BinCommand& bin) {
    if (reads_time(FieldSet::of({bin.field})) &&
        (bin.number_span || !times_.contains(bin.field) || !add_grid(bin.time_span, bin.zone)))
      return false;
    times_.erase(bin.output.empty() ? bin.field : bin.output);
    return true;
  }

  bool follow(const spl2::StatsCommand& stats) {
    return accepts(stats.aggregates) &&
           std::ranges::all_of(stats.by, [this](const auto& key) { return accepts(key.expr); });
  }

  bool follow(const spl2::TimechartCommand& chart) {
    return accepts(chart.aggregates) && (!chart.by || accepts(chart.by->expr)) &&
           add_grid(chart.span ? chart.span : part_of_fitted_span(chart), chart.zone);
  }

  // A span that divides whichever one the events will choose. More events only make that longer.
  // It must itself be too short, so that rounding times to it cannot change the choice.
  std::optional<spl2::TimeSpan> part_of_fitted_span(const spl2::TimechartCommand& chart) const {
    const Result<event::TimeZone> zone = zone_named(chart.zone);
    if (!zone || event_times_.empty() || chart.bins != 0) return std::nullopt;
    const spl2::TimeSpan least = fitting_span(event_times_, *zone, chart.bins, chart.span_min_ns);
    for (const char* text : {"15m", "5m", "1m"})
      if (const Result<spl2::TimeSpan> part = parse_time_span(text); part->ns < least.ns)
        return *part;
    return std::nullopt;
  }

  bool accepts(const std::vector<spl2::Aggregate>& aggregates) {
    return std::ranges::all_of(aggregates, [this](const spl2::Aggregate& each) {
      return (!has_weights_ || takes_weights(each)) && accepts(each.argument);
    });
  }

  // Nesting is bounded by the parser.
  bool accepts(const spl2::ExprPtr& expr) {
    if (expr == nullptr || !reads_time(fields_of(*expr))) return true;
    if (expr->args.empty() || times_.contains(expr->call_text)) return false;
    if (expr->kind != spl2::ExprKind::kCall || expr->name != "time_bucket" ||
        !is_time(*expr->args[0]))
      return std::ranges::all_of(expr->args, [this](const auto& arg) { return accepts(arg); });
    const std::string utc;
    const auto* const text = std::get_if<std::string>(&expr->args[1]->literal);
    const auto* const zone =
        expr->args.size() > 2 ? std::get_if<std::string>(&expr->args[2]->literal) : &utc;
    if (text == nullptr || zone == nullptr) return false;
    const Result<spl2::TimeSpan> span = parse_time_span(*text);
    return span && add_grid(*span, *zone);
  }

  bool is_time(const spl2::Expr& expr) const {
    return expr.kind == spl2::ExprKind::kField && times_.contains(expr.name);
  }

  bool add_grid(const std::optional<spl2::TimeSpan>& given, const std::string& zone_name) {
    const Result<event::TimeZone> named = zone_named(zone_name);
    if (!given || !named) return false;
    grids_.emplace_back([span = *given, zone = *named](std::int64_t time_ns) {
      const std::int64_t start = floor_time(time_ns, span, zone);
      const std::int64_t next = next_bucket(start, span, zone).value_or(time_ns);
      // Where a change of the clocks makes buckets irregular, no time stands for another.
      return next > time_ns && floor_time(next - 1, span, zone) == start ? next - 1 : time_ns;
    });
    return true;
  }

  std::vector<BucketEnd>& grids_;
  std::set<std::int64_t> event_times_;
  const bool has_weights_;
  std::set<std::string> times_{std::string(event::kTime)};  // Fields with the exact time.
};

// `read` leaves out LogQL's sampler, which asks by spelling for the values that it needs.
void note_level_fields(FieldSet read, SummaryShard& summary) {
  read.erase(std::string(kLevelField));
  read.erase(std::string(event::kComputedError));
  const std::set<std::string> others = stored_fields(read);
  for (const std::string& field : level_fields()) {
    if (!summary.fields.contains(field) || others.contains(field)) continue;
    const auto reads_value = [&](const std::string& other) {
      return event::is_spelling_request(other) && event::is_spelled_as(field, other);
    };
    if (std::ranges::none_of(summary.fields, reads_value)) summary.only_for_level.insert(field);
  }
}

BucketEnd bucket_end_of(const logql::WindowGrid& grid) {
  return [grid](std::int64_t ns) { return logql::slice_at(grid, ns).last_ns; };
}

// LogQL asks for `_raw` also when it only counts bytes.
bool reads_lines(const ScanRequest& scan) {
  return !scan.raw_contains.empty() || (std::ranges::count(scan.fields, event::kRaw) > 0 &&
                                        std::ranges::none_of(scan.fields, event::is_label_request));
}

}  // namespace

void request_rounded_times(std::span<const spl2::Command> commands, ScanRequest& scan) {
  if (!base::is_enabled(base::Shortcut::kSummaries) || !scan.any_order || scan.all_fields) return;
  std::vector<BucketEnd> grids;
  WeightedWalk walk(grids, {}, /*has_weights=*/false);
  bool follows_filters = true;
  for (const spl2::Command& command : commands) {
    if (const auto windows = sampling_grids(command); windows && follows_filters) {
      for (const logql::WindowGrid& grid : *windows) grids.push_back(bucket_end_of(grid));
      scan.add_field(std::string(kRoundedField));
      break;
    }
    if (!walk.accepts(command)) return;
    follows_filters = follows_filters && is_filter(command);
  }
  scan.time_grids = std::move(grids);
}

bool may_use_summaries(const spl2::Query& query) {
  if (!base::is_enabled(base::Shortcut::kSummaries)) return false;
  const std::vector<spl2::Command>& commands = query.main->commands;
  const auto has_scans = [](const spl2::Command& each) {
    return !spl2::subsearches_of(each).empty();
  };
  if (!query.ctes.empty() || std::ranges::any_of(commands, has_scans)) return true;
  for (const spl2::Command& command : commands) {
    if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
      return std::ranges::all_of(stats->aggregates, takes_weights);
    if (const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node))
      return std::ranges::all_of(chart->aggregates, takes_weights);
    if (const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node))
      return facets->mode == spl2::SpotlightMode::kOnset;  // It begins by counting.
    if (!is_transform(command)) return std::holds_alternative<spl2::TopCommand>(command.node);
    const auto* const search = std::get_if<spl2::SearchCommand>(&command.node);
    if (search != nullptr && fields_of(*search->expr).may_read(event::kRaw)) return false;
  }
  return false;
}

std::optional<SummaryShard> summary_shard(const ScanRequest& scan, std::int64_t now_ns,
                                          std::set<std::int64_t> event_times) {
  if (!base::is_enabled(base::Shortcut::kSummaries) || reads_lines(scan)) return std::nullopt;
  std::optional<CacheableShard> shard = cacheable_shard(scan, now_ns);
  if (!shard || shard->commands.empty()) return std::nullopt;
  SummaryShard summary{*std::move(shard)};
  std::span<const spl2::Command> commands = summary.shard.commands;

  std::optional<WeightedSampling> sampling;
  if (commands.size() >= 2 && only_adds_samples(commands.back()))
    sampling = weighted_sampling(commands[commands.size() - 2]);
  FieldSet read;
  if (sampling) {
    commands = commands.first(commands.size() - 2);
    read = sampling->reads;
    for (const logql::WindowGrid& grid : sampling->grids)
      summary.grids.push_back(bucket_end_of(grid));
    summary.parsed = sampling->parsed;
    summary.answers = sampling->answers;
    summary.reads_line_bytes = sampling->reads_line_bytes;
    summary.finds_replays = sampling->finds_replays;
    if (!std::ranges::all_of(commands, is_filter) || read.may_read(event::kTime))
      return std::nullopt;
  }
  std::erase_if(event_times, [&](std::int64_t time_ns) {
    return time_ns < summary.shard.from_ns || time_ns >= summary.shard.to_ns;
  });
  WeightedWalk walk(summary.grids, std::move(event_times));
  for (const spl2::Command& command : commands)
    if (!walk.accepts(command)) return std::nullopt;
  FieldSet before = fields_before_all(commands, {});
  read.add(before);
  if (read.may_read(event::kRaw) || read.may_read(event::kId) ||
      read.may_read(event::kAttachedValues))
    return std::nullopt;
  // The sampler takes columns by their exact names: `deployment.environment` is no path into a
  // field `deployment`, which a line may have and a summary may lack.
  summary.fields = stored_fields(before);
  if (sampling)
    summary.fields.insert(sampling->reads.names().begin(), sampling->reads.names().end());
  summary.fields.erase(std::string(event::kTime));
  // A summary has enough of the attached names for a role's condition on the tenant.
  const int answered = summary.fields.contains(std::string(kTenantUnattached)) ? 1 : 0;
  if (!sampling && std::ranges::count_if(summary.fields, event::is_label_request) > answered)
    return std::nullopt;
  note_level_fields(std::move(before), summary);
  return summary;
}

}  // namespace lynxdb::query
