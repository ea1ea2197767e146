// An upload of the journal, piece by piece, to the documents that a file of it gives.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "data/input/journal_export.h"
#include "ingest/core/document_parser.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::journal {

// Belongs to one thread at a time. An entry is given only when it is whole: half of one would keep
// the whole one out, which has the same cursor.
class Entries {
 public:
  // An entry beyond `line_bytes_max` is given only in part, but still too long to be stored.
  explicit Entries(std::size_t line_bytes_max) : export_(line_bytes_max) {}

  // The entries that end in `piece`, with their cursors as ids; valid until the next call. Any
  // bytes. What is no field becomes a document that is no object, for the store to refuse.
  // Errors: kParse when the upload does not begin as the export format does.
  Result<std::vector<ingest::Document>> take(std::string_view piece, bool is_last);
  // Frees them: the next piece may be long in coming.
  void let_go() { std::string().swap(lines_); }

  // After the last piece: it ended inside a field, and that entry is left out.
  bool is_cut() const { return export_.is_cut(); }
  // About what is kept of the entry that has not ended yet.
  std::size_t held_bytes() const;

 private:
  Result<> check_beginning(std::string_view piece);
  std::vector<ingest::Document> documents();

  input::JournalExport export_;
  std::size_t name_bytes_ = 0;  // Of the first field, while it lasts.
  bool has_begun_ = false;
  std::size_t given_bytes_ = 0;
  std::string lines_;
};

}  // namespace lynxdb::protocols::journal
