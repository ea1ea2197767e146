// Sets up a ResumableReader from the command line: where its progress is kept, and its lock.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cli/resume/resumable_reader.h"
#include "cli/session.h"
#include "platform/io/directory_lock.h"

namespace lynxdb::cli {

struct ResumeFlags {
  std::optional<std::string> state_directory;
  std::optional<std::string> unconfirmed;
};

struct ResumeJob {
  io::DirectoryLock lock;
  ResumableReader::Options options;  // The caller adds `attempt` and `await_retry`.
};

// --state-dir, or else ~/.local/state/lynxdb/KIND. Errors: kInvalidArgument.
Result<std::string> state_directory(const Session& session, std::string_view kind);

// --unconfirmed.
void declare_unconfirmed_flag(FlagSet& flags, Arguments& arguments);

// Locks a private directory that is named by a hash of `identity`, below state_directory().
// Errors: kConflict if the job is running, kInvalidArgument, kIo.
Result<ResumeJob> open_resume_job(const Session& session, std::string_view kind,
                                  std::string_view identity);

}  // namespace lynxdb::cli
