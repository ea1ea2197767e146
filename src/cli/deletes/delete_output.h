// What `lynxdb delete` and `lynxdb deletes` print. Arguments are the server's JSON.
#pragma once

#include <string>

#include "cli/remote/server_call.h"
#include "cli/session.h"

namespace lynxdb::cli {

struct DeleteFlags {
  bool undo = false;
  bool now = false;
  bool wait_for_erasure = false;
};

// Lines for people.
std::string delete_preview_text(const std::string& preview);
std::string delete_status_text(const std::string& entry);

// Prints a delete, with --wait only once it has finished. Gives the exit code.
int show_delete(const Session& session, ServerReply outcome);

}  // namespace lynxdb::cli
