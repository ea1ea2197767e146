// A parsed command line. The members are the flags that many commands share. Any other flag is in
// a struct of its command, which Arguments holds without knowing its type, and copies with itself.
#pragma once

#include <any>
#include <chrono>
#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments/flags.h"

namespace lynxdb::cli {

class Arguments {
 public:
  // Global: before or after the command.
  std::optional<std::string> config;
  std::optional<std::string> server;
  std::optional<std::string> token;
  std::optional<std::string> profile;
  std::optional<std::string> format;
  bool escape_formulas = false;
  bool help = false;
  bool quiet = false;
  bool verbose = false;
  bool no_stats = false;
  bool no_color = false;
  bool debug = false;
  bool tls_skip_verify = false;

  // What to read.
  std::vector<std::string> files;
  std::optional<std::string> index;
  std::optional<std::string> source;
  std::optional<std::string> sourcetype;
  std::optional<std::string> encoding;
  bool lines = false;
  std::vector<std::string> time_fields;
  std::optional<std::string> lookup_directory;
  std::optional<std::string> geoip_file;
  std::optional<std::string> since;
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::optional<std::string> zone;
  std::optional<std::string> dialect;
  std::vector<std::string> definitions;

  // How to run, where to write.
  std::optional<std::string> output;
  std::optional<std::string> timeout;
  std::optional<std::string> max_memory;
  std::optional<std::string> analyze;
  bool explain = false;
  bool fail_on_empty = false;
  bool partial_results = false;
  bool no_cache = false;

  // How to make a change.
  std::optional<std::string> team;
  bool dry_run = false;
  bool yes = false;

  std::vector<std::string> positionals;

  // The command's struct `Flags`, to bind flags to or to change. Made on first use; its address
  // stays the same.
  template <typename Flags>
  Flags& declare() {
    for (std::any& held : own_)
      if (auto* found = std::any_cast<Flags>(&held)) return *found;
    return own_.emplace_back().emplace<Flags>();
  }

  // The same struct, to read. If the command did not declare it, none of its flags is given.
  template <typename Flags>
  const Flags& own() const {
    for (const std::any& held : own_)
      if (const auto* found = std::any_cast<Flags>(&held)) return *found;
    static const Flags kNotGiven{};
    return kNotGiven;
  }

 private:
  std::list<std::any> own_;
};

// The value of a flag that takes a whole number. Errors: kInvalidArgument.
Result<std::uint64_t> number_flag(const std::optional<std::string>& text, std::string_view flag,
                                  std::uint64_t usual, std::uint64_t least, std::uint64_t most);
// --timeout, rounded up. Errors: kInvalidArgument.
Result<std::chrono::milliseconds> time_limit(const Arguments& arguments,
                                             std::chrono::milliseconds usual);

void declare_global_flags(FlagSet& flags, Arguments& arguments);
// --file, --sourcetype, --encoding, --time-field, --since, --from, --to.
void declare_input_flags(FlagSet& flags, Arguments& arguments);
void declare_encoding_flag(FlagSet& flags, Arguments& arguments);
void declare_time_field_flag(FlagSet& flags, Arguments& arguments);
// Of commands that run several queries over the same events: --source, --timeout, --max-memory,
// --tz beside those.
void declare_repeated_query_flags(FlagSet& flags, Arguments& arguments);
// --timeout, --max-memory, --output, --fail-on-empty, --tz.
void declare_run_flags(FlagSet& flags, Arguments& arguments);
// All that `query` and `run` take.
void declare_query_flags(FlagSet& flags, Arguments& arguments);
void declare_team_flag(FlagSet& flags, Arguments& arguments);
void declare_zone_flag(FlagSet& flags, Arguments& arguments);
void declare_dialect_flag(FlagSet& flags, Arguments& arguments);
// --dialect and --definitions.
void declare_language_flags(FlagSet& flags, Arguments& arguments);

}  // namespace lynxdb::cli
