// Connects to the log store that the command line names, and detects its kind.
#pragma once

#include <memory>
#include <string>

#include "cli/import/log_store.h"
#include "cli/session.h"

namespace lynxdb::cli {

struct StoreConnection {
  std::unique_ptr<LogStore> store;
  std::string product;  // "Loki", "Elasticsearch" or "OpenSearch".
  std::string url;      // Without credentials.
};

// The store never sees the key for LynxDB. Errors: kInvalidArgument, kForbidden, kUnavailable.
Result<StoreConnection> connect_to_store(const Session& session);

}  // namespace lynxdb::cli
