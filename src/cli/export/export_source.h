// The server's side of an export: one search, asked for period by period.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/backup/retrying_client.h"
#include "cli/export/export_folder.h"

namespace lynxdb::cli {

// Belongs to one thread. Never accepts a partial result. Errors: kUnavailable (try again),
// kOutOfBudget (try a shorter period), kForbidden, kParse (of the search) and kInvalidArgument.
class ExportSource {
 public:
  ExportSource(const client::HttpClient::Options& server, const export_state::Manifest& search)
      : search_(search), client_(server), short_calls_(server) {}

  // Fails unless the search treats each event on its own, whatever the period.
  Result<> check();
  // Of the indexes that it reads; at most a year. Call check() first.
  Result<std::chrono::seconds> shortest_retention();
  // For each day that has events in `period`, by the day's start.
  Result<std::map<std::int64_t, export_state::Tally>> tally(Period period);
  // The exact events, or the rows that `commands` make of them. Further errors: those of `on_line`.
  Result<> read(Period period, const OnExactLine& on_line, std::string_view commands = "");

 private:
  const export_state::Manifest search_;
  client::HttpClient client_;
  RetryingClient short_calls_;
  std::vector<std::string> indexes_{"*"};  // Patterns.
};

}  // namespace lynxdb::cli
