#include "server/exact/exact_export.h"

#include "data/event/attached_fields.h"

namespace lynxdb::server {

query::OpenSource with_attached_names(queries::QueryContext& context) {
  return [&context](const std::vector<spl2::SourceName>& names, query::ScanRequest request,
                    query::Execution& execution) -> Result<query::SourcePtr> {
    if (request.all_fields) request.fields.emplace_back(event::kAttachedNames);
    return TRY(context.view())->open(names, request, execution);
  };
}

}  // namespace lynxdb::server
