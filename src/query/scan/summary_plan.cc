#include "query/scan/summary_plan.h"

#include <algorithm>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "storage/segment/summary/label_kinds.h"

namespace lynxdb::scan {
namespace {

namespace summary = segment::summary;

// 91 days of minutes.
constexpr std::int32_t kSummarySlotsMax = 1 << 18;

// The fields that LogQL reads without naming them. It names every label that is not attached, so
// other fields that are spelled like one matter only to a parser.
summary::NameSet unnamed_labels(const query::SummaryShard& shard, const segment::Footer& footer,
                                const summary::Directory& directory) {
  summary::NameSet names;
  for (const std::string& request : shard.fields) {
    if (!event::is_label_request(request)) continue;
    if (footer.column_named(event::kAttachedNames)) names.emplace(event::kAttachedNames);
    if (request.starts_with(event::kKnownLines) && footer.column_named(event::kLineFields))
      names.emplace(event::kLineFields);
    const bool is_all = request == event::kAllAttached || request == event::kAllStreamLabels;
    for (const std::uint32_t column :
         request == event::kAllStreamLabels ? directory.stream_labels : directory.attached) {
      const std::string& name = footer.columns[column];
      if (is_all || (event::is_spelling_request(request) && event::is_spelled_as(name, request)))
        names.insert(name);
    }
  }
  for (const std::string& request : shard.parsed)
    for (const std::string& name : footer.columns)
      if (event::is_spelled_as(name, request)) names.insert(name);
  return names;
}

// These common names hold a level only beside another field (expression/nodes/level.cc).
bool cannot_be_level(std::string_view name, const segment::Footer& footer) {
  return (name == "label" && !footer.column_named("err_code")) ||
         (name == "s" && !footer.column_named("t.$date")) ||
         (name == "L" && !footer.column_named("M"));
}

// The segment's columns that the query reads. Nullopt if no label can stand for one of them.
std::optional<summary::NameSet> needed_labels(const query::SummaryShard& shard,
                                              const segment::Footer& footer,
                                              const summary::Directory& directory) {
  summary::NameSet names = unnamed_labels(shard, footer, directory);
  if (std::ranges::any_of(names, summary::records_only_presence)) return std::nullopt;
  for (const std::string& name : footer.columns) {
    if (!shard.fields.contains(name)) continue;
    if (shard.only_for_level.contains(name) && cannot_be_level(name, footer)) continue;
    if (event::is_label_request(name) ||
        (summary::records_only_presence(name) && !shard.only_for_level.contains(name)))
      return std::nullopt;
    names.insert(name);
  }
  return names;
}

// The whole slots within the query's range, cut at its buckets. Nullopt if that cuts a slot.
std::optional<summary::Buckets> whole_slots(const query::SummaryShard& shard,
                                            const segment::Footer& footer, std::int64_t from_ns,
                                            std::int32_t minutes) {
  const auto slot = [minutes](std::int64_t ns) { return summary::slot_of(ns, minutes); };
  std::int64_t start = footer.time_min_ns;
  if (from_ns > start) start = summary::slot_start_ns(slot(from_ns - 1) + 1, minutes);
  if (footer.time_max_ns == INT64_MAX) return std::nullopt;
  std::int64_t end = footer.time_max_ns + 1;
  if (shard.shard.to_ns < end) end = summary::slot_start_ns(slot(shard.shard.to_ns), minutes);
  if (start >= end || slot(end) - slot(start) > kSummarySlotsMax) return std::nullopt;

  summary::Buckets buckets{.last_ns = end - 1};
  while (start < end) {
    buckets.starts_ns.push_back(start);
    std::int64_t last = buckets.last_ns;
    for (const query::BucketEnd& bucket_end : shard.grids) last = std::min(last, bucket_end(start));
    start = last + 1;
    if (start < end && slot(start) == slot(last)) return std::nullopt;
  }
  return buckets;
}

// Scanning an edge costs more than reading a larger table.
std::pair<std::int64_t, std::size_t> cost_of(const SummaryRead& read) {
  return {read.buckets.starts_ns.front() - read.buckets.last_ns, read.table.cells};
}

}  // namespace

Result<std::optional<SummaryRead>> plan_summary_read(const query::SummaryShard& shard,
                                                     const segment::Footer& footer,
                                                     std::int64_t visible_from_ns) {
  std::optional<SummaryRead> best;
  summary::Directory directory = TRY(summary::decode_directory(footer));
  if (directory.tables.empty() ||
      (shard.finds_replays && directory.may_have_pushed && !directory.copies))
    return best;
  const std::optional<summary::NameSet> needed = needed_labels(shard, footer, directory);
  if (!needed) return best;
  for (summary::StoredTable& table : directory.tables) {
    std::erase_if(table.labels, [&](const auto& label) { return !needed->contains(label.name); });
    if (table.labels.size() < needed->size()) continue;
    std::optional<summary::Buckets> buckets =
        whole_slots(shard, footer, std::max(shard.shard.from_ns, visible_from_ns), table.minutes);
    if (!buckets) continue;
    table.row_groups = {};
    if (!shard.reads_line_bytes) table.line_bytes = {};
    SummaryRead read{std::move(table), *std::move(buckets)};
    if (!best || cost_of(read) < cost_of(*best)) best = std::move(read);
  }
  return best;
}

}  // namespace lynxdb::scan
