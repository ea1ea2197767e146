// The storage engine as the place where the server reads events.
#pragma once

#include "query/scan/segment_opener.h"
#include "services/queries/event_reader.h"
#include "storage/store/store.h"

namespace lynxdb::node {

// Thread-safe. Store and segments outlive it and the views it gave.
class StoreReader final : public queries::EventReader {
 public:
  StoreReader(storage::Store& store, scan::SegmentOpener& segments)
      : store_(store), segments_(segments) {}

  Result<std::shared_ptr<queries::QueryView>> view() override { return view_with({}); }
  Result<std::shared_ptr<queries::QueryView>> view_with(
      const queries::ViewOptions& options) override;
  query::ResultCache* result_cache() override { return &segments_.results(); }
  scan::SegmentOpener* segment_opener() override { return &segments_; }
  base::FeatureLevel feature_level() const override { return store_.feature_level(); }

 private:
  storage::Store& store_;
  scan::SegmentOpener& segments_;
};

}  // namespace lynxdb::node
