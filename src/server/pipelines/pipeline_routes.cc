// GET /api/v1/pipelines and POST /api/v1/pipelines/test.
#include <fmt/format.h>

#include <utility>

#include "data/event/json_object.h"
#include "ingest/pipelines/preview.h"
#include "server/query/internal_query.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/pipeline.h"
#include "services/rollout/pipeline_service.h"

namespace lynxdb::server {
namespace {

constexpr std::int64_t kTestedEventsMax = 1000;
constexpr std::size_t kTestedBytesMax = std::size_t{32} << 20U;

Result<Response> list_pipeline_steps(rollout::PipelineService& service) {
  const rollout::PipelineService::Status status = TRY(service.status());
  event::JsonObject out;
  out.name("steps");
  pipelines::write_counts(status.program ? status.program->specs() : std::vector<pipelines::Spec>(),
                          status.counts, out);
  out.name("problems")
      .strings(status.program ? status.program->problems() : std::vector<std::string>());
  event::JsonObject meta;
  meta.name("silent_nodes").strings(status.silent_nodes);
  return data_response(out.finish(), meta.finish());
}

struct PipelineTest {
  std::string definitions{};
  std::optional<std::string> events{};
  ingest::Origin origin{};
  std::int64_t limit = 20;
};

Result<PipelineTest> read_pipeline_test(std::string_view body) {
  static constexpr std::string_view kKnown[] = {"definitions", "events", "index", "source",
                                                "sourcetype",  "host",   "limit"};
  const auto members = TRY(event::read_known_members(body, kKnown));
  PipelineTest test;
  for (const event::JsonMember& member : members) {
    if (member.name == "limit") {
      test.limit = member.value.type() == event::Type::kInt ? member.value.as_int() : 0;
      if (test.limit >= 1 && test.limit <= kTestedEventsMax) continue;
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("limit must be from 1 to {}", kTestedEventsMax)};
    }
    const std::string text = TRY(member.string());
    if (member.name == "definitions") test.definitions = text;
    if (member.name == "events") test.events = text;
    if (member.name == "index") test.origin.index = text;
    if (member.name == "source") test.origin.source = text;
    if (member.name == "sourcetype") test.origin.sourcetype = text;
    if (member.name == "host") test.origin.host = text;
  }
  return test;
}

Result<pipelines::ProgramPtr> compile_tested(const std::string& text,
                                             const pipelines::Environment& environment) {
  const catalog::SourceFile file{"definitions", text};
  const catalog::CheckedFiles checked = check_files(catalog::builtin_kinds(), {&file, 1});
  if (!checked.errors.empty()) return checked.errors.front();
  std::vector<pipelines::Spec> specs;
  for (const catalog::Definition& definition : checked.definitions)
    if (definition.kind->name == catalog::kPipelineKind.name)
      specs.push_back(TRY(catalog::read_pipeline(definition.text)));
  if (specs.empty())
    return Error{ErrorCode::kInvalidArgument, "definitions has no pipeline",
                 "send the pipeline's YAML as a string"};
  return pipelines::Program::compile(std::move(specs), environment);
}

Result<std::vector<event::EventBatch>> recent_events_to_test(const PipelineTest& test,
                                                             queries::QueryContext& context) {
  std::string text =
      "FROM " + (test.origin.index.empty() ? "*" : queries::spl2_string(test.origin.index));
  for (const auto& [field, value] : {std::pair(event::kSource, test.origin.source),
                                     std::pair(event::kSourcetype, test.origin.sourcetype),
                                     std::pair(event::kHost, test.origin.host)})
    if (!value.empty()) text += fmt::format(" | search {}={}", field, queries::spl2_string(value));
  const auto running = TRY(context.start_text(fmt::format("{} | head {}", text, test.limit), {}));
  std::vector<event::EventBatch> batches;
  while (const std::optional<event::EventBatch> batch = TRY(running->next()))
    batches.push_back(event::compact(*batch));
  context.finished(*running);
  for (const event::EventBatch& batch : batches) context.count_returned(batch.rows());
  return batches;
}

Result<Response> test_pipelines(const Request& request, Api& api, queries::QueryContext& context) {
  PipelineTest test = TRY(read_pipeline_test(request.body_view()));
  std::vector<std::string> stored;
  for (const IndexStatus& index : api.store.status().indexes) stored.push_back(index.name);
  // A limit of its own, so that the test reserves nothing.
  ingest::IndexLimit indexes([&stored] { return stored; }, api.clock);
  pipelines::Environment environment = api.pipelines.environment();
  environment.indexes = &indexes;
  const pipelines::ProgramPtr program = TRY(compile_tested(test.definitions, environment));
  const std::vector<event::EventBatch> batches =
      TRY(test.events ? pipelines::parse_as_ingest(*test.events, test.origin, api.ingest.limits())
                      : recent_events_to_test(test, context));
  std::string data;
  event::JsonWriter out(data);
  pipelines::Counts counts;
  out.begin_object().name("events").begin_array();
  for (const event::EventBatch& batch : batches)
    pipelines::preview(*program, batch, counts, [&](const pipelines::EventPreview& event) {
      if (test.limit-- > 0 && data.size() < kTestedBytesMax) event.write(out);
    });
  pipelines::write_counts(program->specs(), counts, out.end_array().name("steps"));
  out.end_object();
  return data_response(data);
}

}  // namespace

void add_pipeline_routes(Router& router, Api& api) {
  const auto list = [&api](Exchange& /*exchange*/) { return list_pipeline_steps(api.pipelines); };
  const auto test = [&api](const ExchangePtr& exchange) {
    api.query.answer(exchange, [&api, exchange](queries::QueryContext& context) {
      Result<Response> response = test_pipelines(exchange->request(), api, context);
      return response ? *std::move(response) : request_failure(response.error());
    });
  };
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/pipelines",
              .needs = auth::Permission::kMonitor,
              .handler = api.inquiries.answering(list),
              .parameters = std::vector<std::string_view>()});
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/pipelines/test",
              .needs = auth::Permission::kCluster,
              .handler = test,
              .body_bytes_max = kSmallBodyBytes,
              .cancellable = true,
              .parameters = std::vector<std::string_view>(),
              .is_harmless = true});
}

}  // namespace lynxdb::server
