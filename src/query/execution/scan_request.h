// What a pipeline needs from its source. The optimiser fills it in; a source uses what it can.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/label_fields.h"
#include "platform/base/feature_level.h"
#include "platform/base/match_automaton.h"
#include "query/execution/int_range.h"
#include "query/execution/late_fields.h"
#include "query/execution/operator.h"
#include "query/execution/store_part.h"

namespace lynxdb::query {

struct RowCondition;  // query/engine/plan/row_condition.h

// A stored field whose texts are matched with patterns, and read in no other way. A source may give
// any part of a text in which these have the same matches.
struct MatchedField {
  std::string field;
  // Null: only the length is read, and any text of as many characters will do.
  std::shared_ptr<const base::MatchAutomaton> automaton;
  bool only_presence = false;  // Not even the length is read, and any text will do.
  // Instead of the length, only its template is read (data/patterns/stand_ins.h)...
  bool only_template = false;
  std::vector<std::string> unless{};  // ...and not even that of events with one of these fields.
};

// A condition that every event must meet to come out of the pipeline.
struct ScanFilter {
  // Stored fields that it can read; it sees no other.
  std::vector<std::string> fields{};
  // Drops the rows that do not meet it.
  TransformPtr keep{};
  // It asks of its one field to be an int in this range, where the field is an int.
  std::optional<IntRange> ints{};
  // As the query says it, canonical.
  std::string text{};
  // Those of `fields` in which it only matches patterns.
  std::vector<MatchedField> matched{};
  // The same in parts; null: there is only `keep`.
  std::shared_ptr<const RowCondition> condition{};
};

// Of the events that pass the filters only the first few matter.
struct ScanLimit {
  struct Key {
    std::string field;
    bool descending = false;
    bool of_levels = false;
  };

