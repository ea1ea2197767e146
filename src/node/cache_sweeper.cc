#include "node/cache_sweeper.h"

namespace lynxdb::node {

CacheSweeper::CacheSweeper(const metadata::MetadataStore& metadata, scan::SegmentOpener& segments,
                           std::chrono::nanoseconds ttl) {
  thread_.start([&metadata, &segments, ttl] {
    constexpr std::chrono::seconds kSweepInterval{5};
    // A node that is repairing its copy of the metadata has an empty state meanwhile.
    if (const metadata::StatePtr state = metadata.state(); !state->cluster_id.empty())
      segments.release_unlisted(state->segments);
    if (segments.remote() != nullptr && ttl.count() > 0)
      segments.remote()->cache().expire(kSweepInterval, ttl);
    return kSweepInterval;
  });
}

}  // namespace lynxdb::node
