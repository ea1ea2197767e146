#include "services/catalog/computed_names.h"

#include <fmt/format.h>

#include "data/event/common_fields.h"

namespace lynxdb::catalog {

Result<> check_computed_names(const Proposal& proposal, const Kind& kind) {
  if (proposal.state.feature_level >= base::FeatureLevel::kLevel10) return {};
  for (const metadata::RecordPtr& record : proposal.after.list(kind.name)) {
    const std::string_view field = event::computed_field_in(record->body);
    const auto before = proposal.state.records.find(kind.name, record->name);
    if (field.empty() || (before && !event::computed_field_in(before->body).empty())) continue;
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} in '{}' needs feature level 10", field, record->name),
                 "upgrade all nodes; `lynxdb cluster status` shows what is blocking that level"};
  }
  return {};
}

}  // namespace lynxdb::catalog
