#include "cli/arguments/arguments.h"

#include <fmt/format.h>

#include "platform/base/numbers.h"
#include "platform/base/units.h"

namespace lynxdb::cli {

Result<std::uint64_t> number_flag(const std::optional<std::string>& text, std::string_view flag,
                                  std::uint64_t usual, std::uint64_t least, std::uint64_t most) {
  if (!text) return usual;
  std::uint64_t value = 0;
  if (base::read_number(*text, value) && value >= least && value <= most) return value;
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("{} must be a number from {} to {}, not '{}'", flag, least, most, *text)};
}

Result<std::chrono::milliseconds> time_limit(const Arguments& arguments,
                                             std::chrono::milliseconds usual) {
  if (!arguments.timeout) return usual;
  auto limit = base::parse_duration_setting(*arguments.timeout);
  if (!limit) return std::move(limit).error().in("--timeout");
  return std::chrono::ceil<std::chrono::milliseconds>(*limit);
}

void declare_global_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--config", "PATH", arguments.config, "path to the configuration file");
  flags.value("--server", "URL", arguments.server, "URL of the server");
  flags.value("--token", "KEY", arguments.token, "API key for the server");
  flags.value("--profile,-p", "NAME", arguments.profile,
              "use a server profile from the configuration");
  flags.value("--format,-F", "F", arguments.format,
              "output format: auto, json, ndjson, table, csv, tsv, raw, value");
  flags.toggle("--escape-formulas", arguments.escape_formulas,
               "csv, tsv: put ' before text that a spreadsheet would run");
  flags.toggle("--help,-h", arguments.help, "show this help");
  flags.toggle("--quiet,-q", arguments.quiet, "print only results and errors");
  flags.toggle("--verbose,-v", arguments.verbose, "print more detail");
  flags.toggle("--no-stats", arguments.no_stats, "omit the statistics after a query");
  flags.toggle("--no-color", arguments.no_color, "disable coloured output");
  flags.toggle("--debug", arguments.debug, "write debug logs to standard error");
  flags.toggle("--tls-skip-verify", arguments.tls_skip_verify,
               "do not verify the server's TLS certificate");
}

void declare_input_flags(FlagSet& flags, Arguments& arguments) {
  flags.list("--file,-f", "GLOB", arguments.files,
             "file or glob to read, - for standard input; repeatable");
  flags.value("--sourcetype", "NAME", arguments.sourcetype,
              "input format (json, syslog, clf, raw) or a label for the events");
  flags.toggle("--lines", arguments.lines,
               "treat each line as one event; do not join stack traces");
  declare_encoding_flag(flags, arguments);
  declare_time_field_flag(flags, arguments);
  flags.value("--lookup-dir", "DIR", arguments.lookup_directory,
              "directory of the CSV files for lookups (default: the current one)");
  flags.value("--geoip", "FILE", arguments.geoip_file, "MaxMind City database for iplocation");
  flags.value("--since,-s", "TIME", arguments.since,
              "start of the time range (15m, -1d or a date)");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
}

void declare_encoding_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--encoding", "NAME", arguments.encoding,
              "encoding of the logs, such as GBK or Shift_JIS (default UTF-8)");
}

void declare_time_field_flag(FlagSet& flags, Arguments& arguments) {
  flags.list("--time-field", "NAME", arguments.time_fields,
             "take the event time from this field; repeatable");
}

void declare_team_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--team", "NAME", arguments.team, "the team that owns it, if that is not clear");
}

void declare_zone_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--tz", "ZONE", arguments.zone,
              "time zone for the query and for zoneless timestamps (Europe/Berlin, +02:00)");
}

void declare_dialect_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--dialect", "NAME", arguments.dialect,
              "splunk: read the query as Splunk does; logql: the query is LogQL");
}

void declare_language_flags(FlagSet& flags, Arguments& arguments) {
  declare_dialect_flag(flags, arguments);
  flags.list("--definitions", "PATH", arguments.definitions,
             "macros and event types for queries on files; repeatable");
}

void declare_repeated_query_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "set _source on every event");
  flags.value("--timeout", "DURATION", arguments.timeout, "time limit for each query");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory limit per query before spilling to disk (default 1gb)");
  declare_zone_flag(flags, arguments);
  declare_language_flags(flags, arguments);
}

void declare_run_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--output,-o", "FILE", arguments.output,
              "write results to a file; its extension selects the format");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "time limit; exit with code 5 when it is exceeded");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory limit before spilling to disk (default 1gb)");
  flags.toggle("--fail-on-empty", arguments.fail_on_empty,
               "exit with code 6 if there are no results");
  declare_zone_flag(flags, arguments);
  declare_language_flags(flags, arguments);
}

void declare_query_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "set _source on every event");
  declare_run_flags(flags, arguments);
  flags.toggle("--partial-results", arguments.partial_results,
               "in a cluster, skip unavailable partitions with a warning");
  flags.toggle("--no-cache", arguments.no_cache, "do not use the server's result cache");
  flags.toggle("--yes", arguments.yes, "confirm a write that uses a stored text without an author");
  flags.toggle("--explain", arguments.explain, "show the query plan without running the query");
  flags.choice("--analyze", {"basic", "full", "trace"}, arguments.analyze,
               "run the query and show statistics for each step");
}

}  // namespace lynxdb::cli
