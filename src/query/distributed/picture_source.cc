#include "query/distributed/picture_source.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "platform/base/mutex.h"
#include "platform/base/stop_scope.h"
#include "query/distributed/groups.h"
#include "query/distributed/rows.h"
#include "query/distributed/share_view.h"
#include "query/engine/run/parallel.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/operator_turns.h"
#include "query/scan/cached_source.h"
#include "query/scan/store_source.h"

namespace lynxdb::distributed {
namespace {

using event::EventBatch;

// All rows in one order. What workers ask for at the same time is merged one after the other.
class RowsSource final : public query::Source {
 public:
  RowsSource(std::unique_ptr<ScanTask> task, query::SourcePtr own, const std::vector<Share>& shares)
      : task_(std::move(task)), own_(std::move(own)) {
    std::vector<query::OperatorPtr> inputs;
    // Who wants few rows wants none that are read ahead.
    if (task_->request.rows_wanted > 0)
      inputs.push_back(std::make_unique<Serial>(*own_));
    else
      inputs.push_back(query::make_parallel_scan(own_, {}, task_->execution));
    for (const Share& share : shares) inputs.push_back(share_rows(*task_, share));
    rows_ = merge_newest_first(*task_, std::move(inputs));
  }

  Result<std::optional<EventBatch>> next() override EXCLUDES(mutex_) {
    std::optional<EventBatch> batch = TRY(next_merged());
    // The commands that follow on this worker need a turn, as they do behind a local scan.
    if (batch && events_ > query::OperatorTurns::kFreeRows) {
      const auto must_stop = [this] { return stopped_ || !task_->execution.cancellation.check(); };
      const base::StopScope stop(must_stop);
      query::TurnScope::take();
    }
    return batch;
  }
  void stop() override {
    stopped_.store(true, std::memory_order_relaxed);
    own_->stop();
  }
  Progress progress() const override {
    return {.events = events_.load(std::memory_order_relaxed), .bytes = 0, .bytes_total = 0};
  }
  // The others' rows come by, so what is missing here is missed there, too.
  std::vector<std::string> known_fields() const override { return own_->known_fields(); }

 private:
  struct Serial final : query::Operator {
    explicit Serial(query::Source& rows) : source(rows) {}
    Result<std::optional<EventBatch>> next() override {
      while (true) {
        auto batch = TRY(source.next());
        if (!batch || batch->rows() > 0) return batch;
      }
    }
    query::Source& source;
  };

  Result<std::optional<EventBatch>> next_merged() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    if (ended_ || stopped_.load(std::memory_order_relaxed)) return std::optional<EventBatch>();
    auto batch = rows_->next();
    ended_ = !batch || !*batch;
    if (ended_) return batch;
    events_ += (*batch)->rows();
    (*batch)->remove(scan::kOffsetColumn);
    (*batch)->remove(scan::kPartitionColumn);
    const auto& request = task_->request;
    if (!request.all_fields &&
        std::ranges::find(request.fields, event::kTime) == request.fields.end())
      (*batch)->remove(event::kTime);
    (*batch)->set_sequence(sequence_++);
    return batch;
  }

  const std::unique_ptr<ScanTask> task_;
  const query::SourcePtr own_;
  std::atomic<bool> stopped_{false};
  std::atomic<std::uint64_t> events_{0};
  base::Mutex mutex_;
  query::OperatorPtr rows_ GUARDED_BY(mutex_);
  std::uint64_t sequence_ GUARDED_BY(mutex_) = 0;
  bool ended_ GUARDED_BY(mutex_) = false;
};

}  // namespace

Result<query::SourcePtr> open_picture(const std::shared_ptr<Picture>& picture,
                                      const std::vector<spl2::SourceName>& names,
                                      const query::ScanRequest& request,
                                      query::Execution& execution) {
  auto task = std::make_unique<ScanTask>(
      ScanTask{picture, request, scan::select_indexes(picture->indexes(), names, execution.hints),
               execution});
  SharePlan plan = plan_shares(*task);
  const bool groups = !request.shard_text.empty();
  const auto keep_order =
      plan.others.empty() || groups ? scan::KeepOrder::kNo : scan::KeepOrder::kYes;
  // Rows of several nodes are merged by their order, and those of a lost node found again by it.
  if (keep_order == scan::KeepOrder::kYes) task->request.any_order = false;
  const storage::ReadView& local = picture->local();
  query::SourcePtr own;
  if (groups) {
    own = TRY(scan::open_cached_source(
        plan.spread
            ? share_view(plan.own, {local.tail().begin(), local.tail().end()}, local.border())
            : local,
        picture->segments(), task->indexes, task->request, execution, picture->counters(),
        picture->options().cache));
  } else if (plan.spread) {
    own = TRY(open_here(*task, plan.own, {local.tail().begin(), local.tail().end()}, keep_order));
  } else {
    own = TRY(scan::open_store_source(local, picture->segments(), task->indexes, task->request,
                                      execution, picture->counters(), keep_order));
  }
  event::NodeWork work{.shares = 1, .segments = plan.spread ? plan.own.size() : 0};
  if (!plan.spread) work.segments = picture->local().state().segments.size();
  for (const storage::TailBatchPtr& batch : local.tail()) work.tail_rows += batch->rows;
  picture->worked(picture->options().own_name, work);
  if (plan.others.empty()) return own;
  if (groups) return with_share_groups(std::move(task), std::move(own), std::move(plan.others));
  return query::SourcePtr(
      std::make_shared<RowsSource>(std::move(task), std::move(own), plan.others));
}

}  // namespace lynxdb::distributed
