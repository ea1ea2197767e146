// The evaluator's state as JSON, metrics and problems.
#pragma once

#include <string>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/metrics/metrics_text.h"
#include "services/alerting/evaluator.h"

namespace lynxdb::alerting {

// The rule has not run for too long, without an error to explain it.
bool is_stalled(const EvaluatorStatus& status, const RuleSlot& slot);

// `viewer` is an encoded auth::Visibility, and empty for all rules.
std::vector<std::string> alert_problems(const EvaluatorStatus& status, const std::string& viewer);
// The `rules` of GET /api/v1/alerts.
std::string rules_json(const EvaluatorStatus& status, const std::string& viewer);

// The member `alerts` of GET /api/v1/status.
void write_alert_status(const EvaluatorStatus& status, event::JsonWriter& out);
void write_alert_metrics(const EvaluatorStatus& status, metrics::MetricsText& out);

}  // namespace lynxdb::alerting
