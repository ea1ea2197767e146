// Draws a panel as text: figures, sparklines, bars, tables and log lines.
#pragma once

#include <string>
#include <string_view>

#include "cli/session.h"
#include "services/dashboards/dashboard.h"

namespace lynxdb::cli {

// `result`: the panel's line of POST /query/batch.
std::string panel_text(const Session& session, const dashboards::Panel& panel,
                       std::string_view result);

// Bold on a terminal, and without control characters.
std::string heading_text(const Session& session, std::string_view text);

}  // namespace lynxdb::cli
