#include "server/metrics/limit_status.h"

#include <fmt/format.h>

#include "ingest/core/index_owner.h"

namespace lynxdb::server {

void write_limit_status(event::JsonWriter& out, std::span<const base::LimitHit> hits,
                        std::size_t indexes) {
  out.name("limits").begin_object().name("reached").begin_array();
  for (const base::LimitHit& hit : hits) {
    out.begin_object().member("limit", hit.limit).member("team", hit.tenant);
    out.member("count", hit.count).member("last_at", event::ValueView::timestamp(hit.last_ns));
    out.member("message", hit.message).end_object();
  }
  out.end_array().name("warnings").begin_array();
  if (indexes >= ingest::kIndexesMax)
    out.string(fmt::format(
        "there are {} indexes, and the limit is {}: only teams that have few can create more",
        indexes, ingest::kIndexesMax));
  for (const base::LimitHit& hit : hits)
    out.string(fmt::format("{} reached the limit {} {}: {}",
                           hit.tenant.empty() ? "unrestricted clients" : "team " + hit.tenant,
                           hit.limit, hit.count == 1 ? "once" : fmt::format("{} times", hit.count),
                           hit.message));
  out.end_array().end_object();
}

}  // namespace lynxdb::server
