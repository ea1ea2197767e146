// Which buckets a grouping keeps, in which order, and how many there may be.
#pragma once

#include "query/elastic/aggregations/buckets.h"

namespace lynxdb::elastic {

// Fills the lists of one search, and keeps count of what they hold. Errors: kInvalidArgument.
class BucketLists {
 public:
  static Bucket empty_bucket(const Aggregations& inner, event::Value key);

  // Holds at most twice the grouping's size in a list.
  Result<> add(const Grouping& grouping, Bucket bucket, BucketList& list);
  // After the last: fills gaps, sorts and cuts.
  Result<> finish(const Grouping& grouping, BucketList& list);

  // For values that are kept elsewhere in buckets.
  Result<> hold(std::span<const event::Value> values);
  void release(std::span<const event::Value> values);

 private:
  Result<> fill_gaps(const Grouping& grouping, BucketList& list);
  void keep_first(const Grouping& grouping, BucketList& list);

  std::size_t buckets_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace lynxdb::elastic
