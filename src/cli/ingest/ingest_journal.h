// Remembers under which batch ids files are being sent, alone or in bundles (file_bundles.h). A run
// that was cut short, even by kill -9, continues under the same ids, so the server stores nothing
// twice. A run that completes forgets its files, and sending them again stores them again.
//
// Each run writes one journal and keeps it locked. It reads those whose processes have ended.
#pragma once

#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "ingest/progress/progress_file.h"

namespace lynxdb::cli {

// Belongs to one thread. Only the files of interrupted runs are held in memory. Errors: those of
// progress_file.h.
class IngestJournal {
 public:
  struct Earlier {
    std::optional<progress::SentFile> alone;
    std::optional<progress::SentFile> bundled;  // Both if the file grew after its bundle was sent.
  };

  // If no journal can be created in `directory`, `warn` is called once and the run goes on without.
  IngestJournal(Result<std::string> directory, std::function<void(const std::string&)> warn)
      : directory_(std::move(directory)), warn_(std::move(warn)) {}

  // Before anything else. Also removes journals that are older than a day. Calls `warn` for each
  // that cannot be read; add() then refuses the file that it is named after.
  Result<> load();
  // What an interrupted run has sent of a file. That now belongs to this run.
  Earlier take(std::uint64_t key);
  bool was_committed(std::uint64_t bundle) const { return earlier_bundles_.at(bundle); }
  bool can_resume() const { return directory_.has_value(); }

  // Before the files are sent, and before a batch with a new end is.
  Result<> add(std::span<const progress::SentFile> files);
  // The server has the bundle. With `lacks_missing`, it has stored an earlier bundle without the
  // files that this run has not found, so a later run must send those as new ones.
  Result<> commit(std::uint64_t bundle, bool lacks_missing);
  Result<> complete();

 private:
  using Lock = std::shared_ptr<std::FILE>;
  struct EarlierFile {
    progress::SentFile file;
    bool is_taken = false;
  };

  // Calls `edit` for each journal that is not in use, and saves it if that returns true.
  Result<> edit_idle(const std::function<bool(const std::string& path, progress::Progress&)>& edit);
  Result<> create(const progress::Progress& first);
  // Removes the files that this run has taken, or those it has not, of one bundle or (0) of all.
  // False if there are none.
  bool forget(progress::Progress& journal, bool taken_ones, std::uint64_t bundle) const;

  Result<std::string> directory_;
  std::function<void(const std::string&)> warn_;
  std::string own_path_;
  Lock own_lock_;
  std::multimap<std::uint64_t, EarlierFile> earlier_;  // By key.
  std::map<std::uint64_t, bool> earlier_bundles_;      // Whether each is committed.
  std::map<std::string, Error> unreadable_;            // By name.
};

}  // namespace lynxdb::cli
