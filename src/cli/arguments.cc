#include "cli/arguments.h"

namespace lynxdb::cli {

void declare_global_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--config", "PATH", arguments.config, "configuration file");
  flags.value("--server", "URL", arguments.server, "server to talk to");
  flags.value("--token", "KEY", arguments.token, "API key for the server");
  flags.value("--profile,-p", "NAME", arguments.profile, "named server from the configuration");
  flags.value("--format,-F", "F", arguments.format,
              "output: auto, json, ndjson, table, csv, tsv, raw, value");
  flags.toggle("--help,-h", arguments.help, "show this help");
  flags.toggle("--quiet,-q", arguments.quiet, "only data and errors");
  flags.toggle("--verbose,-v", arguments.verbose, "say more about what happens");
  flags.toggle("--no-stats", arguments.no_stats, "no statistics after the query");
  flags.toggle("--no-color", arguments.no_color, "no colours");
  flags.toggle("--debug", arguments.debug, "log to standard error");
  flags.toggle("--tls-skip-verify", arguments.tls_skip_verify,
               "accept any certificate of the server");
}

void declare_input_flags(FlagSet& flags, Arguments& arguments) {
  flags.list("--file,-f", "GLOB", arguments.files,
             "file or glob to read, - for standard input; repeatable");
  flags.value("--sourcetype", "NAME", arguments.sourcetype,
              "input format (json, syslog, clf, raw) or a label for the events");
  flags.toggle("--lines", arguments.lines, "each line is an event, also in stack traces");
  declare_time_field_flag(flags, arguments);
  flags.value("--since,-s", "TIME", arguments.since, "only events since then (15m, -1d, a date)");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
}

void declare_time_field_flag(FlagSet& flags, Arguments& arguments) {
  flags.list("--time-field", "NAME", arguments.time_fields,
             "field that is the time of an event, before all others; repeatable");
}

void declare_zone_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--tz", "ZONE", arguments.zone,
              "time zone of the query, and of times without one (Europe/Berlin, +02:00)");
}

void declare_repeated_query_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "_source of every event");
  flags.value("--timeout", "DURATION", arguments.timeout, "stop a query after this long");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory of a query before rows go to disk (default 1gb)");
  declare_zone_flag(flags, arguments);
}

void declare_run_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--output,-o", "FILE", arguments.output,
              "write the rows to a file, in the format that its ending names");
  flags.value("--timeout", "DURATION", arguments.timeout, "stop after this long, with exit code 5");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory before rows go to disk (default 1gb)");
  flags.toggle("--fail-on-empty", arguments.fail_on_empty, "exit code 6 when there are no rows");
  declare_zone_flag(flags, arguments);
}

void declare_query_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "_source of every event");
  declare_run_flags(flags, arguments);
  flags.toggle("--partial-results", arguments.partial_results,
               "of a cluster: answer without the partitions that nobody leads, and say so");
  flags.toggle("--explain", arguments.explain, "show the plan instead of running it");
  flags.choice("--analyze", {"basic", "full", "trace"}, arguments.analyze,
               "run it, then show what each step did");
}

}  // namespace lynxdb::cli
