#include "services/catalog/computed_names.h"

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "data/event/common_fields.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::catalog {
namespace {

std::string_view level_10_name_in(std::string_view text, const Kind& kind) {
  const std::string lower = spl2::to_lower(text);
  for (const std::string_view function : {"toseconds", "tobytes"})
    if (lower.find(function) != std::string::npos) return function;
  return kind.name == "pipeline" ? "" : event::computed_field_in(text);
}

}  // namespace

Result<> check_computed_names(const Proposal& proposal, const Kind& kind) {
  if (proposal.state.feature_level >= base::FeatureLevel::kLevel10) return {};
  for (const metadata::RecordPtr& record : proposal.after.list(kind.name)) {
    const std::string_view name = level_10_name_in(record->body, kind);
    const auto before = proposal.state.records.find(kind.name, record->name);
    if (name.empty() || (before && !level_10_name_in(before->body, kind).empty())) continue;
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{} in '{}' needs feature level 10", name, record->name),
                 "upgrade all nodes; `lynxdb cluster status` shows what is blocking that level"};
  }
  return {};
}

}  // namespace lynxdb::catalog
