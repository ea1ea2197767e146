// /api/v1/views (docs/guide/api-views.md).
#pragma once

#include "server/routes/routes.h"

namespace lynxdb::materializer {
class ViewService;
}  // namespace lynxdb::materializer

namespace lynxdb::server {

// The handlers run on Api::search_work, which must stop before `service` is destroyed.
void add_view_routes(Router& router, Api& api, materializer::ViewService& service);

}  // namespace lynxdb::server
