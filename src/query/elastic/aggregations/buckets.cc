#include "query/elastic/aggregations/buckets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <unordered_map>
#include <utility>

#include "query/elastic/aggregations/bucket_lists.h"

namespace lynxdb::elastic {
namespace {

// The buckets of one grouping, by the number of their parent and the text of their key.
struct KeyLevel {
  const Grouping* grouping;
  std::unordered_map<std::string, std::size_t> numbers{};
};

// The buckets whose insides are being collected, and the way to them from a row.
struct Scope {
  Condition condition;
  std::vector<const KeyLevel*> levels;
  std::vector<Bucket*> buckets;
};

// The key of the bucket that a query's key stands for; null: none.
event::Value bucket_key(const Grouping& grouping, event::ValueView key) {
  if (key.is_null() || grouping.kind == Grouping::Kind::kTerms) return key.to_value();
  if (grouping.kind == Grouping::Kind::kDateHistogram) return event::Value::integer(key.as_int());
  const double number =
      key.type() == event::Type::kInt ? static_cast<double>(key.as_int()) : key.as_float();
  return event::Value::integer(std::llround(std::clamp(number / grouping.interval, -1e18, 1e18)));
}

std::string level_entry(std::size_t parent, const event::Value& key) {
  return fmt::format("{}:{}", parent, event::text(key));
}

std::string key_column(std::size_t level) { return fmt::format("k{}", level); }

// The numbers of the buckets that a row belongs to: several where it has lists.
std::vector<std::size_t> buckets_of(const Scope& scope, const event::EventBatch& batch,
                                    std::size_t row) {
  std::vector<std::size_t> numbers{0};
  for (std::size_t i = 0; i < scope.levels.size(); ++i) {
    const KeyLevel& level = *scope.levels[i];
    const event::ValueView keys = batch.cell(own_column(key_column(i)), row);
    const bool is_list = keys.type() == event::Type::kList;
    std::vector<std::size_t> inner;
    for (std::size_t element = 0; element < (is_list ? keys.list_size() : 1); ++element) {
      const event::Value key = bucket_key(*level.grouping, is_list ? keys.list_at(element) : keys);
      for (const std::size_t parent : numbers)
        if (const auto found = level.numbers.find(level_entry(parent, key));
            !key.is_null() && found != level.numbers.end())
          inner.push_back(found->second);
    }
    std::ranges::sort(inner);
    inner.erase(std::unique(inner.begin(), inner.end()), inner.end());
    numbers = std::move(inner);
  }
  return numbers;
}

// "| stats count AS n, ... by ... AS k0"
std::string stats_commands(const Scope& scope, const Grouping* last, const Aggregations& inner) {
  std::string text;
  std::vector<std::string> keys;
  for (std::size_t i = 0; i < scope.levels.size() + (last != nullptr ? 1 : 0); ++i) {
    const GroupKey& key = (i < scope.levels.size() ? scope.levels[i]->grouping : last)->key;
    const std::string name = own_name(key_column(i));
    keys.push_back(key.bin_span.empty() ? key.expression + " AS " + name : name);
    if (!key.bin_span.empty())
      text +=
          fmt::format("| eval {0} = {1} | bin {0} span={2} ", name, key.expression, key.bin_span);
  }
  text += "| stats count AS " + own_name("n");
  for (const Metric& metric : inner.metrics)
    for (std::size_t i = 0; i < metric.aggregates.size(); ++i)
      text += fmt::format(", {} AS {}", metric.aggregates[i],
                          own_name(std::to_string(metric.first_cell + i)));
  return keys.empty() ? text : fmt::format("{} by {}", text, fmt::join(keys, ", "));
}

void take_figures(const event::EventBatch& batch, std::size_t row, Bucket& bucket) {
  bucket.count = static_cast<std::uint64_t>(batch.cell(own_column("n"), row).as_int());
  for (std::size_t i = 0; i < bucket.cells.size(); ++i)
    bucket.cells[i] = batch.cell(own_column(std::to_string(i)), row).to_value();
}

// "| eval k0 = ..., t0 = ... | table k0, t0"
std::string top_commands(const Scope& scope, const TopMetrics& top) {
  std::string text;
  std::vector<std::string> names;
  const auto add = [&](const std::string& column, const std::string& expression) {
    names.push_back(own_name(column));
    text += fmt::format("| eval {} = {} ", names.back(), expression);
  };
  for (std::size_t i = 0; i < scope.levels.size(); ++i) {
    const GroupKey& key = scope.levels[i]->grouping->key;
    add(key_column(i), key.expression);
    if (!key.bin_span.empty()) text += fmt::format("| bin {} span={} ", names.back(), key.bin_span);
  }
  for (std::size_t i = 0; i < top.expressions.size(); ++i)
    add(fmt::format("t{}", i), top.expressions[i]);
  return fmt::format("{}| table {}", text, fmt::join(names, ", "));
}

// Spares inner queries the groups of the terms that were left out.
Condition among_kept_terms(const Grouping& grouping, std::span<Bucket* const> kept) {
  constexpr std::size_t kBytesMax = 32U << 10U;
  if (grouping.stored_field.empty()) return {};
  std::set<std::string> values;
  std::size_t bytes = 0;
  for (const Bucket* bucket : kept) {
    std::string value = event::text(bucket->key);
    const bool has_wildcard = value.find(kAnyRun) != std::string::npos;
    bytes += value.size() + 4;
    if (bytes > kBytesMax || has_wildcard) return {};
    values.insert(std::move(value));
  }
  return stored_among(grouping.stored_field, std::vector(values.begin(), values.end()));
}

class Collector {
 public:
  Collector(const std::string& from_clause, Events& events)
      : from_clause_(from_clause), events_(events) {}

