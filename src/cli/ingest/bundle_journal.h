// Remembers which small files went into which bundle (file_bundles.h), so that a run that was cut
// short can repeat the bundles under their ids. Like IngestJournal, it
// forgets the files of a run that has come to its end.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::cli {

// Belongs to one thread. Only the files of interrupted runs are held in memory.
class BundleJournal {
 public:
  // As on disk, in the machine's byte order.
  struct Record {
    enum class Type : std::uint32_t { kFile = 1, kCommitted, kForgotten };
    Type type = Type::kFile;
    std::uint16_t position = 0;  // Among...
    std::uint16_t files = 0;     // ...so many of its bundle.
    std::uint64_t bundle = 0;
    std::uint64_t key = 0;  // Of the file and of how it is sent.
    std::uint64_t lines_hash = 0;
    std::uint64_t last_line = 0;
    std::int64_t begun_ns = 0;  // As in IngestJournal.
  };

  // Reads the journals whose processes have ended. Without a directory it remembers nothing.
  explicit BundleJournal(std::string directory);
  ~BundleJournal();
  BundleJournal(const BundleJournal&) = delete;
  BundleJournal& operator=(const BundleJournal&) = delete;

  // What an interrupted run has sent of this file, or null. The record now belongs to this run.
  const Record* take_earlier(std::uint64_t key);
  bool was_committed(std::uint64_t bundle) const { return bundles_.at(bundle).is_committed; }

  // Before a new bundle is sent. Errors: kIo.
  Result<> add(std::span<const Record> files);
  void commit(std::uint64_t bundle);
  // Before commit(), if the server has stored an earlier bundle without the files that this run has
  // not found. A later run must send those as new ones. Errors: kIo.
  Result<> forget_missing(std::uint64_t bundle);
  void complete();

 private:
  struct Log {
    std::string path;
    int descriptor = -1;
  };
  struct EarlierBundle {
    std::size_t log = 0;
    bool is_committed = false;
  };
  struct EarlierFile {
    Record record;
    bool is_taken = false;
  };

  void load(const std::string& path);

  const std::string directory_;
  std::vector<Log> logs_{1};  // The first is this run's.
  std::unordered_map<std::uint64_t, EarlierBundle> bundles_;
  std::unordered_multimap<std::uint64_t, EarlierFile> files_;
};

}  // namespace lynxdb::cli
