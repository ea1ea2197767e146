// Alert rules that the demo's logs set off within seconds.
#pragma once

#include "platform/base/result.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// Keeps a group named `demo` that is already there. Errors: those of the client; kUnavailable.
Result<> define_demo_alerts(client::HttpClient& client);

}  // namespace lynxdb::cli
