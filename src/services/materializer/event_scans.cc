#include "services/materializer/event_scans.h"

#include "platform/base/runtime.h"
#include "query/engine/shard.h"

namespace lynxdb::materializer {

Result<> scan_pinned_events(const std::shared_ptr<queries::QueryView>& events,
                            query::QueryOptions options, const views::Layout& root,
                            const views::EventScan& scan, const views::TakeGroups& take) {
  std::vector<spl2::SourceName> indexes;
  for (const std::string& index : events->indexes())
    if (root.reads(index)) indexes.push_back({.name = index, .span = {}});
  if (indexes.empty()) return {};

  options.newest_first = true;
  if (scan.range.from_ns != INT64_MIN) options.from_ns = scan.range.from_ns;
  if (scan.range.to_ns != INT64_MAX) options.to_ns = scan.range.to_ns;
  query::ScanRequest shard;
  shard.shard_text = root.shard_text;
  shard.level = root.level;
  const auto open = [&](const auto& /*names*/, query::ScanRequest request,
                        query::Execution& execution) {
    request.window = scan.window;
    request.level = shard.level;
    request.shard_text = shard.shard_text;
    request.query_from_ns = options.from_ns;
    request.query_to_ns = options.to_ns;
    return events->open(indexes, request, execution);
  };
  Result<> taken;
  const auto scanned = query::run_shard(shard, options, open, [&](const std::string& groups) {
    if (taken) taken = take(groups);
    return taken.has_value();
  });
  if (taken && !scanned) return scanned.error();
  return taken;
}

views::ScanEvents event_scans(queries::EventReader& reader, const query::QueryOptions& options) {
  return [&reader, options](const views::Layout& root, const views::EventScan& scan,
                            const views::TakeGroups& take) -> Result<> {
    queries::ViewOptions wanted{.wanted_from = scan.window.from,
                                .hidden = &scan.hidden,
                                .includes_expired = scan.includes_expired,
                                .border = scan.border};
    if (options.timeout) wanted.deadline = base::steady_now() + *options.timeout;
    const std::shared_ptr<queries::QueryView> events = TRY(reader.view_with(wanted));
    return scan_pinned_events(events, options, root, scan, take);
  };
}

}  // namespace lynxdb::materializer
