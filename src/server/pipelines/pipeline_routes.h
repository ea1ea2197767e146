// GET /api/v1/pipelines and POST /api/v1/pipelines/test.
#pragma once

#include "server/routes/routes.h"
#include "services/rollout/pipeline_service.h"

namespace lynxdb::server {

void add_pipeline_routes(Router& router, Api& api, rollout::PipelineService& service);

}  // namespace lynxdb::server
