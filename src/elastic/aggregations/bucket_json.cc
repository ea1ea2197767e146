// Buckets as answers show them.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "elastic/aggregations/buckets.h"

namespace lynxdb::elastic {
namespace {

void write_term(event::JsonWriter& out, const event::Value& key) {
  if (key.type() == event::Type::kBool)
    out.member("key", key.as_int()).member("key_as_string", event::text(key));
  else if (key.type() == event::Type::kTimestamp)
    out.member("key", key.as_int() / kNsPerMs)
        .member("key_as_string", DateFormat().write(key.as_int()));
  else
    out.member("key", key);
}

// Without the noise of binary fractions: three intervals of 0.1 are 0.3.
double histogram_key(const Grouping& grouping, std::int64_t place) {
  const double key = grouping.offset + static_cast<double>(place) * grouping.interval;
  if (key == std::round(key)) return key;
  return *Json{.scalar = fmt::format("{:.15g}", key)}.number();
}

void write_key(event::JsonWriter& out, const Grouping& grouping, const event::Value& key) {
  if (grouping.kind == Grouping::Kind::kTerms) write_term(out, key);
  if (grouping.kind == Grouping::Kind::kHistogram)
    out.member("key", histogram_key(grouping, key.as_int()));
  if (grouping.kind != Grouping::Kind::kDateHistogram) return;
  const std::int64_t ns = key.as_int() + grouping.shift_ns;
  out.member("key_as_string", grouping.format.write(ns)).member("key", ns / kNsPerMs);
}

void write_list(event::JsonWriter& out, const Grouping& grouping, const BucketList& list,
                bool has_typed_keys) {
  out.begin_object();
  if (grouping.kind == Grouping::Kind::kTerms) {
    std::uint64_t others = list.total;
    for (const Bucket& bucket : list.buckets) others -= bucket.count;
    out.member("doc_count_error_upper_bound", 0).member("sum_other_doc_count", others);
  }
  out.name("buckets");
  grouping.is_keyed ? out.begin_object() : out.begin_array();
  for (const Bucket& bucket : list.buckets) {
    if (grouping.is_keyed) out.name(bucket.key.as_string());
    write_key(out.begin_object(), grouping, bucket.key);
    out.member("doc_count", bucket.count);
    write_aggregations(out, grouping.inner, bucket, has_typed_keys);
    out.end_object();
  }
  grouping.is_keyed ? out.end_object() : out.end_array();
  out.end_object();
}

std::string_view type_of(const Grouping& grouping, const BucketList& list) {
  if (grouping.kind == Grouping::Kind::kDateHistogram) return "date_histogram";
  if (grouping.kind == Grouping::Kind::kHistogram) return "histogram";
  if (grouping.kind == Grouping::Kind::kFilters) return "filters";
  const auto has = [&](event::Type type) {
    return std::ranges::any_of(list.buckets, [&](const Bucket& b) { return b.key.type() == type; });
  };
  if (list.buckets.empty() || has(event::Type::kString)) return "sterms";
  return has(event::Type::kFloat) ? "dterms" : "lterms";
}

}  // namespace

void write_aggregations(event::JsonWriter& out, const Aggregations& aggregations,
                        const Bucket& bucket, bool has_typed_keys) {
  const auto named = [&](std::string_view type, const std::string& name) -> event::JsonWriter& {
    return out.name(has_typed_keys ? std::string(type) + "#" + name : name);
  };
  for (const Metric& metric : aggregations.metrics)
    metric.write(named(metric.type, metric.name), bucket.cells);
  for (std::size_t i = 0; i < aggregations.tops.size(); ++i)
    aggregations.tops[i].write(named("top_metrics", aggregations.tops[i].name), bucket.tops[i]);
  for (std::size_t i = 0; i < aggregations.groupings.size(); ++i) {
    const Grouping& grouping = aggregations.groupings[i];
    write_list(named(type_of(grouping, bucket.lists[i]), grouping.name), grouping, bucket.lists[i],
               has_typed_keys);
  }
}

}  // namespace lynxdb::elastic
