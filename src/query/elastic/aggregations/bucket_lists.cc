#include "query/elastic/aggregations/bucket_lists.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "query/expression/buckets/time_bucket.h"

namespace lynxdb::elastic {
namespace {

std::size_t bytes_of(std::span<const event::Value> values) {
  std::size_t bytes = 0;
  for (const event::Value& value : values)
    bytes += sizeof(value) + value.as_string().size() + bytes_of(value.as_list());
  return bytes;
}

// Also what is still empty has a name and brackets in the answer.
std::size_t frame_bytes(const Bucket& bucket) {
  constexpr std::size_t kPartBytes = 300;
  return (bucket.tops.size() + bucket.lists.size()) * kPartBytes;
}

bool comes_first(const Grouping& grouping, const Bucket& a, const Bucket& b) {
  for (const Grouping::Order& order : grouping.order) {
    if (order.by == Grouping::Order::By::kKey) {
      if (const int sign = event::sort_compare(a.key, b.key))
        return (sign > 0) == order.is_descending;
    } else if (order.by == Grouping::Order::By::kCount) {
      if (a.count != b.count) return (a.count > b.count) == order.is_descending;
    } else {
      const Metric& metric = grouping.inner.metrics[order.metric];
      const std::optional<double> of_a = metric.figure(order.part, a.cells);
      const std::optional<double> of_b = metric.figure(order.part, b.cells);
      if (of_a != of_b) return of_a && (!of_b || (*of_a > *of_b) == order.is_descending);
    }
  }
  const int sign = event::sort_compare(a.key, b.key);
  return sign != 0 ? sign < 0 : event::text(a.key) < event::text(b.key);
}

}  // namespace

Bucket BucketLists::empty_bucket(const Aggregations& inner, event::Value key) {
  Bucket bucket{.key = std::move(key)};
  bucket.cells.resize(inner.cell_count());
  bucket.tops.resize(inner.tops.size());
  bucket.lists.resize(inner.groupings.size());
  return bucket;
}

Result<> BucketLists::hold(std::span<const event::Value> values) {
  bytes_ += bytes_of(values);
  if (bytes_ <= kAnswerBytesMax) return {};
  return invalid(fmt::format("the buckets take more than {} MB", kAnswerBytesMax >> 20U),
                 "ask for fewer buckets or metrics, or group by a field with shorter values");
}

void BucketLists::release(std::span<const event::Value> values) { bytes_ -= bytes_of(values); }

Result<> BucketLists::add(const Grouping& grouping, Bucket bucket, BucketList& list) {
  list.total += bucket.count;
  if (bucket.count < grouping.min_count) return {};
  if (list.buckets.size() < grouping.size && ++buckets_ > kBucketsMax)
    return invalid(fmt::format("the search makes more than {} buckets", kBucketsMax),
                   "use a longer interval, a shorter time range or a smaller size");
  bytes_ += frame_bytes(bucket);
  TRY(hold({&bucket.key, 1}));
  TRY(hold(bucket.cells));
  list.buckets.push_back(std::move(bucket));
  if (list.buckets.size() / 2 >= grouping.size) keep_first(grouping, list);
  return {};
}

void BucketLists::keep_first(const Grouping& grouping, BucketList& list) {
  std::ranges::sort(list.buckets,
                    [&](const Bucket& a, const Bucket& b) { return comes_first(grouping, a, b); });
  for (; list.buckets.size() > grouping.size; list.buckets.pop_back()) {
    bytes_ -= frame_bytes(list.buckets.back());
    release({&list.buckets.back().key, 1});
    release(list.buckets.back().cells);
  }
}

Result<> BucketLists::fill_gaps(const Grouping& grouping, BucketList& list) {
  std::set<std::int64_t> filled;
  for (const Bucket& bucket : list.buckets) filled.insert(bucket.key.as_int());
  std::optional<std::int64_t> place = grouping.first_place;
  std::optional<std::int64_t> last = grouping.last_place;
  if (!filled.empty()) {
    place = std::min(place.value_or(INT64_MAX), *filled.begin());
    last = std::max(last.value_or(INT64_MIN), *filled.rbegin());
  }
  while (place && last && *place <= *last) {
    if (!filled.contains(*place))
      TRY(add(grouping, empty_bucket(grouping.inner, event::Value::integer(*place)), list));
    place = grouping.kind == Grouping::Kind::kHistogram
                ? *place + 1
                : query::next_bucket(*place, grouping.span, grouping.zone);
  }
  return {};
}

Result<> BucketLists::finish(const Grouping& grouping, BucketList& list) {
  if (grouping.kind != Grouping::Kind::kTerms && grouping.min_count == 0)
    TRY(fill_gaps(grouping, list));
  keep_first(grouping, list);
  return {};
}

}  // namespace lynxdb::elastic
