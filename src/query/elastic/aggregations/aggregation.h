// The aggregations of a request, as a tree.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/elastic/aggregations/metric.h"
#include "query/elastic/query/clauses.h"
#include "query/spl2/ast.h"

namespace lynxdb::elastic {

struct Grouping;

// What is asked about each bucket of a grouping, or about all events of a search.
struct Aggregations {
  std::vector<Metric> metrics;
  std::vector<TopMetrics> tops;
  std::vector<Grouping> groupings;

  bool is_empty() const;
  std::size_t cell_count() const;
};

// How events get their key in a query.
struct GroupKey {
  std::string expression;
  std::string bin_span{};  // The expression is a number that `bin` rounds down.
};

// An aggregation that puts events into buckets.
struct Grouping {
  enum class Kind : std::uint8_t { kTerms, kDateHistogram, kHistogram, kFilters };

  struct Order {
    enum class By : std::uint8_t { kCount, kKey, kMetric };
    By by = By::kKey;
    bool is_descending = false;
    std::size_t metric = 0;
    std::string part{};
  };

  struct Filter {
    std::string name;
    Condition condition;
  };

  std::string name;
  Kind kind = Kind::kTerms;
  Aggregations inner{};

  GroupKey key{};
  std::uint64_t min_count = 0;
  std::vector<Order> order{};  // Then by key.

  // Terms
  std::uint64_t size = UINT64_MAX;
  std::string stored_field{};  // Where the key is one.

  // Histograms count in places, which are the keys of their buckets until the answer is written:
  // ns before the shift is added, or intervals from the offset.
  std::optional<std::int64_t> first_place{};
  std::optional<std::int64_t> last_place{};
  spl2::TimeSpan span{};
  event::TimeZone zone{};
  std::int64_t shift_ns = 0;
  DateFormat format{};
  bool is_of_event_time = false;
  double interval = 1;
  double offset = 0;

  // Filters
  std::vector<Filter> filters{};
  bool is_keyed = false;
};

// The member `aggs` or `aggregations` of `parent`. Errors: kInvalidArgument.
Result<Aggregations> read_aggregations(const Json& parent, Clauses& clauses);

// Fill in what is special about their kind.
Result<> read_date_histogram(const Json& body, std::int64_t now_ns, Grouping& grouping);
Result<> read_histogram(const Json& body, Grouping& grouping);

}  // namespace lynxdb::elastic
