// What a view's query means: the events it reads, its buckets and keys, and the states it stores.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/time/time_zone.h"
#include "query/engine/plan/view_states.h"
#include "query/spl2/stored_rules.h"

namespace lynxdb::views {

using spl2::kViewLevel;

struct TimeRange {
  std::int64_t from_ns = std::numeric_limits<std::int64_t>::min();
  std::int64_t to_ns = std::numeric_limits<std::int64_t>::max();  // Exclusive.

  bool has(std::int64_t ns) const { return from_ns <= ns && ns < to_ns; }
  bool overlaps(std::int64_t first_ns, std::int64_t last_ns) const {
    return from_ns <= last_ns && first_ns < to_ns;
  }
};

// The ends of time stay as they are, and results stop there.
struct Buckets {
  spl2::TimeSpan span{};
  std::string zone_name{};
  event::TimeZone zone{};

  std::int64_t floor(std::int64_t ns) const;
  std::int64_t ceil(std::int64_t ns) const;
  std::int64_t next(std::int64_t start_ns) const;
  // Whether each bucket consists of whole buckets of `finer`.
  bool nests(const Buckets& finer) const;
};

struct Layout;
using LayoutPtr = std::shared_ptr<const Layout>;

struct Layout : query::ViewSchema {
  LayoutPtr parent{};                      // Null: it reads events.
  std::vector<spl2::SourceName> inputs{};  // The indexes of those events.
  std::vector<spl2::Command> transforms{};
  Buckets buckets{};                // Hours, if the query has none.
  std::vector<spl2::ByKey> keys{};  // Without the bucket.
  // Aggregates of events. The first counts them, whether or not the query does.
  std::vector<spl2::Aggregate> states{};
  // Without a parent: a query fragment whose groups have the bucket, the keys and the states.
  std::string shard_text{};
  base::FeatureLevel level = kViewLevel;  // Whose rules its query and shard_text follow.

  const Layout& root() const { return parent == nullptr ? *this : parent->root(); }
  // Patterns never match the server's own indexes.
  bool reads(std::string_view index) const;
};

// An element of metadata::ViewVersion::queries. It keeps the rules of the level at which it was
// defined, so that old and new buckets mean the same.
struct StoredQuery {
  static StoredQuery of(std::string_view stored);
  std::string stored() const;

  std::string text{};
  base::FeatureLevel level = kViewLevel;
};
// For a query that is defined now. Nodes below level 11 know only kViewLevel.
base::FeatureLevel new_view_level(base::FeatureLevel store_level);

// Errors of all three: kInvalidArgument, with a message for the user.
Result<spl2::Pipeline> parse_view_query(const std::string& stored,
                                        base::FeatureLevel store_level = base::kNewestFeatureLevel);
Result<LayoutPtr> make_layout(const spl2::Pipeline& pipeline, LayoutPtr parent,
                              base::FeatureLevel level = kViewLevel);
// Of metadata::ViewVersion::queries. `store_level`: refuses what nodes at that level cannot run.
Result<LayoutPtr> make_layout(std::span<const std::string> queries,
                              base::FeatureLevel store_level = base::kNewestFeatureLevel);

// The start of the bucket that holds `_time`.
spl2::ExprPtr bucket_expr(const Buckets& buckets);

}  // namespace lynxdb::views
