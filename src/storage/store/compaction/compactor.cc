#include "storage/store/compaction/compactor.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "consensus/metadata/arrival.h"
#include "platform/base/low_priority.h"
#include "platform/base/mutex.h"
#include "platform/base/parallel.h"
#include "platform/base/pending_writes.h"
#include "platform/base/rare_path.h"
#include "platform/base/thread.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/keys/key_index.h"
#include "storage/store/compaction/merge_read_cache.h"
#include "storage/store/compaction/segment_merge.h"
#include "storage/store/compaction/write_yield.h"
#include "storage/store/object_source.h"

namespace lynxdb::storage {
namespace {

// A round begins no job after this long, so that expiry and garbage collection get their turn.
constexpr std::chrono::seconds kMergeRoundMax{30};

std::vector<metadata::SegmentPart> joined_parts(const std::vector<metadata::SegmentPart>& all) {
  std::map<metadata::PartitionId, metadata::SegmentPart> parts;
  for (const metadata::SegmentPart& part : all) {
    const auto [joined, is_new] = parts.try_emplace(part.partition, part);
    if (is_new) continue;
    metadata::OffsetRange& offsets = joined->second.offsets;
    offsets = {std::min(offsets.begin, part.offsets.begin),
               std::max(offsets.end, part.offsets.end)};
    joined->second.rows += part.rows;
  }
  return parts | std::views::values | std::ranges::to<std::vector>();
}

// Files keep all their parts, even when their entries are summarized.
std::vector<metadata::SegmentPart> parts_in_footers(
    std::span<const std::shared_ptr<const segment::SegmentReader>> readers) {
  std::vector<metadata::SegmentPart> all;
  for (const auto& reader : readers)
    for (const segment::OffsetRange& source : reader->footer().sources)
      all.push_back(
          {metadata::PartitionId(source.partition), {source.begin, source.end}, source.rows});
  std::vector<metadata::SegmentPart> parts = joined_parts(all);
  // Offsets can repeat after a restore with another partition count.
  for (metadata::SegmentPart& part : parts) part.rows = std::min(part.rows, part.offsets.size());
  return parts;
}

// The inputs may have been summarized since the job was planned.
std::vector<metadata::SegmentPart> parts_in_state(const CompactionJob& job,
                                                  const metadata::State& state) {
  std::vector<metadata::SegmentPart> all;
  for (const auto& input : job.inputs)
    if (const auto now = state.segments.find(input->id); now != state.segments.end())
      all.insert(all.end(), now->second->parts.begin(), now->second->parts.end());
  return joined_parts(all);
}

SegmentPlan merged_plan(const CompactionJob& job,
                        std::span<const std::shared_ptr<const segment::SegmentReader>> readers) {
  std::uint64_t raw_bytes = 0;
  for (const auto& reader : readers) raw_bytes += reader->footer().raw_bytes;
  const bool records_attached = std::ranges::all_of(readers, [](const auto& reader) {
    return segment::records_attached_fields(reader->footer());
  });
  return {.index = job.inputs.front()->index,
          .bucket = job.bucket,
          .level = job.level,
          .parts = parts_in_footers(readers),
          .raw_bytes = raw_bytes,
          .records_attached = records_attached,
          .arrival = metadata::arrival_of_merge(job.inputs)};
}

Error stopped() { return Error{ErrorCode::kCancelled, "the store is stopping"}; }

// Errors: kCancelled, the merge could no longer be committed.
Result<> check_inputs(const CompactionJob& job, const metadata::State& state) {
  for (const auto& input : job.inputs) {
    const auto now = state.segments.find(input->id);
    if (now == state.segments.end()) {
      base::reached<"compaction: an input is gone">();
      return Error{ErrorCode::kCancelled, "an input is gone"};
    }
    if (now->second->object_key != input->object_key) {
      base::reached<"compaction: a delete rewrote an input">();
      return Error{ErrorCode::kCancelled, "a delete has rewritten an input"};
    }
  }
  return {};
}

// A merge on its way into a new segment.
class MergedSegment final : public MergeSink {
 public:
  // `wait`: for the time of so many rows. Its error ends the merge.
  MergedSegment(const CompactionJob& job, SegmentBuilder& builder,
                std::span<const std::shared_ptr<const segment::SegmentReader>> readers,
                std::function<Result<>(std::uint64_t rows)> wait)
      : job_(job), builder_(builder), readers_(readers), wait_(std::move(wait)) {}

