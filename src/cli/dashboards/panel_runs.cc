#include "cli/dashboards/panel_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "cli/exit_code.h"
#include "cli/query/query_setup.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "data/event/json_writer.h"
#include "platform/base/text.h"
#include "platform/client/server_error.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "server/query/batch_route.h"

namespace lynxdb::cli {
namespace {

constexpr std::uint64_t kPanelRowsMax = 1000;

Result<std::pair<std::string, spl2::Literal>> read_named_value(std::string_view flag,
                                                               const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos)
    return Error{ErrorCode::kInvalidArgument, fmt::format("invalid {} '{}'", flag, text),
                 fmt::format("write {} NAME=VALUE", flag)};
  return std::pair(text.substr(0, equals), dashboards::typed_value(text.substr(equals + 1)));
}

Result<std::string> panel_batch_body(const Session& session, const dashboards::Dashboard& dashboard,
                                     const PanelParameters& parameters) {
  const Arguments& arguments = session.arguments;
  event::JsonObject out;
  out.name("queries").begin_array();
  for (std::size_t i = 0; i < dashboard.panels.size(); ++i) {
    if (dashboard.panels[i].is_text()) continue;
    out.begin_object().member("id", std::to_string(i)).member("q", dashboard.panels[i].query);
    out.member("limit", kPanelRowsMax).end_object();
  }
  out.end_array().name("filters").begin_object();
  for (const auto& [field, values] : parameters.filters) {
    out.name(field).begin_array();
    for (const spl2::Literal& value : values) out.raw(dashboards::value_json(value));
    out.end_array();
  }
  out.end_object().name("variables").begin_object();
  for (const auto& [name, value] : parameters.variables)
    out.name(name).raw(dashboards::value_json(value));
  out.end_object();
  if (arguments.since || arguments.from || arguments.to) {
    for (const auto& [name, time] : TRY(remote_range(session))) out.member(name, time);
  } else if (dashboard.since != "all") {
    out.member("from", "-" + dashboard.since).member("to", "now");
  }
  if (arguments.zone) out.member("tz", *arguments.zone);
  if (parameters.dialect != spl2::Dialect::kLynx)
    out.member("dialect", spl2::dialect_name(parameters.dialect));
  if (arguments.no_cache) out.member("cache", false);
  return out.finish();
}

Result<client::Response> send_panel_batch(const Session& session, const std::string& body) {
  client::Request request{.method = "POST", .path = "/api/v1/query/batch", .body = body};
  request.headers.emplace_back("Content-Type", "application/json");
  request.total_max = TRY(query_options(session)).timeout.value_or(std::chrono::milliseconds(0));
  client::HttpClient client(TRY(client_options(session)));
  return client.send(request);
}

std::string panel_error_line(const std::string& message, const std::string& suggestion) {
  event::JsonObject out;
  out.name("error").begin_object().member("message", message);
  if (!suggestion.empty()) out.member("suggestion", suggestion);
  out.end_object();
  return out.finish();
}

void read_batch_lines(const Session& session, std::string_view body, PanelResults& results) {
  while (!body.empty()) {
    const std::string_view line = base::take_until(body, '\n');
    if (const std::string id = json_string_member(line, "id"); !id.empty()) {
      const std::size_t panel = std::strtoul(id.c_str(), nullptr, 10);
      if (panel < results.lines.size()) results.lines[panel] = line;
    } else if (const auto batch = json_member(line, "__batch")) {
      const std::string from = json_string_member(*batch, "from");
      const std::string to = json_string_member(*batch, "to");
      const auto seconds = [](const std::string& time) { return time.substr(0, 19) + "Z"; };
      results.range = (from.empty() ? "" : "from " + seconds(from) + " ") + "until " +
                      seconds(to.empty() ? json_string_member(*batch, "now") : to);
    } else if (json_member(json_member(line, "__meta").value_or("{}"), "partial")) {
      session.console.print("warning: the results are incomplete; some partitions are unavailable");
    }
  }
}

Result<std::shared_ptr<const spl2::Query>> parse_panel_query(const Session& session,
                                                             const std::string& text,
                                                             const PanelParameters& parameters) {
  spl2::ParseOptions options = TRY(parse_options(session));
  options.variables = parameters.variables;
  options.dialect = parameters.dialect;
  auto parsed = query::parse_query(text, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message, errors->front().suggestion};
  if (const spl2::Command* write = spl2::first_write(std::get<spl2::Query>(parsed)))
    return Error{ErrorCode::kInvalidArgument,
                 "a panel cannot run '" + write->name + "', which writes data"};
  return std::make_shared<const spl2::Query>(
      dashboards::with_filters(std::get<spl2::Query>(std::move(parsed)), parameters.filters));
}

Result<std::string> run_panel_on_files(const Session& session, const PipeInput& input,
                                       query::QueryOptions options, const std::string& text,
                                       const PanelParameters& parameters) {
  const auto query = TRY(parse_panel_query(session, text, parameters));
  TRY(query::yield_to_own_range(*query, options.now_ns, options.from_ns, options.to_ns));
  const auto running = TRY(query::start(query, options, open_pipe_input(input)));
  const queries::RowPage page = TRY(queries::read_page(*running, 0, kPanelRowsMax));
  std::string interval = running->fitted_span();
  if (interval.empty())
    interval = queries::timechart_interval(*query, *running, {options.from_ns, options.to_ns},
                                           options.now_ns);
  event::JsonObject out;
  TRY(server::write_panel_result(out, *query, running->result_type(), page, interval));
  out.name("meta")
      .begin_object()
      .name("hints")
      .strings(queries::all_hints(*query, *running))
      .end_object();
  return out.finish();
}

}  // namespace

