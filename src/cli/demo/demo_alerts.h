// Alert rules that the demo's logs set off within seconds.
#pragma once

#include "base/result.h"
#include "client/http_client.h"

namespace lynxdb::cli {

// Keeps a group named `demo` that is already there. Errors: those of the client; kUnavailable.
Result<> define_demo_alerts(client::HttpClient& client);

}  // namespace lynxdb::cli
