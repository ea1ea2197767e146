// Documents of Elasticsearch as lines of JSON: bodies of its _bulk, and what elasticsearch-dump
// writes.
#pragma once

#include <memory>
#include <string>

#include "cli/import/converted_stream.h"
#include "cli/ingest/send_files.h"

namespace lynxdb::cli {

// The index that a document was in becomes its source, as for _bulk; without one it is
// `default_source`. Updates and deletions are refused, also as there. Lines that are no documents
// stay as they are.
class DocumentLines final : public ConvertedLines {
 public:
  DocumentLines(std::unique_ptr<query::ByteStream> input, std::string default_source,
                RefuseLine refuse);
  ~DocumentLines() override;

  // Whether a file that begins with this line holds such documents.
  static bool are_in(std::string_view first_line);

 private:
  struct Reader;

  Result<> take_lines(std::string_view lines, std::string& out) override;
  Result<> end_lines(std::string& out) override;

  std::unique_ptr<Reader> reader_;
};

}  // namespace lynxdb::cli
