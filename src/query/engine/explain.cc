#include "query/engine/explain.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/engine/plan/attached_values.h"
#include "query/engine/plan/late_decoding.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

using Sources = std::vector<spl2::SourceName>;

std::string text_of(const Sources& sources) {
  std::string text;
  for (const spl2::SourceName& source : sources)
    text += fmt::format("{}{}{}", text.empty() ? "" : ", ", source.cte ? "$" : "", source.name);
  return text;
}

class Describer {
 public:
  Describer(const spl2::Query& query, const QueryOptions& options)
      : options_(options),
        ctes_(query),
        level_(query.level),
        searches_other_scans_(searches_other_scans(query)) {
    options_.describes_shards = options.newest_first;
  }

  PipelineDescription describe(std::string label, const spl2::Pipeline& pipeline,
                               const FieldSet& needed, const Sources& defaults) const {
    // Only the binding of tables can fail.
    const Plan plan = *make_plan(pipeline, options_,
                                 {.needed = needed,
                                  .default_sources = defaults,
                                  .cte = cte_shape(),
                                  .level = level_,
                                  .searches_other_scans = searches_other_scans_});
    PipelineDescription result;
    result.label = std::move(label);
    result.sources = text_of(plan.sources);
    result.scan = plan.scan;
    result.indexes = plan.sources;
    std::erase_if(result.indexes, [](const spl2::SourceName& name) { return name.cte; });
    result.rereads = std::ranges::any_of(plan.commands, rereads, &PlannedCommand::command);
    result.result_type = plan.shapes.back().type;
    result.columns = plan.shapes.back().columns;

    for (std::size_t i = 0; i < plan.commands.size(); ++i) {
      result.steps.push_back(describe_step(plan, i));
      add_subs(plan.commands[i].command, plan.needed[i + 1], plan.sources, result.subs);
    }
    const auto surveyed = command_to_survey(pipeline, plan.sources);
    for (StepDescription& step : result.steps)
      if (options_.newest_first && surveyed &&
          step.text == spl2::to_text(pipeline.commands[*surveyed]))
        step.note = "a first scan finds the matching columns, and the query is planned for those";
    return result;
  }

  ShapeOfCte cte_shape() const { return ctes_.lookup(); }

 private:
  static StepDescription describe_step(const Plan& plan, std::size_t i) {
    StepDescription step;
    step.text = spl2::to_text(plan.commands[i].command);
    const bool partial = plan.partial_aggregation && i == plan.transforms;
    step.where = i < plan.transforms ? "shard" : (partial ? "shard + coordinator" : "coordinator");
    if (const auto limit = plan.commands[i].row_limit)
      step.note = fmt::format("keeps {} rows", *limit);
    return step;
  }

  void add_subs(const spl2::Command& command, const FieldSet& behind, const Sources& sources,
                std::vector<PipelineDescription>& subs) const {
    const FieldSet needed = fields_of_sub(command, behind);
    if (const auto* join = std::get_if<spl2::JoinCommand>(&command.node))
      subs.push_back(describe("join", *join->sub, needed, sources));
    for (const spl2::PipelinePtr& sub : command.inner)
      subs.push_back(describe("subsearch", *sub, FieldSet::everything(), sources));
    if (const auto* append = std::get_if<spl2::AppendCommand>(&command.node))
      subs.push_back(describe("append", *append->sub, needed, sources));
    if (const auto* multi = std::get_if<spl2::MultisearchCommand>(&command.node))
      for (const spl2::PipelinePtr& sub : multi->subs)
        subs.push_back(describe("multisearch", *sub, needed, sources));
  }

  QueryOptions options_;
  const CteShapes ctes_;
  const base::FeatureLevel level_;
  const bool searches_other_scans_;
};

// Without the engine's own columns, and the texts of calls, which could be columns made upstream.
std::vector<std::string> user_fields(std::vector<std::string> names) {
  std::erase_if(names, [](const std::string& name) {
    return name.find_first_of("(#\x01") != std::string::npos;
  });
  return names;
}

std::string fields_text(const ScanRequest& scan) {
  if (scan.all_fields && scan.field_patterns.empty()) return "all";
  const std::vector<std::string> names = fields_read(scan);
  return names.empty() ? "none (counts events)" : fmt::format("{}", fmt::join(names, ", "));
}

void render_pipeline(const PipelineDescription& pipeline, std::size_t depth, std::string& out) {
  const std::string indent(depth * 2, ' ');
  out += fmt::format("{}{}:\n", indent, pipeline.label);
  const ScanRequest& scan = pipeline.scan;
  if (!pipeline.sources.empty()) {
    out += fmt::format("{}  from {}\n{}    fields read: {}\n", indent, pipeline.sources, indent,
                       fields_text(scan));
    for (const std::string& measure : scan_measures(scan))
      out += fmt::format("{}    {}\n", indent, measure);
  }
  for (const StepDescription& step : pipeline.steps)
    out += fmt::format("{}  | {}  [{}{}{}]\n", indent, step.text, step.where,
                       step.note.empty() ? "" : "; ", step.note);
  for (const PipelineDescription& sub : pipeline.subs) render_pipeline(sub, depth + 2, out);
}

