// Everything that is said on standard error: errors, hints, statistics, the log.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "platform/base/error.h"

namespace lynxdb::cli {

// Thread-safe: each message is one write. API keys in it are masked, and on a terminal its
// control characters are escaped.
class Console {
 public:
  struct Options {
    bool quiet = false;  // Only errors.
    bool verbose = false;
    bool debug = false;
    bool color = false;  // Standard error is a terminal that wants colours.
    // Gets the hints in the place of standard error, also when quiet. Must be thread-safe.
    std::function<void(std::string_view)> take_hint{};
  };
  Console() = default;
  explicit Console(Options options) : options_(std::move(options)) {}

  // "error: what", then "hint: what to do" if there is a suggestion.
  void error(const base::Error& error) const;
  void error(std::string_view message, std::string_view suggestion = "") const;
  void hint(std::string_view text) const;    // Not when quiet.
  void note(std::string_view text) const;    // As it stands; not when quiet.
  void detail(std::string_view text) const;  // Only when verbose or debug.
  void debug(std::string_view text) const;   // Only with --debug.
  void print(std::string_view text) const;   // As it stands, always.
  void prompt(std::string_view text) const;  // The same, without a line feed after it.
  // Asks, and reads the answer from standard input. False unless that is a terminal.
  bool ask(std::string_view question) const;
  // The same, but without a terminal it reports an error that names --yes.
  bool confirm(std::string_view question) const;

 private:
  Options options_;
};

// Writes to standard output: help texts and other data that is no query result. False (and an
// error message, but for a reader that left) when that fails.
// A terminal gets control characters as escapes.
bool print_data(const Console& console, std::string_view text);
// The same for text with our own colours, in which the ESC bytes of data are already escaped.
bool print_colored_data(const Console& console, std::string_view text);

// With control characters as escapes, except those in `kept`.
std::string visible_text(std::string_view text, std::string_view kept = "");
// `text` as it may be written to standard error: escaped if that is a terminal.
std::string for_standard_error(std::string_view text);
// Neither escapes nor masks. Failures are ignored.
void write_standard_error(std::string_view bytes);

}  // namespace lynxdb::cli
