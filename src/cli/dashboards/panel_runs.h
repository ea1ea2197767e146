// Runs the panels of a dashboard, on a server or over files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/query/pipe_input.h"
#include "cli/session.h"
#include "services/dashboards/dashboard.h"
#include "services/dashboards/filters.h"

namespace lynxdb::cli {

struct DashboardsFlags {
  std::vector<std::string> filters;
  std::vector<std::string> variables;
};

struct PanelParameters {
  dashboards::Filters filters;
  spl2::Variables variables;
  spl2::Dialect dialect = spl2::Dialect::kLynx;
};

// From --filter and --var, over the dashboard's defaults. Errors: kInvalidArgument.
Result<PanelParameters> panel_parameters(const Arguments& arguments,
                                         const dashboards::Dashboard& dashboard);

struct PanelResults {
  // For each panel, its line of POST /query/batch; empty for a text panel.
  std::vector<std::string> lines{};
  std::string range{};  // For the heading.
  int exit_code = 0;    // Of a failure of the whole, which was reported.
};

PanelResults run_panels_on_server(const Session& session, const dashboards::Dashboard& dashboard,
                                  const PanelParameters& parameters);
// A file ends where its events end, so the dashboard's `since` does not apply.
PanelResults run_panels_on_files(const Session& session, const PipeInput& input,
                                 const dashboards::Dashboard& dashboard,
                                 const PanelParameters& parameters);

// Whether the query gives a row over the files. Empty if it fails, which the panels then report.
std::optional<bool> files_have_rows(const Session& session, const PipeInput& input,
                                    const std::string& text);

}  // namespace lynxdb::cli
