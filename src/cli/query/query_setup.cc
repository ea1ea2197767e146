#include "cli/query/query_setup.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "cli/arguments/time_range.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "cli/terminal/result_output.h"
#include "platform/base/clock.h"
#include "platform/base/machine_limits.h"
#include "platform/base/shortcuts.h"
#include "platform/base/units.h"
#include "platform/config/values.h"
#include "query/engine/parse_query.h"
#include "query/lookups/directory.h"
#include "services/catalog/kinds/macros.h"

namespace lynxdb::cli {
namespace {

Result<std::size_t> memory_limit(const Session& session) {
  constexpr std::size_t kUsual = std::size_t{1} << 30U;
  // Less than this and not even one batch fits.
  constexpr std::uint64_t kLeast = std::uint64_t{1} << 20U;
  if (!session.arguments.max_memory) return kUsual;
  auto bytes = base::parse_size_bytes(*session.arguments.max_memory);
  if (!bytes.has_value()) return std::move(bytes.error()).in("--max-memory");
  if (*bytes < kLeast)
    return Error{ErrorCode::kInvalidArgument, "--max-memory must be at least 1mb"};
  return static_cast<std::size_t>(*bytes);
}

Result<std::optional<std::chrono::milliseconds>> timeout(const Session& session) {
  const std::chrono::milliseconds limit = TRY(time_limit(session.arguments, {}));
  return limit.count() == 0 ? std::nullopt : std::optional(limit);
}

}  // namespace

bool asks_for_table(const spl2::Query& query) {
  return std::ranges::any_of(query.main->commands, [](const spl2::Command& command) {
    const auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
    return fields != nullptr && fields->table;
  });
}

Result<query::QueryOptions> query_options(const Session& session) {
  base::disable_shortcuts(
      config::split_list(session.settings.text("query.disabled_shortcuts", "")));
  query::QueryOptions options;
  TRY(chosen_dialect(session));
  options.now_ns = base::real_clock().wall_ns();
  options.memory_limit_bytes = TRY(memory_limit(session));
  options.timeout = TRY(timeout(session));
  options.threads = base::usable_cores();
  options.spill_directory = temporary_directory(session);
  options.spill_bytes_max =
      session.settings.bytes("query.max_temp_dir_size_bytes", options.spill_bytes_max);
  const config::Settings::Value* geoip = session.settings.find("geoip.city_file");
  options.tables = lookups::directory_tables(
      session.arguments.lookup_directory.value_or("."),
      session.arguments.geoip_file.value_or(geoip != nullptr ? geoip->text : ""));
  const TimeRange range = TRY(time_range(session, options.now_ns));
  options.from_ns = range.from_ns;
  options.to_ns = range.to_ns;
  return options;
}

Result<spl2::Dialect> chosen_dialect(const Session& session) {
  if (const auto dialect = spl2::dialect_named(session.arguments.dialect.value_or("")))
    return *dialect;
  return Error{ErrorCode::kInvalidArgument, "--dialect must be splunk, logql or lynxdb"};
}

spl2::ParseOptions remote_parse_options(const Session& session) {
  return {.zone = session.arguments.zone.value_or(""),
          .dialect = spl2::dialect_named(session.arguments.dialect.value_or(""))
                         .value_or(spl2::Dialect::kLynx)};
}

Result<spl2::ParseOptions> parse_options(const Session& session) {
  spl2::ParseOptions options = remote_parse_options(session);
  options.query_bytes_max = static_cast<std::size_t>(
      session.settings.bytes("query.max_query_length", options.query_bytes_max));
  if (const config::Settings::Value* labels = session.settings.find("loki.labels"))
    options.logql.labels = config::split_list(labels->text);
  const std::string series_max = session.settings.text("loki.max_series", "");
  std::from_chars(series_max.data(), series_max.data() + series_max.size(),
                  options.logql.series_max);
  if (options.dialect == spl2::Dialect::kLogql && !session.arguments.definitions.empty())
    return Error{ErrorCode::kInvalidArgument, "LogQL has no macros or event types",
                 "leave out --definitions"};
  std::vector<std::string> paths = session.arguments.definitions;
  if (paths.empty()) paths = config::split_list(session.settings.text("query.definitions", ""));
  if (paths.empty()) return options;
  const std::optional<DefinitionFiles> loaded = load_definitions(session.console, paths);
  if (!loaded) return Error{ErrorCode::kInvalidArgument, "the definitions could not be loaded"};
  options.definitions = catalog::query_definitions(loaded->definitions, nullptr);
  return options;
}

std::shared_ptr<const spl2::Query> parse_or_report(const Session& session, const std::string& text,
                                                   bool only_shown) {
  Result<spl2::ParseOptions> options = parse_options(session);
  if (!options) {
    session.console.error(options.error());
    return nullptr;
  }
  options->allows_undefined = only_shown;
  auto parsed = query::parse_query(text, *options);
  if (auto* query = std::get_if<spl2::Query>(&parsed))
    return std::make_shared<const spl2::Query>(std::move(*query));
  for (const spl2::ParseError& error : std::get<std::vector<spl2::ParseError>>(parsed))
    session.console.print(spl2::render_error(text, error));
  if (std::exchange(options->dialect, spl2::Dialect::kSplunk) == spl2::Dialect::kLynx &&
      std::holds_alternative<spl2::Query>(query::parse_query(text, *options)))
    session.console.hint("if this search comes from Splunk, add --dialect splunk");
  return nullptr;
}

int report_query_error(const Console& console, const Error& error, const std::string& text) {
  if (error.span)
    console.print(spl2::render_error(text, {*error.span, error.message, error.suggestion}));
  else
    console.error(error);
  return exit_code_of(error.code);
}

int report_early_end(const Session& session, bool interrupted) {
  const std::string limit = session.arguments.timeout.value_or("its time limit");
  session.console.error(interrupted ? "interrupted" : "query timed out after " + limit);
  return interrupted ? kExitInterrupted : kExitTimeout;
}

QueryWatch::Options watch_options(const Session& session,
                                  std::optional<std::chrono::milliseconds> timeout,
                                  ProgressLine& progress) {
  const auto before_exit = [&](bool interrupted) {
    progress.stop();
    report_early_end(session, interrupted);
  };
  return {.timeout = timeout, .on_tick = [&] { progress.draw(); }, .before_exit = before_exit};
}

}  // namespace lynxdb::cli
