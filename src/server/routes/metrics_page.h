// The text of /metrics.
#pragma once

#include "platform/metrics/metrics_text.h"
#include "server/http/message.h"

namespace lynxdb::server {

struct Api;

Response metrics_response(Api& api);
Response metrics_page(const metrics::MetricsText& text);

}  // namespace lynxdb::server
