#include "node/cluster/gathering_reader.h"

#include <algorithm>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "node/skipped_segments.h"
#include "node/storage_options.h"
#include "node/view_visibility.h"
#include "platform/base/runtime.h"
#include "query/distributed/picture_source.h"
#include "query/scan/store_parts.h"
#include "query/scan/store_source.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

class GatheredView final : public queries::QueryView {
 public:
  GatheredView(std::shared_ptr<distributed::Picture> picture,
               std::unique_ptr<SkippedSegments> skipped)
      : picture_(std::move(picture)), skipped_(std::move(skipped)) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    if (skipped_ != nullptr) skipped_->note_scan(names, request);
    return distributed::open_picture(picture_, names, request, execution);
  }

  const event::ScanCounters& counters() const override { return picture_->counters(); }
  std::map<std::string, event::NodeWork> work() const override { return picture_->work(); }

  std::vector<std::string> indexes() const override {
    if (skipped_ != nullptr) return skipped_->indexes_with(picture_->indexes());
    return {picture_->indexes().begin(), picture_->indexes().end()};
  }
  query::LogPosition log_end() const override { return picture_->log_end(); }
  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request) const override {
    query::Hints ignored;
    return scan::sizes_of(scan::wanted_segments(
        picture_->local(), scan::select_indexes(picture_->indexes(), names, ignored), request));
  }
  bool spreads() const override { return true; }
  std::vector<event::MissingEvents> missing() const override {
    std::vector<event::MissingEvents> all = picture_->missing();
    if (skipped_ != nullptr)
      for (event::MissingEvents& each : skipped_->missing()) all.push_back(std::move(each));
    return all;
  }
  const metadata::State* state() const override { return &picture_->state(); }

 private:
  const std::shared_ptr<distributed::Picture> picture_;
  const std::unique_ptr<SkippedSegments> skipped_;
};

}  // namespace

GatheringReader::GatheringReader(cluster::ClusterReader& reader, storage::Store& store,
                                 scan::SegmentOpener& segments, const config::ServerConfig& config)
    : reader_(reader),
      store_(store),
      segments_(segments),
      nodes_(reader),
      own_name_(config.cluster.node_id),
      timeout_(in_ms(config.cluster.shard_query_timeout)) {}

Result<std::shared_ptr<queries::QueryView>> GatheringReader::view_with(
    const queries::ViewOptions& options) {
  const auto now = base::steady_now();
  milliseconds timeout = timeout_;
  if (options.deadline != Steady::time_point::max()) {
    const auto left = std::chrono::duration_cast<milliseconds>(options.deadline - now);
    // Who takes less than everything wants to have it while there is time to read it.
    timeout = std::min(timeout, options.partial_results ? left / 3 : left);
  }
  auto picture = TRY(reader_.read(now + timeout, options.partial_results, options.wanted_from));
  TRY(metadata::check_hiding_records(*picture.state));
  std::vector<storage::TailBatchPtr> own;
  for (const cluster::LeaderTail& tail : picture.tails)
    if (tail.is_own) own = tail.hold.batches;
  storage::ReadView local = with_visibility(store_.view_of(picture.state, std::move(own)), options);
  auto skipped = options.partial_results ? skip_damaged_segments(local, segments_) : nullptr;
  distributed::PictureOptions how{.own_name = own_name_,
                                  .partial = options.partial_results,
                                  .lost_leader_timeout = timeout,
                                  .cache = options.cache};
  return std::shared_ptr<queries::QueryView>(std::make_shared<GatheredView>(
      std::make_shared<distributed::Picture>(std::move(picture), std::move(local), nodes_,
                                             segments_, std::move(how)),
      std::move(skipped)));
}

}  // namespace lynxdb::node
