// The text of /metrics.
#pragma once

#include "platform/metrics/metrics_text.h"
#include "server/http/message.h"

namespace lynxdb::server {

struct Api;

// Without `shows_names` it leaves out the series that name indexes, sources, keys and pipelines.
Response metrics_response(Api& api, bool shows_names = true);
Response metrics_page(const metrics::MetricsText& text);

}  // namespace lynxdb::server