  // The counts and metrics of the scope's buckets.
  Result<> measure(const Scope& scope, const Aggregations& inner) {
    return for_rows(
        scope, stats_commands(scope, nullptr, inner),
        [&](const event::EventBatch& batch, std::size_t row, Bucket& bucket) -> Result<> {
          take_figures(batch, row, bucket);
          return {};
        });
  }

  // All else that they hold.
  Result<> fill(const Scope& scope, const Aggregations& inner) {
    if (scope.buckets.empty()) return {};
    for (std::size_t i = 0; i < inner.tops.size(); ++i) TRY(collect_top(scope, inner.tops[i], i));
    for (std::size_t i = 0; i < inner.groupings.size(); ++i) {
      const Grouping& grouping = inner.groupings[i];
      TRY(grouping.kind == Grouping::Kind::kFilters ? collect_filters(scope, grouping, i)
                                                    : collect_keys(scope, grouping, i));
    }
    return {};
  }

 private:
  using TakeRow = std::function<Result<>(const event::EventBatch&, std::size_t, Bucket&)>;

  Result<> for_rows(const Scope& scope, const std::string& commands, const TakeRow& take) {
    if (++queries_ > kGroupQueriesMax)
      return invalid(fmt::format("the aggregations need more than {} queries", kGroupQueriesMax),
                     "use fewer filters, or fewer aggregations within them");
    return Selection(from_clause_, scope.condition)
        .run(events_, commands, [&](const event::EventBatch& batch) -> Result<> {
          for (std::size_t row = 0; row < batch.rows(); ++row)
            for (const std::size_t number : buckets_of(scope, batch, row))
              TRY(take(batch, row, *scope.buckets[number]));
          return {};
        });
  }

