#include "query/views/view_groups.h"

#include <algorithm>
#include <utility>

#include "query/execution/budget_error.h"
#include "query/groups/aggregates/packed_values.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/groups/compile_spec.h"
#include "query/views/projection.h"

namespace lynxdb::views {
namespace {

constexpr std::size_t kRowsPerMemoryCheck = 256;

std::shared_ptr<const query::AggregationSpec> merging_spec(const Layout& layout) {
  query::AggregationSpec spec;
  spec.keys.push_back(*query::field_key(std::string(event::kTime), {}));
  for (std::size_t i = 0; i < layout.keys.size(); ++i)
    spec.keys.push_back(*query::field_key(key_field(i), {}));
  for (std::size_t i = 0; i < layout.states.size(); ++i)
    spec.calls.push_back({query::over_stored_states(layout.states[i], i),
                          query::field_key(query::state_field(i), {})->expr});
  return std::make_shared<const query::AggregationSpec>(std::move(spec));
}

// A further percentile of the same states.
event::ColumnPtr other_percentile(const Layout::Measure& measure, const event::Column& states) {
  event::ColumnBuilder values;
  for (std::size_t row = 0; row < states.size(); ++row) {
    const auto one = query::make_states(measure.of_events);
    std::string_view bytes = states.view(row).as_string();
    LYNXDB_CHECK(one->decode_append(bytes).has_value());
    values.append(one->current(0));
  }
  return values.finish();
}

}  // namespace

ViewGroups::ViewGroups(const Grouping& grouping)
    : grouping_(grouping),
      spec_(merging_spec(grouping.layout)),
      groups_(spec_),
      memory_(grouping.memory) {}

Result<> ViewGroups::add(const Rows& rows) {
  if (rows.rows() == 0) return {};
  const query::GroupRows grouped(*spec_, rows);
  for (std::size_t begin = 0; begin < grouped.size; begin += kRowsPerMemoryCheck) {
    groups_.add(grouped, begin, std::min(begin + kRowsPerMemoryCheck, grouped.size));
    TRY(settle());
  }
  return {};
}

Result<> ViewGroups::add_encoded(std::string_view groups) {
  TRY(groups_.merge_encoded(groups));
  return settle();
}

Result<> ViewGroups::settle() {
  // Rarely, because a group that overflows early loses what it had, even if it grows large later.
  constexpr std::size_t kUnlimitedGroups = 200'000;
  if (groups_.size() > kUnlimitedGroups + (2 * limited_size_)) limit_groups();
  // Twice, for the copy that limit_groups() or rows() makes.
  if (memory_.resize(2 * groups_.memory_bytes())) return {};
  return query::out_of_memory(grouping_.memory, "the view");
}

void ViewGroups::limit_groups() {
  limited_size_ = groups_.size();
  if (groups_.size() <= grouping_.groups_max || grouping_.layout.keys.empty()) return;
  std::vector<std::uint32_t> targets = query::row_numbers(groups_.size());
  std::vector<event::ColumnPtr> keys;
  for (std::size_t key = 0; key < spec_->keys.size(); ++key)
    keys.push_back(groups_.table().key_column(key, targets));
  std::map<std::int64_t, std::vector<std::uint32_t>> by_bucket;
  for (const std::uint32_t group : groups_.table().sorted()) {
    const event::ValueView key = keys[1]->view(group);
    if (key.type() != event::Type::kString || key.as_string() != kOverflowKey)
      by_bucket[keys[0]->int_values()[group]].push_back(group);
  }
  query::Hints unused;
  const event::ColumnPtr events = groups_.states(0).finish(unused);
  const auto overflow = static_cast<std::uint32_t>(targets.size());
  for (const auto& [time, groups] : by_bucket) {
    if (groups.size() <= grouping_.groups_max) continue;
    // Ties go by key, so that every node keeps the same groups.
    std::vector<std::pair<std::int64_t, std::size_t>> ranked;
    for (std::size_t i = 0; i < groups.size(); ++i)
      ranked.emplace_back(-events->int_values()[groups[i]], i);
    std::ranges::sort(ranked);
    for (std::size_t i = grouping_.groups_max; i < ranked.size(); ++i)
      targets[groups[ranked[i].second]] = overflow;
  }
  if (std::ranges::count(targets, overflow) == 0) return;
  const event::ColumnPtr name =
      event::Column::constant(event::Value::string(std::string(kOverflowKey)), 1);
  for (event::ColumnPtr& key : std::span(keys).subspan(1))
    key = event::take(event::concat(std::vector{key, name}), targets);
  query::GroupSet limited(spec_);
  limited.merge_as(keys, groups_);
  groups_ = std::move(limited);
  limited_size_ = groups_.size();
}

Rows ViewGroups::rows() {
  if (groups_.size() == 0) return {};
  limit_groups();
  const Layout& layout = grouping_.layout;
  const std::vector<std::uint32_t> order = groups_.table().sorted();
  Rows rows(order.size());
  for (std::size_t key = 0; key < spec_->keys.size(); ++key)
    rows.set(spec_->keys[key].output, event::compact(groups_.table().key_column(key, order)));
  std::string bytes;
  for (std::size_t state = 0; state < layout.states.size(); ++state) {
    event::ColumnBuilder column;
    for (const std::uint32_t group : order) {
      bytes.clear();
      groups_.states(state).encode(group, bytes);
      if (layout.states[state].function == "perc") query::pack_percentile_state(bytes);
      column.append_string(bytes);
    }
    rows.set(query::state_field(state), column.finish());
  }
  query::Hints unused;
  rows.set(kEventsField, groups_.states(0).finish(order, unused));
  for (std::size_t i = 0; i < layout.measures.size(); ++i) {
    const Layout::Measure& measure = layout.measures[i];
    if (measure.state == 0) continue;
    rows.set(value_field(layout, i),
             measure.of_events.percentile == layout.states[measure.state].percentile
                 ? event::compact(groups_.states(measure.state).finish(order, unused))
                 : other_percentile(measure, **rows.find(query::state_field(measure.state))));
  }
  return interleave({rows});
}

Result<Rows> merge_rows(const Grouping& grouping, const Rows& stored, const Rows& added) {
  const auto is_shared = [&](std::int64_t ns) {
    return std::ranges::binary_search(bucket_times(added), ns, std::greater()) &&
           std::ranges::binary_search(bucket_times(stored), ns, std::greater());
  };
  std::vector<Rows> merged{filter_buckets(added, std::not_fn(is_shared)),
                           filter_buckets(stored, std::not_fn(is_shared))};
  // One bucket at a time, since decoded states are far larger than stored ones.
  for (const auto& [ns, events] : events_by_bucket(added)) {
    if (!is_shared(ns)) continue;
    ViewGroups groups(grouping);
    TRY(groups.add(rows_in(stored, {ns, ns + 1})));
    TRY(groups.add(rows_in(added, {ns, ns + 1})));
    merged.push_back(groups.rows());
  }
  return interleave(std::move(merged));
}

Result<Rows> aggregate_events(const Grouping& grouping, const ScanEvents& events, EventScan scan) {
  scan.window.from.resize(scan.window.to.size());
  if (scan.window.from == scan.window.to || scan.range.from_ns >= scan.range.to_ns) return Rows();
  std::vector<Projection> steps;
  for (const Layout* layout = &grouping.layout; layout->parent; layout = layout->parent.get())
    steps.insert(steps.begin(), TRY(Projection::from_parent(*layout)));
  const Layout& root = grouping.layout.root();
  ViewGroups groups(grouping);
  const auto take = [&](std::string_view block) -> Result<> {
    if (steps.empty()) return groups.add_encoded(block);
    ViewGroups of_root({root, UINT64_MAX, grouping.memory});
    TRY(of_root.add_encoded(block));
    Rows rows = of_root.rows();
    for (const Projection& step : steps) rows = TRY(step.apply(rows));
    return groups.add(rows);
  };
  TRY(events(root, scan, take));
  return groups.rows();
}

}  // namespace lynxdb::views
