// Packs files that fit into one batch each into shared requests, called bundles. The server reads
// each with its own source and time (ingest/core/bundle_parser.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "cli/ingest/ingest_journal.h"
#include "cli/ingest/line_batches.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// Belongs to one thread. Errors are those of `send` and of the journal.
class FileBundles {
 public:
  struct File {
    LineBatch batch;         // With one entry in `files`.
    client::Headers labels;  // Without its source and time.
    // `key` is 0 if it cannot be resumed. For a new file, `bundle` is 0.
    progress::SentFile record;
  };
  // Calls IngestJournal::commit() once the server has answered. Skips a committed bundle
  // that has lost files.
  using Send = std::function<Result<>(client::Headers, LineBatch, std::uint64_t bundle)>;

  FileBundles(IngestJournal& journal, std::size_t lines_max, Send send)
      : journal_(journal), lines_max_(lines_max), send_(std::move(send)) {}

  // Whether to add the next small file. The first three go alone.
  bool takes_next() { return ++offered_ > 3; }
  // A file of an earlier bundle waits for the others of that one.
  Result<> add(File file);
  // Sends the new files.
  Result<> flush();
  // Sends the earlier bundles that have lost files.
  Result<> finish();

 private:
  Result<> send(std::vector<File> files);

  IngestJournal& journal_;
  const std::size_t lines_max_;
  const Send send_;
  std::size_t offered_ = 0;
  std::vector<File> files_;
  std::size_t lines_ = 0;
  std::size_t bytes_ = 0;
  std::map<std::uint64_t, std::vector<File>> earlier_;
  std::uint64_t last_earlier_ = 0;
};

}  // namespace lynxdb::cli
