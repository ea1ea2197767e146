// The results of aggregations.
//
// Each grouping is one query, which groups by its key and those around it. So counts are right for
// events with lists, and no figure is made from other figures. Filters are a query each.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "query/elastic/aggregations/aggregation.h"
#include "query/elastic/events.h"

namespace lynxdb::elastic {

// Of one search. Beyond them it ends with an error.
inline constexpr std::size_t kBucketsMax = 65'536;
inline constexpr std::size_t kGroupQueriesMax = 128;

struct Bucket;

struct BucketList {
  std::vector<Bucket> buckets;
  std::uint64_t total = 0;  // Also of buckets that were left out.
};

// Its vectors go with those of an Aggregations.
struct Bucket {
  event::Value key{};  // Of histograms: the place.
  std::uint64_t count = 0;
  std::vector<event::Value> cells{};
  std::vector<std::vector<TopMetrics::Row>> tops{};
  std::vector<BucketList> lists{};
};

// The bucket of all events that meet the condition. Its count is set if it is wanted. Errors:
// kInvalidArgument at the limits, those of `events`.
Result<Bucket> collect_buckets(const Aggregations& aggregations, const std::string& from_clause,
                               const Condition& condition, bool wants_count, Events& events);

// An object. `has_typed_keys`: "sterms#name". Errors: kInvalidArgument beyond kAnswerBytesMax.
Result<std::string> aggregations_json(const Aggregations& aggregations, const Bucket& all,
                                      bool has_typed_keys);

}  // namespace lynxdb::elastic
