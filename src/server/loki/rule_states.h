// The states of LogQL rules in the format of Prometheus' API, which Grafana reads.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/records.h"
#include "server/loki/parameters.h"
#include "services/catalog/kinds/loki_groups.h"

namespace lynxdb::server {

struct RulerGroup {
  metadata::RecordPtr record{};
  catalog::LokiPlace place{};
  catalog::Node tree{};  // As catalog::ruler_group() gives it.
};

// `states` is RuleList::rules. Errors: kInvalidArgument for a filter among the parameters.
Result<std::string> prometheus_rules_json(std::span<const RulerGroup> groups,
                                          std::string_view states,
                                          const LokiParameters& parameters);
std::string prometheus_alerts_json(std::span<const RulerGroup> groups, std::string_view states);

}  // namespace lynxdb::server
