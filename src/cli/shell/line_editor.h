// Lines typed on a terminal: editing, history and completion, by libedit.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cli/shell/completion.h"
#include "cli/shell/query_reader.h"

namespace lynxdb::cli {

// One at a time; belongs to one thread. Reads standard input, writes to standard output.
class LineEditor {
 public:
  // Gets the line up to the cursor.
  using Complete = std::function<Completion(std::string_view before_cursor)>;

  explicit LineEditor(Complete complete);
  ~LineEditor();

  // Ctrl-C gives kInterrupted, Ctrl-D on an empty line kEnd.
  InputLine read(const std::string& prompt);
  // For the arrow keys and Ctrl-R.
  void remember(const std::string& entry);
  // Whether something was pasted behind the line that was read last.
  static bool has_more();

 private:
  struct Parts;
  const std::unique_ptr<Parts> parts_;
};

}  // namespace lynxdb::cli