  std::uint64_t rows = 0;
  // First by these keys of a sort, then as the events come, or the other way round.
  std::vector<Key> order{};
  bool reverses_ties = false;
  // Where `eval` or `rex` make the keys: these commands, and the stored fields that the keys are
  // made of, some of which may only be matched.
  std::vector<TransformPtr> steps{};
  std::vector<std::string> step_fields{};
  std::vector<MatchedField> step_matched{};
  std::vector<std::string> first_key_fields{};  // Those of step_fields that the first key needs.
};

// Only the least, or the greatest, value of a field matters.
struct ScanExtreme {
  std::string field;
  bool is_max = false;
};

// A field without values, by which a batch says that all of its rows pass ScanRequest::filters.
// The name is no UTF-8, so no event has it.
inline constexpr std::string_view kFilteredField = "\x01\xffpassed";

// The last nanosecond of the bucket that holds a time. Thread-safe.
using BucketEnd = std::function<std::int64_t(std::int64_t time_ns)>;

// A hash of their segment, which rows have on request if their times may be rounded down.
inline constexpr std::string_view kRoundedField = "\x01\xffrounded";

// Everything here is permission, not duty: the pipeline filters every batch without kFilteredField,
// so a source that ignores all of it is slower but right.
struct ScanRequest {
  // Stored fields that are read; all of them when `all_fields`.
  bool all_fields = true;
  // The query only combines a view's rows, so it does not matter how events are spread over the
  // groups of the keys that it does not read.
  bool sums_view_rows = false;
  std::vector<std::string> fields;
  // With `all_fields`: if there are any, only fields that match one of them are read. See
  // platform/base/wildcard.h.
  std::vector<std::string> field_patterns{};
  // With `all_fields`. Only with it may batches have event::kPackedFields.
  std::optional<LateFields> late{};
  // Every event that can pass has a `_raw` that contains each of these (ASCII case ignored); of one
  // with several lines, one of them.
  std::vector<std::string> raw_contains;
  // All must hold.
  std::vector<ScanFilter> filters;
  // So many commands at the start ask nothing but what is in `filters`. If there are any, batches
  // may have kFilteredField; these commands then let them through, and such batches may lack those
  // of `fields` that nobody else reads.
  std::size_t whole_filters = 0;
  std::vector<std::string> only_filtered_by{};
  // For a source that applies the filters and the time range exactly.
  std::optional<ScanLimit> limit{};
  // Likewise. Of any rows that pass the filters, in their order, only those matter that it keeps.
  std::optional<ScanFilter> thinning{};
  // Likewise. If there are any, nothing else is asked of the events.
  std::vector<ScanExtreme> extremes{};
  // Those of `fields` in which the whole pipeline only matches patterns.
  std::vector<MatchedField> matched;
  // `_raw`, the largest field by far, is not read of events that have one of these.
  std::vector<std::string> instead_of_raw{};
  // With `all_fields`: whether a field is not read after all. May be empty.
  std::function<bool(std::string_view)> is_unread{};
  // If there are any, `_time` may be rounded down within the time range and its bucket of each.
  // The filters need exact times.
  std::vector<BucketEnd> time_grids{};
  // Events outside from <= _time < to cannot pass.
  std::int64_t from_ns = std::numeric_limits<std::int64_t>::min();
  std::int64_t to_ns = std::numeric_limits<std::int64_t>::max();
  // The pipeline stops after about this many events (head); 0 = reads all.
  std::uint64_t rows_wanted = 0;
  // The pipeline stops after this many events that pass the filters it begins with; 0 = reads all.
  std::uint64_t passing_wanted = 0;
  // Nobody can see in what order events come.
  bool any_order = false;
  // For sources that let others read a part of the rows (QueryOptions::describes_shards): the
  // commands that `filters` come from, with those that a `limit` with an order comes from, and
  // everything up to the groups of an aggregation whose shares may be merged in any order;
  // canonical, "" when there is nothing of that kind.
  std::string filter_text{};
  std::string shard_text{};
  base::FeatureLevel level = base::kFloorFeatureLevel;  // Whose rules these texts follow.
  // With shard_text: the bounds that the query was given, which its commands may look at.
  std::optional<std::int64_t> query_from_ns{};
  std::optional<std::int64_t> query_to_ns{};
  // These two are duties, and only given to stores. With a window, events of one time come in the
  // same order wherever they are stored.
  std::optional<LogWindow> window{};
  // Ids, ascending: only the events of these segments, and exactly those in the time range. Empty:
  // only those that are in none yet.
  std::optional<std::vector<std::uint64_t>> segments{};

  bool wants_segment(std::uint64_t id) const {
    return !segments || std::ranges::binary_search(*segments, id);
  }
  bool matches_patterns(std::string_view field) const {
    if (is_unread && is_unread(field)) return false;
    return field_patterns.empty() || matches_any_pattern(field_patterns, field);
  }
  bool reads(std::string_view field) const {
    return all_fields ? matches_patterns(field) : std::ranges::count(fields, field) > 0;
  }
  bool is_early(std::string_view field) const { return late && late->is_early(field); }
  // With `all_fields`: every field comes, and as a column.
  void read_whole_events() {
    field_patterns.clear();
    is_unread = nullptr;
    late.reset();
  }
  // Makes sure that the field comes as a column. True if it was added to `fields`.
  bool add_field(const std::string& field) {
    if (event::is_label_request(field)) read_whole_events();  // It may mean any column.
    if (is_unread && is_unread(field)) is_unread = nullptr;
    if (!field_patterns.empty() && !matches_patterns(field)) field_patterns.push_back(field);
    if (late && !is_early(field)) late->early.push_back(field);
    if (all_fields || std::ranges::count(fields, field) > 0) return false;
    fields.push_back(field);
    return true;
  }
  bool wants_unflushed() const { return !segments || segments->empty(); }
  // Only the number of events matters: no field is read at all.
  bool count_only() const { return !all_fields && fields.empty(); }
};

}  // namespace lynxdb::query
