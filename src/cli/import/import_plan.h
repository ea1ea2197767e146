// The command line of `lynxdb import URL`.
#pragma once

#include <chrono>
#include <string>

#include "cli/import/store_connection.h"
#include "cli/session.h"

namespace lynxdb::cli {

struct ImportPlan {
  StoreConnection from;
  Period range;
  client::HttpClient::Options server;
  std::size_t batch_events = 0;
  std::chrono::milliseconds retry_max{};
  std::string index;
  std::string sourcetype;  // The same for every range of this store and selection.
  std::string identity;    // The same for the same command, even if its range is relative.
  client::Headers labels;
};

void declare_history_flags(FlagSet& flags, Arguments& arguments);
// Whether there is a URL, or a flag that needs one.
bool asks_for_history(const Arguments& arguments);
// Errors: kInvalidArgument, and those of connect_to_store().
Result<ImportPlan> plan_import(const Session& session);

}  // namespace lynxdb::cli