Result<PanelParameters> panel_parameters(const Arguments& arguments,
                                         const dashboards::Dashboard& dashboard) {
  PanelParameters parameters{.filters = {}, .variables = dashboard.default_variables()};
  parameters.dialect =
      spl2::dialect_named(arguments.dialect.value_or("?")).value_or(dashboard.dialect);
  const auto& own = arguments.own<DashboardsFlags>();
  for (const std::string& text : own.filters) {
    auto filter = TRY(read_named_value("--filter", text));
    parameters.filters[filter.first].push_back(std::move(filter.second));
  }
  std::vector<std::string> names;
  for (const auto& [name, value] : parameters.variables) names.push_back(name);
  for (const std::string& text : own.variables) {
    auto variable = TRY(read_named_value("--var", text));
    if (!parameters.variables.contains(variable.first))
      return Error{ErrorCode::kInvalidArgument,
                   "the dashboard has no variable '" + variable.first + "'",
                   names.empty() ? "to select events by a field, use --filter"
                                 : fmt::format("its variables: {}", fmt::join(names, ", "))};
    parameters.variables[variable.first] = std::move(variable.second);
  }
  return parameters;
}

PanelResults run_panels_on_server(const Session& session, const dashboards::Dashboard& dashboard,
                                  const PanelParameters& parameters) {
  PanelResults results;
  for (const dashboards::Panel& panel : dashboard.panels)
    results.lines.push_back(panel.is_text() ? ""
                                            : panel_error_line("the server sent no result", ""));
  if (std::ranges::all_of(dashboard.panels, &dashboards::Panel::is_text)) return results;
  const Result<std::string> body = panel_batch_body(session, dashboard, parameters);
  if (!body) return {.exit_code = usage_error(session, body.error())};
  const Result<client::Response> response = send_panel_batch(session, *body);
  if (!response) return {.exit_code = report_failure(session.console, response.error())};
  if (!response->ok())
    return {.exit_code = report_refusal(session.console, client::read_server_error(*response), "")};
  read_batch_lines(session, response->body, results);
  return results;
}

PanelResults run_panels_on_files(const Session& session, const PipeInput& input,
                                 const dashboards::Dashboard& dashboard,
                                 const PanelParameters& parameters) {
  const Result<query::QueryOptions> options = query_options(session);
  if (!options) return {.exit_code = usage_error(session, options.error())};
  PanelResults results;
  for (const dashboards::Panel& panel : dashboard.panels) {
    const Result<std::string> line =
        panel.is_text() ? Result<std::string>(std::string())
                        : run_panel_on_files(session, input, *options, panel.query, parameters);
    results.lines.push_back(line ? *line
                                 : panel_error_line(line.error().message, line.error().suggestion));
  }
  return results;
}

std::optional<bool> files_have_rows(const Session& session, const PipeInput& input,
                                    const std::string& text) {
  const Result<query::QueryOptions> options = query_options(session);
  const auto query = parse_panel_query(session, text, {});
  if (!options || !query) return std::nullopt;
  const auto running = query::start(*query, *options, open_pipe_input(input));
  if (!running) return std::nullopt;
  const auto batch = (*running)->next();
  if (!batch) return std::nullopt;
  return batch->has_value();
}

}  // namespace lynxdb::cli
