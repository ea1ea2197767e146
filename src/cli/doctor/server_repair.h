// Chooses the repair for a running server. A pure function of its answers.
#pragma once

#include <optional>

#include "cli/doctor/report.h"

namespace lynxdb::cli::doctor {

// Of the problem that has to be solved first. Nothing if no repair command applies.
std::optional<node::Repair> repair_running_server(const ServerAnswers& server, bool has_backup);

// Whether the cluster's status shows partitions that take no events.
bool has_stopped_partitions(const std::string& cluster);

}  // namespace lynxdb::cli::doctor
