#include "services/catalog/kinds/pipeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/common_fields.h"
#include "ingest/pipelines/condition.h"
#include "ingest/pipelines/step.h"

namespace lynxdb::catalog {
namespace {

using pipelines::StepSpec;

// An empty value would mean "all events", which nobody should get by accident.
Result<std::string> pipeline_text(const Node& node) {
  if (node.type == Node::Type::kNull || (node.type == Node::Type::kScalar && node.text.empty()))
    return node.error("the value is empty", "quote a value that begins with | or *");
  return node.scalar();
}

Result<std::string> optional_pipeline_text(const Node& parent, std::string_view key) {
  const Node* const node = parent.find(key);
  return node == nullptr ? std::string() : pipeline_text(*node);
}

Result<> read_mask_step(const Node& node, StepSpec& step) {
  pipelines::MaskSpec& mask = step.mask;
  if (node.type != Node::Type::kMap) {
    mask.preset = TRY(pipeline_text(node));
    return {};
  }
  TRY(node.allow_keys({"preset", "pattern", "field", "with", "when"}));
  if (const Node* const with = node.find("with");
      with != nullptr && with->type == Node::Type::kList)
    return with->error("`with` is read as a list", R"(quote it: with: "[masked]")");
  mask.preset = TRY(optional_pipeline_text(node, "preset"));
  mask.pattern = TRY(optional_pipeline_text(node, "pattern"));
  mask.with = TRY(optional_pipeline_text(node, "with"));
  step.when = TRY(optional_pipeline_text(node, "when"));
  const Node* const fields = node.find("field");
  if (fields == nullptr) return {};
  for (const Node& field :
       fields->type == Node::Type::kList ? std::span(fields->children) : std::span(fields, 1))
    mask.fields.push_back(TRY(pipeline_text(field)));
  return {};
}

Result<> read_route_step(const Node& node, StepSpec& step) {
  if (node.type != Node::Type::kMap || node.find("index") == nullptr)
    return node.error("a route needs an index",
                      "for example, route: {when: level=debug, index: debug}");
  TRY(node.allow_keys({"index", "when"}));
  step.text = TRY(optional_pipeline_text(node, "index"));
  step.when = TRY(optional_pipeline_text(node, "when"));
  return {};
}

Result<StepSpec> read_pipeline_step(const Node& item) {
  if (item.type == Node::Type::kMap)
    TRY(item.allow_keys({"parse", "run", "mask", "drop", "route"}));
  if (item.type != Node::Type::kMap || item.children.size() != 1)
    return item.error("a step is one of parse, run, mask, drop and route",
                      "start each step with a dash, as in `- mask: email`");
  const Node& node = item.children.front();
  StepSpec step;
  if (node.key == "mask") {
    step.kind = StepSpec::Kind::kMask;
    TRY(read_mask_step(node, step));
  } else if (node.key == "route") {
    step.kind = StepSpec::Kind::kRoute;
    TRY(read_route_step(node, step));
  } else if (node.key == "drop") {
    step = {.kind = StepSpec::Kind::kDrop, .when = TRY(pipeline_text(node))};
  } else {
    step = {.kind = node.key == "run" ? StepSpec::Kind::kRun : StepSpec::Kind::kParse,
            .text = TRY(pipeline_text(node))};
  }
  return step;
}

Result<pipelines::Spec> read_pipeline_tree(const Node& root) {
  TRY(root.allow_keys({"pipeline", "description", "match", "steps"}));
  pipelines::Spec spec{.name = TRY(optional_pipeline_text(root, "pipeline")),
                       .match = TRY(optional_pipeline_text(root, "match"))};
  const Node* const steps = root.find("steps");
  if (steps == nullptr || steps->type != Node::Type::kList || steps->children.empty())
    return (steps == nullptr ? root : *steps)
        .error("a pipeline needs a list of `steps`", "for example, steps: [{mask: email}]");
  if (steps->children.size() > pipelines::kStepsMax)
    return steps->error("too many steps", fmt::format("use at most {}", pipelines::kStepsMax));
  for (const Node& item : steps->children) spec.steps.push_back(TRY(read_pipeline_step(item)));
  return spec;
}

void warn_of_computed_field(const Node& node, const std::string& text, Warnings& warnings) {
  const std::string_view name = event::computed_field_in(text);
  if (name.empty()) return;
  warnings.push_back(
      {fmt::format(
           "a pipeline reads only an event's own {}, never the computed one; use {} instead", name,
           name == event::kComputedError     ? "`_level>=error OR status>=500`"
           : name == event::kComputedService ? "the shipper's field, such as `service`,"
                                             : "`message` or `_raw`"),
       node.line});
}

Result<> check_pipeline(const Node& root, Warnings& warnings) {
  const pipelines::Spec spec = TRY(read_pipeline_tree(root));
  if (const Node* const match = root.find("match")) {
    TRY(match->located(pipelines::Condition::compile(spec.match, 0)));
    warn_of_computed_field(*match, spec.match, warnings);
  }
  for (std::size_t i = 0; i < spec.steps.size(); ++i) {
    const Node& node = root.find("steps")->children[i];
    const StepSpec& step = spec.steps[i];
    TRY(node.located(pipelines::Condition::compile(step.when, 0)));
    TRY(node.located(pipelines::make_step(step, {.only_checks = true})));
    warn_of_computed_field(node, step.when + " " + step.text, warnings);
    if (step.kind == StepSpec::Kind::kDrop && step.when == "*" && spec.match.empty())
      warnings.push_back({"this drops every event", node.line});
  }
  return {};
}

bool step_needs_level_11(const StepSpec& step) {
  if (step.kind != StepSpec::Kind::kRun)
    return step.kind == StepSpec::Kind::kRoute && step.text.contains("{{");
  const Result<spl2::Query> commands = pipelines::parse_commands(step.text);
  return commands && commands->needs >= base::FeatureLevel::kLevel11;
}

Result<Effects> preview_pipelines(const Proposal& proposal) {
  if (proposal.state.feature_level < base::FeatureLevel::kLevel11)
    for (const pipelines::Spec& spec : TRY(stored_pipelines(proposal.after)))
      if (std::ranges::any_of(spec.steps, step_needs_level_11))
        return Error{ErrorCode::kConflict, "not all nodes can run pipeline '" + spec.name + "' yet",
                     "finish the upgrade; `lynxdb status` shows what holds the feature level back"};
  if (proposal.after.list(kPipelineKind.name).size() <= pipelines::kPipelinesMax) return Effects{};
  return Error{ErrorCode::kConflict,
               fmt::format("there can be at most {} pipelines", pipelines::kPipelinesMax),
               "combine some, or delete those that are unused"};
}

}  // namespace

// Reading needs an admin too, because a mask may spell out its secret.
const Kind kPipelineKind = {.name = "pipeline",
                            .read = auth::Permission::kCluster,
                            .check = check_pipeline,
                            .preview = preview_pipelines};

Result<pipelines::Spec> read_pipeline(std::string_view text) {
  return read_pipeline_tree(TRY(parse_document(text)));
}

Result<std::vector<pipelines::Spec>> stored_pipelines(const metadata::Records& records) {
  std::vector<pipelines::Spec> specs;
  for (const metadata::RecordPtr& record : records.list(kPipelineKind.name)) {
    Result<pipelines::Spec> spec = read_pipeline(record->body);
    if (!spec) return std::move(spec).error().in("pipeline '" + record->name + "'");
    specs.emplace_back(*std::move(spec)).revision = record->revision;
  }
  return specs;
}

}  // namespace lynxdb::catalog
