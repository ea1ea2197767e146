#include "services/metering/usage_reader.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "data/event/json_writer.h"
#include "services/auth/audit_log.h"

namespace lynxdb::metering {
namespace {

class UsageSource final : public query::Source {
 public:
  explicit UsageSource(ClusterUsage usage) : usage_(std::move(usage)) {
    for (const ClusterUsage::Node& node : usage_.nodes)
      for (const usage::Row& row : node.rows) rows_.push_back({&node.name, &row});
    std::ranges::sort(rows_, [](const NodeRow& a, const NodeRow& b) {
      return std::tie(b.row->time_s, *a.node, a.row->series) <
             std::tie(a.row->time_s, *b.node, b.row->series);
    });
  }

  Result<std::optional<event::EventBatch>> next() override {
    const std::size_t number = next_++;
    const std::size_t first = number * query::kBatchRows;
    if (first >= rows_.size()) return std::optional<event::EventBatch>();
    event::EventBatch batch = batch_of(
        std::span(rows_).subspan(first, std::min(query::kBatchRows, rows_.size() - first)));
    batch.set_sequence(number);
    return std::optional(std::move(batch));
  }
  Progress progress() const override {
    return {.events = std::min(next_ * query::kBatchRows, rows_.size())};
  }

 private:
  struct NodeRow {
    const std::string* node;
    const usage::Row* row;
  };

  static std::string text_of(const usage::Row& row) {
    event::JsonObject out;
    for (const usage::Dimension& dimension : usage::kDimensions)
      if (const std::string& name = row.series.*dimension.member; !name.empty())
        out.member(dimension.name, name);
    for (const usage::Measure& measure : usage::kMeasures)
      out.member(measure.name, row.counts.*measure.member);
    return out.finish();
  }

  static event::EventBatch batch_of(std::span<const NodeRow> rows) {
    event::EventBatch batch(rows.size());
    event::ColumnBuilder column;
    for (const NodeRow& one : rows) column.append_timestamp(one.row->time_s * 1'000'000'000);
    batch.set(event::kTime, column.finish());
    for (const NodeRow& one : rows) column.append_string(text_of(*one.row));
    batch.set(event::kRaw, column.finish());
    batch.set(
        event::kIndex,
        event::Column::constant(event::Value::string(std::string(auth::kUsageIndex)), rows.size()));
    for (const NodeRow& one : rows) column.append_string(*one.node);
    batch.set(event::kHost, column.finish());
    for (const usage::Dimension& dimension : usage::kDimensions) {
      for (const NodeRow& one : rows) {
        const std::string& name = one.row->series.*dimension.member;
        column.append(name.empty() ? event::ValueView() : event::ValueView::string(name));
      }
      batch.set(dimension.name, column.finish());
    }
    for (const usage::Measure& measure : usage::kMeasures) {
      for (const NodeRow& one : rows)
        column.append_int(static_cast<std::int64_t>(one.row->counts.*measure.member));
      batch.set(measure.name, column.finish());
    }
    return batch;
  }

  const ClusterUsage usage_;
  std::vector<NodeRow> rows_;  // Newest first.
  std::atomic<std::size_t> next_{0};
};

bool names_usage(const std::vector<spl2::SourceName>& names) {
  return std::ranges::any_of(names, [](const spl2::SourceName& one) {
    return !one.glob && one.name == auth::kUsageIndex;
  });
}

class ViewWithUsage final : public queries::QueryView {
 public:
  ViewWithUsage(std::shared_ptr<queries::QueryView> view, const UsageService& service)
      : view_(std::move(view)), service_(service) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    if (!names_usage(names)) return view_->open(names, request, execution);
    if (names.size() > 1)
      return Error{ErrorCode::kInvalidArgument,
                   "'_usage' cannot be read together with other indexes",
                   "combine them with append"};
    // These rows never pass through the log, so nothing is new in a part of it.
    if (request.window) return query::SourcePtr(std::make_shared<UsageSource>(ClusterUsage()));
    ClusterUsage usage =
        service_.collect(request.from_ns / 1'000'000'000, request.to_ns / 1'000'000'000 + 1);
    for (const std::string& node : usage.silent_nodes)
      execution.hints.add("the usage is incomplete: node " + node + " did not report");
    return query::SourcePtr(std::make_shared<UsageSource>(std::move(usage)));
  }

  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request) const override {
    return names_usage(names) ? std::vector<query::SegmentSize>() : view_->segments(names, request);
  }
  const event::ScanCounters& counters() const override { return view_->counters(); }
  std::map<std::string, event::NodeWork> work() const override { return view_->work(); }
  std::vector<std::string> indexes() const override { return view_->indexes(); }
  query::LogPosition log_end() const override { return view_->log_end(); }
  bool spreads() const override { return view_->spreads(); }
  std::vector<event::MissingEvents> missing() const override { return view_->missing(); }
  const metadata::State* state() const override { return view_->state(); }

 private:
  const std::shared_ptr<queries::QueryView> view_;
  const UsageService& service_;
};

}  // namespace

std::shared_ptr<queries::QueryView> with_usage_index(std::shared_ptr<queries::QueryView> view,
                                                     const UsageService& service) {
  return std::make_shared<ViewWithUsage>(std::move(view), service);
}

}  // namespace lynxdb::metering
