// Buckets as answers show them.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "query/elastic/aggregations/buckets.h"

namespace lynxdb::elastic {
namespace {

using Types = std::set<event::Type>;

bool is_number(event::Type type) {
  return type == event::Type::kInt || type == event::Type::kFloat;
}

bool is_text(const Types& types) {
  return types.contains(event::Type::kString) ||
         (types.size() > 1 && !std::ranges::all_of(types, is_number));
}

void write_term(event::JsonWriter& out, const event::Value& key, bool as_text) {
  if (as_text)
    out.member("key", event::text(key));
  else if (key.type() == event::Type::kBool)
    out.member("key", key.as_int()).member("key_as_string", event::text(key));
  else if (key.type() == event::Type::kTimestamp)
    out.member("key", key.as_int() / kNsPerMs)
        .member("key_as_string", DateFormat().write(key.as_int()));
  else if (key.type() == event::Type::kFloat)  // Grafana names no series after a decimal.
    out.member("key", key).member("key_as_string", event::text(key));
  else
    out.member("key", key);
}

// Without the noise of binary fractions: three intervals of 0.1 are 0.3.
double histogram_key(const Grouping& grouping, std::int64_t place) {
  const double key = grouping.offset + static_cast<double>(place) * grouping.interval;
  if (key == std::round(key)) return key;
  return *Json{.scalar = fmt::format("{:.15g}", key)}.number();
}

// In Elasticsearch a field has one type, and Grafana fails on a column that has two. So the terms
// of a grouping are all text if their types differ, and top metrics are all numbers if some are.
class BucketWriter {
 public:
  BucketWriter(std::string& text, bool has_typed_keys)
      : text_(text), out_(text), has_typed_keys_(has_typed_keys) {}

  Result<> write(const Aggregations& aggregations, const Bucket& all) {
    note_types(aggregations, all);
    out_.begin_object();
    TRY(write_inner(aggregations, all));
    out_.end_object();
    return {};
  }

 private:
  void note_types(const Aggregations& aggregations, const Bucket& bucket) {
    for (std::size_t i = 0; i < aggregations.tops.size(); ++i)
      for (const TopMetrics::Row& row : bucket.tops[i])
        for (std::size_t column = 1; column < row.size(); ++column)
          if (is_number(row[column].type())) number_columns_[&aggregations.tops[i]].insert(column);
    for (std::size_t i = 0; i < aggregations.groupings.size(); ++i) {
      const Grouping& grouping = aggregations.groupings[i];
      for (const Bucket& inner : bucket.lists[i].buckets) {
        key_types_[&grouping].insert(inner.key.type());
        note_types(grouping.inner, inner);
      }
    }
  }

  event::JsonWriter& named(std::string_view type, const std::string& name) {
    return out_.name(has_typed_keys_ ? std::string(type) + "#" + name : name);
  }

  // Each bucket repeats the names within it, so an answer can be far larger than its values.
  Result<> check_size() const {
    if (text_.size() <= kAnswerBytesMax) return {};
    return invalid(fmt::format("the buckets take more than {} MB", kAnswerBytesMax >> 20U),
                   "ask for fewer buckets or metrics");
  }

  Result<> write_inner(const Aggregations& aggregations, const Bucket& bucket) {
    for (const Metric& metric : aggregations.metrics)
      metric.write(named(metric.type, metric.name), bucket.cells);
    for (std::size_t i = 0; i < aggregations.tops.size(); ++i) {
      const TopMetrics& top = aggregations.tops[i];
      top.write(named("top_metrics", top.name), bucket.tops[i], number_columns_[&top]);
      TRY(check_size());
    }
    for (std::size_t i = 0; i < aggregations.groupings.size(); ++i)
      TRY(write_list(aggregations.groupings[i], bucket.lists[i]));
    return check_size();
  }

  Result<> write_list(const Grouping& grouping, const BucketList& list) {
    named(type_of(grouping), grouping.name).begin_object();
    if (grouping.kind == Grouping::Kind::kTerms) {
      std::uint64_t others = list.total;
      for (const Bucket& bucket : list.buckets) others -= bucket.count;
      out_.member("doc_count_error_upper_bound", 0).member("sum_other_doc_count", others);
    }
    out_.name("buckets");
    grouping.is_keyed ? out_.begin_object() : out_.begin_array();
    for (const Bucket& bucket : list.buckets) {
      if (grouping.is_keyed) out_.name(bucket.key.as_string());
      out_.begin_object();
      write_key(grouping, bucket.key);
      out_.member("doc_count", bucket.count);
      TRY(write_inner(grouping.inner, bucket));
      out_.end_object();
    }
    grouping.is_keyed ? out_.end_object() : out_.end_array();
    out_.end_object();
    return {};
  }

  void write_key(const Grouping& grouping, const event::Value& key) {
    if (grouping.kind == Grouping::Kind::kTerms)
      write_term(out_, key, is_text(key_types_[&grouping]));
    if (grouping.kind == Grouping::Kind::kHistogram)
      out_.member("key", histogram_key(grouping, key.as_int()));
    if (grouping.kind != Grouping::Kind::kDateHistogram) return;
    const std::int64_t ns = key.as_int() + grouping.shift_ns;
    out_.member("key_as_string", grouping.format.write(ns)).member("key", ns / kNsPerMs);
  }

  std::string_view type_of(const Grouping& grouping) {
    if (grouping.kind == Grouping::Kind::kDateHistogram) return "date_histogram";
    if (grouping.kind == Grouping::Kind::kHistogram) return "histogram";
    if (grouping.kind == Grouping::Kind::kFilters) return "filters";
    const Types& types = key_types_[&grouping];
    if (types.empty() || is_text(types)) return "sterms";
    return types.contains(event::Type::kFloat) ? "dterms" : "lterms";
  }

  const std::string& text_;
  event::JsonWriter out_;
  const bool has_typed_keys_;
  std::map<const Grouping*, Types> key_types_;
  std::map<const TopMetrics*, std::set<std::size_t>> number_columns_;
};

}  // namespace

Result<std::string> aggregations_json(const Aggregations& aggregations, const Bucket& all,
                                      bool has_typed_keys) {
  std::string text;
  TRY(BucketWriter(text, has_typed_keys).write(aggregations, all));
  return text;
}

}  // namespace lynxdb::elastic
