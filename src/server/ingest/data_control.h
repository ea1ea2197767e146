// A server's pipelines, usage counts and quotas, connected to its ingest, queries and routes.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "ingest/core/control.h"
#include "server/pipelines/pipeline_service.h"
#include "server/query/key_slots.h"
#include "server/server.h"
#include "server/usage/usage_service.h"

namespace lynxdb::server {

struct Api;  // server/routes/routes.h

// Thread-safe. Must outlive the ingester's workers and the query pool.
class DataControl final : public ingest::Control {
 public:
  DataControl(const config::ServerConfig& config, const ServerParts& parts, const ServerInfo& info);

  // Before the first request.
  void attach(Api& api);
  void reload(const config::ServerConfig& config) { pipelines_.reload(config); }
  // After the last request. Idempotent.
  void stop();

  std::optional<ingest::Refusal> process(ingest::IngestBatch& batch,
                                         const ingest::Origin& origin) override;
  std::optional<ingest::Refusal> admit(ingest::IngestBatch& batch,
                                       const ingest::Origin& origin) override;
  bool must_pause(std::string_view key) override;

  PipelineService& pipelines() { return pipelines_; }
  // Nullopt if the inquiry is about something else.
  std::optional<Result<std::string>> answer(const Inquiry& inquiry);
  void write_metrics(MetricsText& out);

 private:
  PipelineService pipelines_;
  UsageService usage_;
  KeySlots slots_;
};

}  // namespace lynxdb::server
