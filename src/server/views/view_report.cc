#include "server/views/view_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "data/event/json_writer.h"
#include "query/spl2/printer.h"
#include "query/views/view_source.h"
#include "services/catalog/kinds/view.h"
#include "services/queries/materialized.h"

namespace lynxdb::server {
namespace {

bool is_view_building(const metadata::View& view) {
  return view.next || view.current.phase <= metadata::ViewPhase::kBackfilling;
}

std::string_view view_activity(const metadata::View& view, std::string_view otherwise) {
  if (!is_view_building(view)) return otherwise;
  return view.next ? "rebuilding" : "backfilling";
}

event::ValueView view_text_or_null(const std::string& text) {
  return text.empty() ? event::ValueView() : event::ValueView::string(text);
}

Result<std::optional<ViewReport>> read_view_report(const metadata::State& state,
                                                   const auth::Caller* caller,
                                                   const metadata::Record& record) {
  ViewReport report{TRY(metadata::decode_view(record)), nullptr};
  metadata::View& view = report.view;
  report.layout = TRY(views::make_layout(view.serving().queries));
  if (!queries::may_read_view(caller, view, *report.layout)) return std::optional<ViewReport>();
  views::LayoutPtr newest = report.layout;
  if (view.next) newest = TRY(views::make_layout(view.next->queries));
  if (!queries::may_read_view(caller, view, *newest)) {
    newest = report.layout;
    view.next.reset();
    view.error.clear();
    view.source_view.clear();
  }
  report.status = view.paused_ns != 0 ? "paused" : view_activity(view, "active");
  if (!view.error.empty()) report.status = "error";
  report.shows_input = queries::may_read_view(caller, {}, *newest);
  if (const auto definition = state.records.find(catalog::kViewKind.name, view.name)) {
    const catalog::Node document = TRY(catalog::parse_document(definition->body));
    if (const auto* retention = document.find("retention")) report.retention = retention->text;
  }
  for (const auto& [name, index] : state.segments.indexes())
    if (is_view_building(view) && newest->reads(name))
      for (const auto& [key, segment] : index.by_end)
        report.progress.add(*segment, view.newest().cursor_ns);
  return std::optional(std::move(report));
}

void write_view_sizes(event::JsonWriter& out, const metadata::ViewParts& parts) {
  metadata::ViewPart sum;
  for (const metadata::ViewPart& part : parts) {
    sum.rows += part.rows;
    sum.size_bytes += part.size_bytes;
    sum.overflow_events += part.overflow_events;
  }
  out.member("rows", sum.rows).member("segments", parts.size());
  out.member("storage_bytes", sum.size_bytes).member("overflow_events", sum.overflow_events);
  if (parts.empty()) {
    out.name("first_event").null().name("last_event").null();
    return;
  }
  out.member("first_event", event::ValueView::timestamp(parts.front().first_bucket_ns));
  out.member("last_event", event::ValueView::timestamp(parts.back().last_bucket_ns));
}

void write_view_columns(event::JsonWriter& out, const views::Layout& layout) {
  out.member("bucket", layout.buckets.span.text)
      .name("columns")
      .strings(layout.columns)
      .name("group_by")
      .begin_array();
  for (std::size_t i = 0; i + layout.measures.size() < layout.columns.size(); ++i)
    out.string(layout.columns[i]);
  out.end_array().name("aggregations").begin_array();
  for (const auto& measure : layout.measures) out.string(spl2::to_text(measure.written));
  out.end_array();
}

}  // namespace

void BackfillProgress::add(const metadata::SegmentEntry& segment, std::int64_t cursor_ns) {
  total += segment.rows;
  if (cursor_ns <= segment.time_min_ns) return;
  const auto since_start = [&](std::int64_t ns) {
    return static_cast<double>(static_cast<std::uint64_t>(ns) -
                               static_cast<std::uint64_t>(segment.time_min_ns));
  };
  const double share =
      std::min(since_start(cursor_ns) / (since_start(segment.time_max_ns) + 1), 1.0);
  processed += static_cast<std::uint64_t>(std::llround(share * static_cast<double>(segment.rows)));
}

std::string ViewReport::json(std::int64_t now_ns) const {
  event::JsonObject out;
  out.member("name", view.name).member("kind", "aggregation");
  out.member("status", status)
      .member("query", views::StoredQuery::of(view.newest().queries.back()).text);
  out.member("version", view.newest().number);
  if (view.next)
    out.member("serving_version", view.serving().number)
        .member("serving_query", views::StoredQuery::of(view.serving().queries.back()).text);
  out.member("retention", view_text_or_null(retention)).member("max_groups", view.groups_max);
  out.member("paused", view.paused_ns != 0).member("shared", view.is_shared);
  out.member("source_view", view_text_or_null(view.source_view));
  out.member("created_at", event::ValueView::timestamp(view.created_ns));
  const std::int64_t lag_ns = view.paused_ns == 0 ? 0 : now_ns - std::min(view.paused_ns, now_ns);
  out.member("lag_ms", lag_ns / 1'000'000).member("error", view_text_or_null(view.error));
  const auto missed = views::missed_range(view, *layout, now_ns);
  out.member("missed_from",
             missed ? event::ValueView::timestamp(missed->from_ns) : event::ValueView());
  out.member("missed_to", missed ? event::ValueView::timestamp(missed->to_ns) : event::ValueView());
  write_view_sizes(out, view.serving().parts);
  write_view_columns(out, *layout);
  write_view_sizes(out.name("stats").begin_object(), view.serving().parts);
  out.end_object().name("backfill").raw(is_view_building(view) ? backfill_json(now_ns) : "null");
  return out.finish();
}

std::string ViewReport::backfill_json(std::int64_t now_ns) const {
  const std::int64_t started_ns = view.newest().started_ns;
  const double seconds = std::max(static_cast<double>(now_ns - started_ns) / 1e9, 1.0);
  const auto processed = static_cast<double>(progress.processed);
  const double share = progress.total == 0 ? 0 : processed / static_cast<double>(progress.total);
  event::JsonObject out;
  out.member("status", view_activity(view, "idle"));
  out.member("percent", is_view_building(view) ? static_cast<int>(share * 100) : 100);
  if (shows_input) {
    out.member("total", progress.total).member("processed", progress.processed);
    out.member("rate", std::llround(processed / seconds));
  }
  const bool has_eta = share > 0 && view.paused_ns == 0 && view.error.empty();
  out.member("eta_seconds",
             has_eta ? event::ValueView::integer(std::llround((seconds / share) - seconds))
                     : event::ValueView());
  out.member("started_at", event::ValueView::timestamp(started_ns)).name("errors").begin_array();
  if (!view.error.empty()) out.string(view.error);
  out.end_array();
  return out.finish();
}

Result<std::vector<ViewReport>> report_views(const metadata::State& state,
                                             const auth::Caller* caller) {
  std::vector<ViewReport> reports;
  for (const metadata::RecordPtr& record : state.records.list(metadata::kViewStateKind))
    if (auto report = TRY(read_view_report(state, caller, *record)))
      reports.push_back(*std::move(report));
  return reports;
}

Result<ViewReport> report_view(const metadata::State& state, const auth::Caller* caller,
                               std::string_view name) {
  if (const auto record = state.records.find(metadata::kViewStateKind, name))
    if (auto report = TRY(read_view_report(state, caller, *record))) return *std::move(report);
  return missing_view(name);
}

Error missing_view(std::string_view name) {
  return {ErrorCode::kNotFound, fmt::format("there is no view '{}' that you may read", name),
          "list the views with `lynxdb mv list`; `lynxdb mv undrop` brings back a dropped one that "
          "`lynxdb mv pending` shows"};
}

}  // namespace lynxdb::server
