// GET /api/v1/pipelines and POST /api/v1/pipelines/test.
#pragma once

#include "server/pipelines/pipeline_service.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

void add_pipeline_routes(Router& router, Api& api, PipelineService& service);

}  // namespace lynxdb::server
