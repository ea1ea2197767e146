#include "query/distributed/share_runner.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <thread>
#include <utility>

#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include "data/event/batch_codec.h"
#include "query/distributed/share_view.h"
#include "query/engine/run/parallel.h"
#include "query/engine/run/shard_text.h"
#include "query/engine/shard.h"
#include "query/execution/cpu_share.h"
#include "query/execution/spill.h"
#include "query/scan/cached_source.h"

namespace lynxdb::distributed {
namespace {

using std::chrono::milliseconds;

// A frame of rows ends when it holds about this much.
constexpr std::size_t kFrameBytes = std::size_t{1} << 20U;
constexpr milliseconds kCancelledPause{20};

// Looks at whether anybody still wants the answer, while the work goes on.
void watch_caller(const std::stop_token& done, const std::function<bool()>& cancelled,
                  query::Cancellation& cancellation) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any never;
  while (!done.stop_requested()) {
    if (cancelled()) return cancellation.cancel();
    never.wait_for(lock, done, kCancelledPause, [] { return false; });
  }
}

void send_end(ShareReport report, const event::ScanCounters& counters,
              const cluster::ShareOutput& out) {
  for_each_count(report, counters, [](std::uint64_t& count, const auto& total) { count = total; });
  (void)out.send(encode_frame(FrameKind::kEnd, encode(report)));
}

// In frames of about kFrameBytes. False: nobody wants more.
bool send_batch(const event::EventBatch& batch, const cluster::ShareOutput& out) {
  const std::size_t bytes = batch.memory_bytes();
  const std::size_t frames = std::clamp<std::size_t>(bytes / kFrameBytes, 1, batch.rows());
  const std::size_t rows = (batch.rows() + frames - 1) / frames;
  for (std::size_t begin = 0; begin < batch.rows(); begin += rows) {
    std::string encoded;
    event::encode(batch.slice(begin, std::min(rows, batch.rows() - begin)), encoded);
    if (!out.send(encode_frame(FrameKind::kRows, encoded))) return false;
  }
  return true;
}

}  // namespace

struct ShareRunner::Running {
  ShareRequest request;
  const std::vector<storage::TailBatchPtr>& tail;
  query::Cancellation cancellation{};
  Deadline deadline{};
  event::ScanCounters counters{};
  base::MemoryBudget* memory = nullptr;
  query::CpuShare* cpu = nullptr;
};

Result<> ShareRunner::run(const std::vector<storage::TailBatchPtr>& tail, std::string_view request,
                          Deadline deadline, const cluster::ShareOutput& out) {
  Running running{.request = TRY(decode_share_request(request)), .tail = tail};
  const bool is_tail = running.request.scan.window.has_value();
  std::atomic<std::size_t>& count = is_tail ? tails_running_ : queries_running_;
  const std::size_t others = count++;
  const std::shared_ptr<void> place(nullptr, [&count](void*) { --count; });
  if (others >= options_.running_max)
    return Error{ErrorCode::kOverloaded, "this node is running too many queries for other nodes"};
  query::CpuShare cpu;
  if (running.request.is_heavy) cpu.make_heavy();
  running.cpu = is_tail ? nullptr : &cpu;
  running.memory = is_tail ? &pools_->tails : &pools_->queries;
  running.deadline = deadline;
  running.cancellation.set_deadline(deadline);
  const std::jthread watcher(watch_caller, std::cref(out.cancelled),
                             std::ref(running.cancellation));
  return running.request.scan.shard_text.empty() ? send_rows(running, out)
                                                 : send_groups(running, out);
}

Result<> ShareRunner::send_rows(Running& running, const cluster::ShareOutput& out) {
  query::ScanRequest scan = running.request.scan;
  TRY(query::read_filters(scan, running.request.now_ns));
  query::SpillSpace spill(options_.spill_directory, options_.spill_bytes_max);
  query::Execution execution(running.request.memory_bytes, spill, &running.cancellation,
                             running.memory);
  execution.cpu = running.cpu;
  execution.now_ns = running.request.now_ns;
  execution.cancellation.set_deadline(running.deadline);
  // Who wants few rows wants none that are read ahead.
  execution.threads = scan.rows_wanted > 0 ? 1 : options_.threads;
  const ShareRequest& share = running.request;
  auto source = TRY(scan::open_store_source(share_view(share.segments, running.tail, share.border),
                                            segments_, share.indexes, scan, execution,
                                            running.counters, scan::KeepOrder::kYes));
  // Of the newest so many over all nodes none comes behind the newest so many of this one.
  std::uint64_t left =
      scan.passing_wanted > 0 ? scan.passing_wanted : std::numeric_limits<std::uint64_t>::max();
  const query::OperatorPtr rows = query::make_parallel_scan(
      std::move(source), TRY(query::compile_filters(scan, execution.now_ns)), execution,
      scan.limit && scan.limit->order.empty());
  while (left > 0) {
    std::optional<event::EventBatch> batch = TRY(rows->next());
    if (!batch) break;
    if (batch->rows() > left) batch = batch->slice(0, left);
    left -= batch->rows();
    if (!send_batch(*batch, out)) return Error{ErrorCode::kCancelled, "nobody wants the rows"};
  }
  send_end({.hints = execution.hints.list()}, running.counters, out);
  return {};
}

Result<> ShareRunner::send_groups(Running& running, const cluster::ShareOutput& out) {
  const ShareRequest& share = running.request;
  query::QueryOptions options;
  options.memory_limit_bytes = share.memory_bytes;
  options.threads = options_.threads;
  options.spill_directory = options_.spill_directory;
  options.spill_bytes_max = options_.spill_bytes_max;
  options.tables = options_.tables;
  options.now_ns = share.now_ns;
  options.from_ns = share.scan.query_from_ns;
  options.to_ns = share.scan.query_to_ns;
  options.newest_first = true;
  options.cancellation = &running.cancellation;
  options.memory_pool = running.memory;
  options.cpu = running.cpu;
  options.timeout = std::max(
      std::chrono::duration_cast<milliseconds>(running.deadline - std::chrono::steady_clock::now()),
      milliseconds(0));
  bool wanted = true;
  std::vector<query::StepRows> steps;
  std::vector<std::string> hints = TRY(query::run_shard(
      share.scan, options,
      [&](const std::vector<spl2::SourceName>& /*names*/, const query::ScanRequest& request,
          query::Execution& execution) {
        query::ScanRequest within = request;
        within.window = share.scan.window;
        within.from_ns = std::max(within.from_ns, share.scan.from_ns);
        within.to_ns = std::min(within.to_ns, share.scan.to_ns);
        within.shard_text = share.scan.shard_text;
        within.query_from_ns = share.scan.query_from_ns;
        within.query_to_ns = share.scan.query_to_ns;
        within.level = share.scan.level;
        return scan::open_cached_source(share_view(share.segments, running.tail, share.border),
                                        segments_, share.indexes, within, execution,
                                        running.counters, share.cache);
      },
      [&](const std::string& groups) {
        wanted = out.send(encode_frame(FrameKind::kGroups, groups));
        return wanted;
      },
      share.scan.level >= base::FeatureLevel::kLevel11 ? &steps : nullptr));
  if (!wanted) return Error{ErrorCode::kCancelled, "nobody wants the groups"};
  send_end({.hints = std::move(hints), .steps = std::move(steps)}, running.counters, out);
  return {};
}

}  // namespace lynxdb::distributed