  Result<> add(const event::EventBatch& batch) override {
    TRY(wait_(batch.rows()));
    return builder_.add(batch);
  }
  Result<> cut() override { return builder_.writer().cut(); }
  Result<> begin_stripe() override { return builder_.writer().begin_stripe(); }
  Result<> end_stripe() override { return builder_.writer().end_stripe(); }
  Result<> copy(std::size_t input, std::size_t row_group,
                const event::Column* tie_breaks) override {
    const segment::Footer& footer = readers_[input]->footer();
    TRY(wait_(footer.row_groups[row_group].rows));
    auto copied = builder_.writer().copy_row_group(readers_[input], row_group, tie_breaks);
    if (!copied) return in_input(input, std::move(copied).error());
    return {};
  }
  // The key indexes of all inputs are merged here, so damage has to be traced to one of them.
  Result<> seal() {
    Result<> sealed = builder_.writer().seal();
    if (sealed || sealed.error().code != ErrorCode::kCorruption) return sealed;
    for (std::size_t input = 0; input < readers_.size(); ++input) {
      Result<> checked = segment::check_key_index(*readers_[input]->head());
      if (!checked) return in_input(input, std::move(checked).error());
    }
    return sealed;
  }
  Error in_input(std::size_t input, Error error) const override {
    return segment_error(std::move(error), job_.inputs[input]->object_key);
  }

