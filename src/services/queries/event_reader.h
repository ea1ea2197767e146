// Where the server reads events from: the storage engine, or a list in memory for tests.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "data/event/read_stats.h"
#include "platform/base/feature_level.h"
#include "platform/base/result.h"
#include "query/engine/engine.h"
#include "query/execution/cache_use.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::metadata {
struct DeleteFilter;
struct State;
}  // namespace lynxdb::metadata

namespace lynxdb::query {
class ResultCache;  // query/engine/cache/result_cache.h
}  // namespace lynxdb::query

namespace lynxdb::scan {
class SegmentOpener;
}  // namespace lynxdb::scan

namespace lynxdb::storage {
struct RetentionBorder;
}  // namespace lynxdb::storage

namespace lynxdb::queries {

struct ViewOptions {
  bool partial_results = false;  // Answer without what cannot be reached.
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
  // Events below these offsets may be left out: they will not be asked for.
  query::LogPosition wanted_from{};
  query::CacheUse cache = query::CacheUse::kOff;
  // For materialised views, as in views::EventScan. Null: all pending deletes hide their events.
  const std::vector<metadata::DeleteFilter>* hidden = nullptr;
  bool includes_expired = false;
  const storage::RetentionBorder* border = nullptr;  // Null: that of the present.
};

// What is stored at one moment; outlives every source opened from it. Thread-safe.
class QueryView {
 public:
  virtual ~QueryView() = default;

  // Rows newest first: `_time` descending, then as the spec of row order says.
  virtual Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                        const query::ScanRequest& request,
                                        query::Execution& execution) = 0;
  // What reading it came to so far, and which node of a cluster did what of it, by name.
  virtual const event::ScanCounters& counters() const = 0;
  virtual std::map<std::string, event::NodeWork> work() const { return {}; }
  // Names of indexes that hold events.
  virtual std::vector<std::string> indexes() const = 0;
  // Behind the last event of each partition (ScanRequest::window).
  virtual query::LogPosition log_end() const = 0;
  // Those that a scan would read, in any order (ScanRequest::segments).
  virtual std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                                   const query::ScanRequest& request) const = 0;
  // Whether other nodes do a part of the work (QueryOptions::describes_shards).
  virtual bool spreads() const { return false; }
  // Whose restrictions it applies; null if none. It decides which lookup tables a query sees.
  virtual const auth::Caller* caller() const { return nullptr; }
  // What the answers lack so far, by partition.
  virtual std::vector<event::MissingEvents> missing() const { return {}; }
  // The metadata that it pins, with no restrictions applied. Null if there are no segments.
  virtual const metadata::State* state() const { return nullptr; }
};

// Thread-safe.
class EventReader {
 public:
  virtual ~EventReader() = default;
  // Everything acknowledged before the call is in the view. Errors: kUnavailable, kIo.
  virtual Result<std::shared_ptr<QueryView>> view() = 0;
  // The same; on a single node nothing is out of reach.
  virtual Result<std::shared_ptr<QueryView>> view_with(const ViewOptions& /*options*/) {
    return view();
  }
  // Whose rules queries follow (spl2::ParseOptions).
  virtual base::FeatureLevel feature_level() const { return base::kNewestFeatureLevel; }
  // Those of this node; null if there are no segments.
  virtual query::ResultCache* result_cache() { return nullptr; }
  virtual scan::SegmentOpener* segment_opener() { return nullptr; }
};

}  // namespace lynxdb::queries
