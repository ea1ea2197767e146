// Applies the pipelines and the quotas to everything that a node ingests.
#pragma once

#include <optional>
#include <string_view>

#include "ingest/core/control.h"
#include "platform/base/limit_hits.h"
#include "services/metering/usage_service.h"
#include "services/rollout/pipeline_service.h"

namespace lynxdb::services {

// Thread-safe. Must outlive the ingester's workers.
class IngestControl final : public ingest::Control {
 public:
  IngestControl(rollout::PipelineService& pipelines, metering::UsageService& usage,
                base::LimitHits& limit_hits)
      : pipelines_(pipelines), usage_(usage), limit_hits_(limit_hits) {}

  std::optional<ingest::Refusal> process(ingest::IngestBatch& batch,
                                         const ingest::Origin& origin) override {
    return pipelines_.process(batch, origin);
  }
  std::optional<ingest::Refusal> admit(ingest::IngestBatch& batch,
                                       const ingest::Origin& origin) override {
    batch.limit_hits = &limit_hits_;
    return usage_.admit(batch, origin.key);
  }
  bool must_pause(std::string_view key) override { return usage_.must_pause(key); }
  bool may_wait() const override { return pipelines_.may_wait(); }

 private:
  rollout::PipelineService& pipelines_;
  metering::UsageService& usage_;
  base::LimitHits& limit_hits_;
};

}  // namespace lynxdb::services
