// Every flag of every command, as parsed. A command declares those it takes (command.h).
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/arguments/flags.h"

namespace lynxdb::cli {

struct Arguments {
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
  std::optional<std::string> source;
  std::optional<std::string> sourcetype;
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
  bool fail_on_empty = false;
  bool explain = false;
  bool exact = false;
  bool stdio = false;
  std::optional<std::string> analyze;

  // How events are ingested.
  std::optional<std::string> index;
  std::optional<std::string> host;
  std::optional<std::string> batch_size;
  std::optional<std::string> delimiter;
  std::optional<std::string> transform;
  std::optional<std::string> state_directory;
  std::optional<std::string> unconfirmed;
  std::optional<std::string> match;
  std::optional<std::string> tenant;
  std::optional<std::string> ca_file;
  std::vector<std::string> excluded_files;

  // Keys, logins and profiles.
  std::optional<std::string> name;
  std::optional<std::string> description;
  std::optional<std::string> scope;
  std::optional<std::string> expires;
  std::optional<std::string> url;
  std::vector<std::string> indexes;
  std::vector<std::string> sources;
  std::vector<std::string> key_roles;
  std::vector<std::string> sign_in_groups;
  std::optional<std::string> team;
  std::optional<std::string> reassign;
  bool root = false;
  bool new_root_key = false;
  bool all = false;
  bool yes = false;

  // Alerts.
  std::optional<std::string> group;
  std::optional<std::string> history_limit;
  std::optional<std::string> silence_for;
  std::optional<std::string> expect;

  // Backups.
  std::optional<std::string> backup_id;
  std::optional<std::string> keep;
  std::optional<std::string> endpoint;
  std::optional<std::string> region;
  std::optional<std::string> repair;
  bool finish = false;
  bool quick = false;
  bool bundle = false;
  std::optional<std::string> find_text;

  // Deletes.
  bool undo = false;
  bool wait_for_erasure = false;

  // Of single commands.
  std::optional<std::string> ago;
  std::optional<std::string> every;
  std::optional<std::string> status;
  std::optional<std::string> start;
  bool follow = false;
  std::optional<std::string> rate;
  std::optional<std::string> nodes;
  std::optional<std::string> directory;
  std::optional<std::string> port;
  bool system = false;
  bool accept_log_damage = false;
  std::vector<std::string> dropped_segments;
  std::vector<std::pair<std::string, std::string>> overrides;  // `--section.key value`, in order.
  bool values = false;
  std::optional<std::string> prefix;
  std::optional<std::string> events;
  bool under_replicated = false;
  bool partial_results = false;
  bool no_cache = false;
  std::vector<std::string> filters;
  std::vector<std::string> variables;
  bool dry_run = false;
  bool force = false;
  bool prune = false;
  bool shared = false;
  std::optional<std::string> table_audience;
  bool cancel = false;
  bool wait_for_drain = false;
  bool ignore_missing = false;
  bool accept_loss = false;
  bool with_keys = false;
  std::optional<std::string> node;
  std::optional<std::string> replication_factor;
  std::optional<std::string> min_isr;
  std::optional<std::string> retention;
  std::optional<std::string> max_size;
  std::optional<std::string> max_groups;
  std::optional<std::string> ingest_rate;
  std::optional<std::string> daily_bytes;
  std::optional<std::string> over_limit;
  std::optional<std::string> index_group_by;
  bool now = false;
  bool refused = false;
  std::optional<std::string> usage_by;
  std::optional<std::string> usage_key;
  std::optional<std::string> shown_rows;
  bool quotas = false;
  bool man = false;
  bool short_version = false;
  bool json_version = false;

  std::vector<std::string> positionals;
};

void declare_global_flags(FlagSet& flags, Arguments& arguments);
// --file, --sourcetype, --time-field, --since, --from, --to.
void declare_input_flags(FlagSet& flags, Arguments& arguments);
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
