#include "server/ingest/data_control.h"

#include <utility>

#include "server/auth/gate.h"
#include "server/pipelines/pipeline_routes.h"
#include "server/usage/usage_reader.h"
#include "server/usage/usage_route.h"

namespace lynxdb::server {

DataControl::DataControl(const config::ServerConfig& config, const ServerParts& parts,
                         const ServerInfo& info)
    : pipelines_({parts.metadata, parts.clock, info.log, parts.catch_up, parts.ask_nodes}),
      usage_({parts.metadata, parts.clock, info.node_name, config.data_dir, info.log,
              parts.ask_nodes}),
      slots_(
          [this](const std::string& key) {
            return usage_.quotas().limit_of({usage::Subject::Kind::kKey, key}).queries;
          },
          parts.ask_nodes) {
  reload(config);
}

void DataControl::attach(Api& api) {
  pipelines_.start(*api.lookups);
  api.control = this;
  api.ingest.set_control(this);
  api.query.set_key_slots(&slots_);
  api.query.set_view_wrapper(
      [this](auto view) { return with_usage_index(std::move(view), usage_); });
  api.gate.authority().audit()->set_masker(pipelines_.message_masker());
  add_pipeline_routes(api.front.router(), api, pipelines_);
  add_usage_route(api.front.router(), api, usage_);
}

void DataControl::stop() {
  pipelines_.stop();
  usage_.stop();
}

std::optional<ingest::Refusal> DataControl::process(ingest::IngestBatch& batch,
                                                    const ingest::Origin& origin) {
  return pipelines_.process(batch, origin);
}

std::optional<ingest::Refusal> DataControl::admit(ingest::IngestBatch& batch,
                                                  const ingest::Origin& origin) {
  return usage_.admit(batch, origin.key);
}

bool DataControl::must_pause(std::string_view key) {
  const auto breach = usage_.quotas().check({usage::Subject::Kind::kKey, std::string(key)});
  return breach && !breach->drops;
}

std::optional<Result<std::string>> DataControl::answer(const Inquiry& inquiry) {
  using Verb = Inquiry::Verb;
  if (inquiry.verb == Verb::kPipelines) return pipelines_.answer(inquiry);
  if (inquiry.verb == Verb::kUsage || inquiry.verb == Verb::kQuotas) return usage_.answer(inquiry);
  if (inquiry.verb == Verb::kKeyQueries) return Result<std::string>(slots_.answer(inquiry));
  return std::nullopt;
}

void DataControl::write_metrics(MetricsText& out) {
  pipelines_.write_metrics(out);
  usage_.write_metrics(out);
}

}  // namespace lynxdb::server