bool blocks(const StepDescription& step) {
  for (const std::string_view command :
       {"sort", "dedup", "join", "transaction", "eventstats", "reverse", "xyseries", "tail"})
    if (step.text.starts_with(command)) return step.note.empty();
  return false;
}

}  // namespace

std::vector<std::string> fields_read(const ScanRequest& scan) {
  if (scan.all_fields && scan.field_patterns.empty()) return {"*"};
  return user_fields(scan.all_fields ? scan.field_patterns : scan.fields);
}

std::vector<std::string> scan_measures(const ScanRequest& scan) {
  std::vector<std::string> lines;
  const auto add = [&](std::string_view what, const std::vector<std::string>& items) {
    if (!items.empty()) lines.push_back(fmt::format("{}: {}", what, fmt::join(items, ", ")));
  };
  std::vector<std::string> literals = scan.raw_contains;
  for (std::string& literal : literals)
    for (std::size_t at = 0; (at = literal.find('\n', at)) != std::string::npos;)
      literal.replace(at, 1, " or ");
  add("skips lines without", literals);
  if (scan.from_ns != INT64_MIN) add("from time", {event::timestamp_text(scan.from_ns)});
  if (scan.to_ns != INT64_MAX) add("to time", {event::timestamp_text(scan.to_ns)});
  std::vector<std::string> filters;
  for (const ScanFilter& filter : scan.filters) filters.push_back(filter.text);
  if (scan.whole_filters > 0) add("filters while reading", filters);
  add("reads only to filter", user_fields(scan.only_filtered_by));
  if (scan.thinning) add("keeps few events for each", user_fields(scan.thinning->fields));
  std::vector<std::string> keys;
  for (const ScanExtreme& extreme : scan.extremes) keys.push_back(extreme.field);
  add("looks only for the extremes of", keys);
  if (scan.limit && !scan.limit->order.empty())
    lines.push_back(fmt::format("keeps the best {} events by {}", scan.limit->rows,
                                scan.limit->order[0].field));
  if (scan.late)
    add(scan.late->by_reference ? "reads whole events only for the result; until then only"
                                : "keeps sparse fields packed, except for",
        user_fields(scan.late->early));
  if (scan.passing_wanted > 0)
    lines.push_back(fmt::format("stops after {} events", scan.passing_wanted));
  return lines;
}

std::vector<PipelineDescription> describe(const spl2::Query& query, const QueryOptions& options) {
  const Describer describer(query, options);
  std::vector<PipelineDescription> pipelines;
  for (const spl2::Cte& cte : query.ctes)
    pipelines.push_back(
        describer.describe("$" + cte.name, *cte.pipeline, FieldSet::everything(), {}));
  const FieldSet printed = printed_fields(shape_of(*query.main, describer.cte_shape()));
  pipelines.push_back(describer.describe("main", *query.main, printed, {}));
  return pipelines;
}

std::string_view estimated_cost(const std::vector<PipelineDescription>& pipelines) {
  const PipelineDescription& main = pipelines.back();
  const bool several = pipelines.size() > 1 || !main.subs.empty();
  const bool events =
      std::none_of(main.steps.begin(), main.steps.end(),
                   [](const StepDescription& step) { return step.where == "shard + coordinator"; });
  if (several || (events && std::any_of(main.steps.begin(), main.steps.end(), blocks)))
    return "high";
  const ScanRequest& scan = main.scan;
  const bool only_counts = !scan.all_fields && scan.fields.size() == scan.only_filtered_by.size();
  const bool narrowed = !scan.raw_contains.empty() ||
                        (scan.filters.empty() && (scan.passing_wanted > 0 || only_counts));
  return narrowed ? "low" : "medium";
}

std::string render(const std::vector<PipelineDescription>& pipelines) {
  std::string out;
  for (const PipelineDescription& pipeline : pipelines) render_pipeline(pipeline, 0, out);
  const PipelineDescription& main = pipelines.back();
  constexpr std::array<std::string_view, 3> kTypes = {"events", "aggregate", "timechart"};
  out += fmt::format("result: {}", kTypes[static_cast<std::size_t>(main.result_type)]);
  if (main.columns) out += fmt::format(" ({})", fmt::join(*main.columns, ", "));
  out += fmt::format("\ncost: {}\n", estimated_cost(pipelines));
  return out;
}

std::string render(const std::vector<StepProfile>& profile) {
  std::string out = fmt::format("{:>12} {:>12} {:>10}  {}\n", "rows in", "rows out", "ms", "step");
  for (const StepProfile& step : profile)
    out += fmt::format("{:>12} {:>12} {:>10.1f}  {}  [{}]\n", step.rows_in, step.rows_out,
                       static_cast<double>(step.busy_ns) / 1e6, step.text, step.where);
  return out;
}

}  // namespace lynxdb::query
