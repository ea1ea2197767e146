// Progress and exit codes of `backup`, `restore` and `verify`.
#pragma once

#include <cstdint>
#include <string>

#include "cli/session.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/periodic_thread.h"
#include "storage/backup/transfer.h"

namespace lynxdb::cli {

// Shows progress while it exists: in place on a terminal, otherwise as a line every 10 seconds.
class TransferDisplay {
 public:
  TransferDisplay(const Session& session, const std::string& verb,
                  const backup::Progress& progress);
  ~TransferDisplay() { stop(); }

  void stop();

 private:
  ProgressLine line_;
  base::PeriodicThread thread_;
};

// "1.5 GB"
std::string rounded_size_text(std::uint64_t bytes);

// Reports the error, if there is one.
int backup_exit_code(const Session& session, const Result<int>& outcome);

}  // namespace lynxdb::cli
