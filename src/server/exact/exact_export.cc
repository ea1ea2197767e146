#include "server/exact/exact_export.h"

#include "data/event/attached_fields.h"
#include "data/input/exact_format.h"

namespace lynxdb::server {

query::OpenSource with_attached_names(queries::QueryContext& context) {
  return [&context](const std::vector<spl2::SourceName>& names, query::ScanRequest request,
                    query::Execution& execution) -> Result<query::SourcePtr> {
    if (request.all_fields) request.fields.emplace_back(event::kAttachedNames);
    return TRY(context.view())->open(names, request, execution);
  };
}

Result<std::uint64_t> write_exact_events(query::RunningQuery& running, output::OutputBuffer& out) {
  std::uint64_t events = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running.next())) {
    std::string lines;
    TRY(input::write_exact_lines(*batch, lines));
    out.append(lines);
    TRY(out.flush());
    events += batch->rows();
  }
  return events;
}

}  // namespace lynxdb::server