  Result<> collect_keys(const Scope& scope, const Grouping& grouping, std::size_t list) {
    const std::string column = own_column(key_column(scope.levels.size()));
    const auto take = [&](const event::EventBatch& batch, std::size_t row, Bucket& parent) {
      Bucket bucket =
          BucketLists::empty_bucket(grouping.inner, bucket_key(grouping, batch.cell(column, row)));
      if (bucket.key.is_null()) return Result<>();
      take_figures(batch, row, bucket);
      return lists_.add(grouping, std::move(bucket), parent.lists[list]);
    };
    TRY(for_rows(scope, stats_commands(scope, &grouping, grouping.inner), take));

    KeyLevel level{&grouping};
    Scope inner{scope.condition, scope.levels, {}};
    inner.levels.push_back(&level);
    bool is_cut = false;
    for (std::size_t parent = 0; parent < scope.buckets.size(); ++parent) {
      BucketList& buckets = scope.buckets[parent]->lists[list];
      TRY(lists_.finish(grouping, buckets));
      is_cut |= buckets.buckets.size() == grouping.size;
      for (Bucket& bucket : buckets.buckets) {
        level.numbers[level_entry(parent, bucket.key)] = inner.buckets.size();
        inner.buckets.push_back(&bucket);
      }
    }
    if (is_cut)
      inner.condition = all_of({scope.condition, among_kept_terms(grouping, inner.buckets)});
    return fill(inner, grouping.inner);
  }

  // Each parent gets one bucket for a filter, so that the way to both is the same.
  Result<> collect_filters(const Scope& scope, const Grouping& grouping, std::size_t list) {
    for (const Grouping::Filter& filter : grouping.filters) {
      Scope inner{all_of({scope.condition, filter.condition}), scope.levels, {}};
      for (Bucket* parent : scope.buckets) {
        TRY(lists_.add(grouping,
                       BucketLists::empty_bucket(grouping.inner, event::Value::string(filter.name)),
                       parent->lists[list]));
        inner.buckets.push_back(&parent->lists[list].buckets.back());
      }
      TRY(measure(inner, grouping.inner));
      TRY(fill(inner, grouping.inner));
    }
    return {};
  }

  // Of events with equal sort values, the newer comes first.
  Result<> collect_top(const Scope& scope, const TopMetrics& top, std::size_t place) {
    const std::string sort_column = own_column("t0");
    const auto take = [&](const event::EventBatch& batch, std::size_t row, Bucket& bucket) {
      std::vector<TopMetrics::Row>& rows = bucket.tops[place];
      const event::ValueView value = batch.cell(sort_column, row);
      const auto behind = std::ranges::find_if(rows, [&](const TopMetrics::Row& kept) {
        const int sign = event::sort_compare(value, kept.front());
        return top.is_descending ? sign > 0 : sign < 0;
      });
      if (value.is_null() || (behind == rows.end() && rows.size() == top.size)) return Result<>();
      TopMetrics::Row& added = *rows.emplace(behind);
      for (std::size_t i = 0; i < top.expressions.size(); ++i)
        added.push_back(batch.cell(own_column(fmt::format("t{}", i)), row).to_value());
      Result<> held = lists_.hold(added);
      for (; rows.size() > top.size; rows.pop_back()) lists_.release(rows.back());
      return held;
    };
    return for_rows(scope, top_commands(scope, top), take);
  }

  const std::string& from_clause_;
  Events& events_;
  BucketLists lists_;
  std::size_t queries_ = 0;
};

}  // namespace

Result<Bucket> collect_buckets(const Aggregations& aggregations, const std::string& from_clause,
                               const Condition& condition, bool wants_count, Events& events) {
  Bucket all = BucketLists::empty_bucket(aggregations, {});
  const Scope scope{condition, {}, {&all}};
  Collector collector(from_clause, events);
  TRY(collector.fill(scope, aggregations));
  // Each event is in exactly one bucket of its time, which saves counting them again.
  const auto by_time = std::ranges::find_if(aggregations.groupings, &Grouping::is_of_event_time);
  const bool is_counted = by_time != aggregations.groupings.end();
  if (is_counted) all.count = all.lists[by_time - aggregations.groupings.begin()].total;
  if (!aggregations.metrics.empty() || (wants_count && !is_counted))
    TRY(collector.measure(scope, aggregations));
  return all;
}

}  // namespace lynxdb::elastic