 private:
  const CompactionJob& job_;
  SegmentBuilder& builder_;
  const std::span<const std::shared_ptr<const segment::SegmentReader>> readers_;
  const std::function<Result<>(std::uint64_t)> wait_;
};

Result<std::vector<std::shared_ptr<const segment::SegmentReader>>> open_merge_inputs(
    io::ObjectStore& objects, const CompactionJob& job, std::uint64_t cache_bytes) {
  constexpr std::size_t kOpensMax = 8;
  const MergeReadCache cache(cache_bytes, job.inputs.size());
  std::vector<std::shared_ptr<const segment::SegmentReader>> readers(job.inputs.size());
  const auto open = [&](std::size_t i) -> Result<> {
    auto reader = cache.open(object_source(objects, *job.inputs[i]));
    if (!reader) return segment_error(std::move(reader).error(), job.inputs[i]->object_key);
    readers[i] = *std::move(reader);
    return {};
  };
  TRY(base::run_in_parallel(readers.size(), kOpensMax, open));
  return readers;
}

}  // namespace

Compactor::Compactor(const SegmentContext& context, metadata::MetadataStore& metadata, Pins& pins,
                     Garbage& garbage, RateLimit& rate)
    : context_(context),
      metadata_(metadata),
      pins_(pins),
      garbage_(garbage),
      rate_(rate),
      deadlines_(context.options.compaction.interval),
      backlog_(*context.options.clock),
      memory_(context.options.compaction.workers * merge_stripe_bytes(context.options.flush)) {}

std::vector<Compactor::Task> Compactor::plan(const metadata::State& visible,
                                             const retention::Rules& limits) {
  const StoreOptions& options = context_.options;
  const MergeAssignment assignment(options, visible);
  auto jobs = planner_.plan(visible, options.compaction, options.flush.bucket,
                            options.now().earliest_ns(), limits, assignment.order());
  backlog_.update(jobs);
  const auto now = options.clock->monotonic();
  std::vector<Task> tasks;
  for (CompactionJob& job : jobs) {
    const std::optional<std::size_t> rank = assignment.rank(job);
    const auto since = backlog_.due_since(job);
    if (rank && now - since >= static_cast<std::int64_t>(*rank) * deadlines_.takeover)
      tasks.push_back({std::move(job), since, *rank > 0});
  }
  // Own jobs come first, from the oldest. Those of others come from the newest, which their owners
  // are least likely to be running.
  std::ranges::sort(tasks, {}, [&](const Task& task) {
    return std::tuple(task.is_takeover, (task.is_takeover ? 1 : -1) * (now - task.due_since),
                      task.job.inputs.front()->id);
  });
  return tasks;
}

Result<> Compactor::run(Retry retry, const metadata::StatePtr& visible,
                        const retention::Rules& limits) {
  const std::vector<Task> tasks = plan(*visible, limits);
  forget_others(tasks);
  const auto until = context_.options.clock->monotonic() + kMergeRoundMax;
  const std::uint64_t compactions = compactions_;
  std::atomic<std::size_t> next{0};
  base::Mutex mutex;
  std::optional<Error> first_error;
  const auto work = [&] {
    for (std::size_t i = next++; i < tasks.size() && !rate_.stopped(); i = next++) {
      if (retry == Retry::kWhenTimeHasPassed) {
        // Without a success, the next round would begin with the same failing jobs.
        if (compactions_ > compactions && context_.options.clock->monotonic() >= until) return;
        if (must_wait(tasks[i].job)) continue;
      }
      auto done = compact(tasks[i]);
      note(tasks[i].job, done);
      if (done || done.error().code == ErrorCode::kCancelled) continue;
      ++failures_;
      base::reached<"compaction: failed">();
      context_.options.log(Severity::kError, "compaction: " + done.error().message);
      const base::MutexLock lock(mutex);
      if (!first_error) first_error = std::move(done).error();
    }
  };
  std::vector<base::Thread> workers;
  const std::size_t wanted = std::max<std::size_t>(context_.options.compaction.workers, 1);
  for (std::size_t i = 1; i < std::min(wanted, tasks.size()); ++i) workers.emplace_back(work);
  work();
  for (base::Thread& worker : workers) worker.join();
  if (first_error) return *std::move(first_error);
  return {};
}

Compactor::JobKey Compactor::key_of(const CompactionJob& job) {
  JobKey key;
  for (const auto& input : job.inputs) key.push_back(input->id);
  return key;
}

// What is not planned any more (retention, a segment that was dropped) keeps nobody waiting.
void Compactor::forget_others(std::span<const Task> tasks) {
  std::set<JobKey> planned;
  for (const Task& task : tasks) planned.insert(key_of(task.job));
  const base::MutexLock lock(mutex_);
  std::erase_if(failed_, [&](const auto& failed) { return !planned.contains(failed.first); });
}

bool Compactor::must_wait(const CompactionJob& job) const {
  const base::MutexLock lock(mutex_);
  const auto failed = failed_.find(key_of(job));
  return failed != failed_.end() && context_.options.clock->monotonic() < failed->second.retry_at;
}

// Only damage stays: what else fails may work at the next tick.
void Compactor::note(const CompactionJob& job, const Result<>& done) {
  const base::MutexLock lock(mutex_);
  if (done || done.error().code != ErrorCode::kCorruption) {
    failed_.erase(key_of(job));
    return;
  }
  Failed& failed = failed_[key_of(job)];
  failed.error = done.error();
  failed.retry_at = context_.options.clock->monotonic() + failed.backoff.next();
}

std::optional<Error> Compactor::problem() const {
  const base::MutexLock lock(mutex_);
  if (failed_.empty()) return std::nullopt;
  return failed_.begin()->second.error;
}

Result<> Compactor::compact(const Task& task) {
  // An erasure waits for the pin, because the merge may still upload the erased events. One that
  // has missed it has rewritten its inputs by now.
  const auto pin = pins_.pin(metadata_.state()->version);
  TRY(check_inputs(task.job, *metadata_.state()));
  if (task.is_takeover) base::reached<"compaction: took over an overdue job">();
  auto merged = merge(task);
  Result<> done = merged ? commit(task.job, **merged) : Result<>(merged.error());
  // Another node may have replaced the inputs and deleted their objects, which is no damage.
  if (!done && done.error().code != ErrorCode::kCancelled)
    TRY(check_inputs(task.job, *metadata_.state()));
  return done;
}

Result<std::unique_ptr<SegmentBuilder>> Compactor::merge(const Task& task) {
  const CompactionJob& job = task.job;
  const StoreOptions& options = context_.options;
  const auto readers = TRY(open_merge_inputs(context_.objects, job, context_.options.buffer_bytes));
  std::uint64_t bytes = 0;
  std::uint64_t rows = 0;
  for (const auto& input : job.inputs) {
    bytes += input->size_bytes;
    rows += input->rows;
  }
  const MergeGrouping grouping =
      merge_grouping(options, *metadata_.state(), job.inputs.front()->index);
  const auto memory = memory_.reserve(merge_memory_bytes(readers, grouping));
  if (rate_.stopped()) return stopped();
  auto builder = TRY(SegmentBuilder::create(context_, merged_plan(job, readers)));
  // An overdue merge stops yielding, or a busy node would never catch up.
  const auto yields = [&] {
    return options.clock->monotonic() < task.due_since + deadlines_.urgent;
  };
  WriteYield to_writes(*options.clock, [] { return base::PendingWrites::of_process().are_late(); });
  MergedSegment sink(job, *builder, readers, [&](std::uint64_t some) -> Result<> {
    if (yields()) to_writes.pause();
    if (!rate_.wait(bytes * some / rows)) return stopped();
    return check_inputs(job, *metadata_.state());
  });
  Result<> done;
  const auto work = [&] {
    done = merge_segments(readers, options.flush.row_group_rows, sink, grouping);
    if (done) done = sink.seal();
  };
  yields() ? base::run_at_low_priority(work) : work();
  TRY(std::move(done));
  return builder;
}

Result<> Compactor::commit(const CompactionJob& job, SegmentBuilder& builder) {
  const StoreOptions& options = context_.options;
  const bool is_in_cluster = !options.node_name.empty();
  const auto upload_began = options.clock->monotonic();
  UploadedSegment merged = TRY(builder.upload());
  metadata::ReplaceSegments command;
  std::vector<std::string> keys;
  std::uint64_t rows = 0;
  for (const auto& input : job.inputs) {
    command.removed.push_back(input->id);
    keys.push_back(input->object_key);
    rows += input->rows;
  }
  if (merged.entry.rows != rows) {
    return Error{ErrorCode::kCorruption,
                 fmt::format("merged {} events of {}", merged.entry.rows, rows)};
  }
  // The node that collects orphans knows nothing of this upload.
  if (is_in_cluster && options.clock->monotonic() - upload_began >= options.orphan_age / 2) {
    base::reached<"compaction: upload too old to commit">();
    return Error{ErrorCode::kTimeout, "the upload took so long that it may have been deleted"};
  }
  const metadata::StatePtr before = metadata_.state();
  TRY(check_inputs(job, *before));
  merged.entry.parts = parts_in_state(job, *before);
  command.added.push_back(std::move(merged.entry));
  auto proposed = metadata_.propose(command);
  // This node may hear of the refusal before it hears of the change that caused it.
  if (!proposed && proposed.error().code == ErrorCode::kConflict && is_in_cluster)
    metadata_.wait_beyond(before->version, std::chrono::seconds(1));
  const metadata::StatePtr state = TRY(std::move(proposed));
  options.log(Severity::kInfo, fmt::format("merged {} segments of {} into one of level {}",
                                           keys.size(), job.inputs.front()->index, job.level));
  if (!options.keeps_house || options.keeps_house())
    garbage_.add(state->version, std::move(keys));
  else
    base::reached<"compaction: merged by a node that does not lead">();
  base::reached<"compaction: merged">();
  ++compactions_;
  return {};
}

}  // namespace lynxdb::storage
