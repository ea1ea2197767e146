#include "query/distributed/share.h"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <utility>

#include "platform/base/hash.h"
#include "query/execution/cpu_turns.h"
#include "query/scan/store_parts.h"

namespace lynxdb::distributed {
namespace {

using metadata::NodeId;
using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kFramesAhead = 4;
constexpr std::size_t kAheadBytes = std::size_t{4} << 20U;
constexpr milliseconds kLookPause{20};
constexpr milliseconds kBusyPause{50};
// Whatever it is that leaders fail at with a tail, the next ones would, too.
constexpr unsigned kLossesMax = 5;

// Rows that come one by one are worth the way only where most of them stay behind.
bool may_spread(const query::ScanRequest& request) {
  if (!request.shard_text.empty()) return true;
  // Other nodes know only the filters that have a text, and would send what the others drop.
  if (std::ranges::any_of(request.filters, [](const auto& each) { return each.text.empty(); }))
    return false;
  const bool picks = !request.filters.empty() || !request.raw_contains.empty();
  return picks && !request.filter_text.empty() && request.rows_wanted == 0;
}

std::uint64_t affinity(metadata::SegmentId segment, std::string_view node) {
  return base::mix64(segment.value() * 0x9e3779b97f4a7c15ULL ^ base::xxh3(node));
}

// Nodes that read segments for queries; this one always does.
std::vector<const metadata::NodeEntry*> scanners(const Picture& picture) {
  std::vector<const metadata::NodeEntry*> nodes;
  for (const auto& [id, node] : picture.state().nodes) {
    const bool is_own = node.name == picture.options().own_name;
    if (is_own || (!node.fenced && node.has(metadata::Role::kQuery))) nodes.push_back(&node);
  }
  return nodes;
}

// To each node the segments that its cache is likely to have, but none gets far more than the
// others: rendezvous hashing with a bound.
std::vector<std::vector<metadata::SegmentPtr>> spread_out(
    std::vector<metadata::SegmentPtr> segments, std::uint64_t rows,
    const std::vector<const metadata::NodeEntry*>& nodes) {
  std::ranges::sort(segments, [](const auto& a, const auto& b) {
    return a->rows != b->rows ? a->rows > b->rows : a->id < b->id;
  });
  const std::uint64_t bound = rows / nodes.size() + rows / nodes.size() / 4;
  std::vector<std::vector<metadata::SegmentPtr>> spread(nodes.size());
  std::vector<std::uint64_t> load(nodes.size(), 0);
  std::vector<std::size_t> order(nodes.size());
  for (metadata::SegmentPtr& segment : segments) {
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::sort(order, std::greater<>(),
                      [&](std::size_t i) { return affinity(segment->id, nodes[i]->name); });
    const auto fits = std::ranges::find_if(
        order, [&](std::size_t i) { return load[i] == 0 || load[i] + segment->rows <= bound; });
    const std::size_t to = fits == order.end() ? order.front() : *fits;
    load[to] += segment->rows;
    spread[to].push_back(std::move(segment));
  }
  return spread;
}

bool overlaps(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::ranges::any_of(
      a, [&](const std::string& name) { return std::ranges::binary_search(b, name); });
}

Share share_of(const cluster::LeaderTail& tail, unsigned losses = 0) {
  return {.node = tail.node,
          .segments = {},
          .hold = tail.hold.id,
          .parts = tail.hold.parts,
          .tail_rows = tail.hold.rows,
          .losses = losses};
}

ShareRequest request_of(const ScanTask& task, const Share& share) {
  // A request carries no patterns, so each index is named.
  const storage::ReadView& view = task.picture->local();
  storage::RetentionBorder border{view.border().all_ns, {}};
  for (const std::string& index : task.indexes)
    if (const std::int64_t from_ns = view.visible_from_ns(index); from_ns != border.all_ns)
      border.by_index[index] = from_ns;
  for (const metadata::DeleteFilter& filter : view.border().deletes)
    if (std::ranges::any_of(share.segments,
                            [&](const auto& one) { return filter.may_cover(*one); }))
      border.deletes.push_back(filter);
  return {.now_ns = task.execution.now_ns,
          .scan = task.request,
          .indexes = task.indexes,
          .border = std::move(border),
          .segments = share.segments,
          .memory_bytes = task.execution.memory.own_limit_bytes(),
          .cache = task.picture->options().cache,
          .is_heavy = task.execution.cpu != nullptr && task.execution.cpu->is_heavy()};
}

}  // namespace

SharePlan plan_shares(const ScanTask& task) {
  const Picture& picture = *task.picture;
  std::map<NodeId, Share> shares;
  for (const cluster::LeaderTail& tail : picture.remote()) {
    if (!task.request.wants_unflushed() || !overlaps(tail.hold.indexes, task.indexes)) continue;
    shares[tail.node] = share_of(tail);
  }
  SharePlan plan;
  // A job's rounds differ from run to run. Spreading all of its segments sends each to the same
  // node every time, which has it in its caches.
  query::ScanRequest whole = task.request;
  if (!whole.wants_unflushed()) whole.segments.reset();
  std::vector<metadata::SegmentPtr> wanted =
      scan::wanted_segments(picture.local(), task.indexes, whole);
  std::uint64_t rows = 0;
  for (const metadata::SegmentPtr& segment : wanted) rows += segment->rows;
  const auto nodes = scanners(picture);
  plan.spread = wanted.size() > 1 && nodes.size() > 1 &&
                rows >= picture.options().spread_rows_min && may_spread(task.request);
  if (plan.spread) {
    std::vector<std::vector<metadata::SegmentPtr>> spread =
        spread_out(std::move(wanted), rows, nodes);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      std::erase_if(spread[i], [&](const metadata::SegmentPtr& segment) {
        return !task.request.wants_segment(segment->id.value());
      });
      if (nodes[i]->name == picture.options().own_name) {
        plan.own = std::move(spread[i]);
      } else if (!spread[i].empty()) {
        shares[nodes[i]->id].node = nodes[i]->id;
        shares[nodes[i]->id].segments = std::move(spread[i]);
      }
    }
  }
  for (auto& [node, share] : shares) plan.others.push_back(std::move(share));
  return plan;
}

// --- The answer ----------------------------------------------------------------------------------

ShareAnswer::ShareAnswer(const ScanTask& task, const Share& share)
    : task_(task),
      node_(task.picture->name_of(share.node)),
      at_(share.node),
      hold_(share.hold),
      request_(encode(request_of(task, share))),
      deadline_(
          std::min(task.execution.cancellation.deadline(), Steady::now() + cluster::kLongestShare)),
      stream_(ask()) {
  work_ = {.shares = 1, .segments = share.segments.size(), .tail_rows = share.tail_rows};
  thread_ = std::thread([this, stream = stream_.get()] { fetch(stream); });
}

ShareAnswer::~ShareAnswer() {
  {
    const base::MutexLock lock(mutex_);
    stopped_ = true;
    stream_->cancel();
  }
  changed_.notify_all();
  thread_.join();
  task_.execution.memory.release(bytes_);
  task_.picture->worked(node_, work_);
}

std::unique_ptr<cluster::ShareStream> ShareAnswer::ask() const {
  return task_.picture->nodes().run_share(at_, hold_, request_, deadline_);
}

void ShareAnswer::fetch(cluster::ShareStream* stream) {
  while (stream != nullptr) {
    auto frame = stream->next();
    // Its segments could be read elsewhere, but only that node has the tail, and it keeps it.
    const bool is_busy = !frame && frame.error().code == ErrorCode::kOverloaded && hold_ != 0;
    if (is_busy)
      stream = ask_again();
    else if (!put(std::move(frame)))
      return;
  }
}

// After a pause. Null: nobody wants the answer any more.
cluster::ShareStream* ShareAnswer::ask_again() {
  const base::MutexLock lock(mutex_);
  const auto until = Steady::now() + kBusyPause;
  while (!stopped_ && changed_.wait_until(mutex_, until)) {
  }
  if (stopped_) return nullptr;
  stream_ = ask();
  return stream_.get();
}

// False: that was the last, or nobody wants more.
bool ShareAnswer::put(Result<std::optional<std::string>> frame) {
  const base::MutexLock lock(mutex_);
  const bool more = frame && *frame;
  if (!frame) failure_ = frame.error();
  if (frame && !*frame) ended_ = true;
  if (more) {
    std::optional<std::size_t> reserved = room_for((*frame)->size());
    for (; !stopped_ && !reserved; reserved = room_for((*frame)->size())) changed_.wait(mutex_);
    if (!stopped_) {
      bytes_ += *reserved;
      frames_.push_back({*std::move(*frame), *reserved});
    }
  }
  changed_.notify_all();
  return more && !stopped_;
}

// The bytes of the query's memory that a frame takes. One frame is taken in any case: operators
// that have all of the memory write to disk when the next rows come, and not before.
std::optional<std::size_t> ShareAnswer::room_for(std::size_t size) {
  if (frames_.size() >= kFramesAhead) return std::nullopt;
  if (!frames_.empty() && bytes_ + size > kAheadBytes) return std::nullopt;
  if (task_.execution.memory.try_reserve(size)) return size;
  return frames_.empty() ? std::optional<std::size_t>(0) : std::nullopt;
}

Result<std::optional<std::string>> ShareAnswer::next() {
  query::TurnScope::leave();
  while (true) {
    TRY(task_.execution.cancellation.check());
    std::string bytes;
    {
      const base::MutexLock lock(mutex_);
      if (frames_.empty() && !failure_ && !ended_)
        (void)changed_.wait_until(mutex_, Steady::now() + kLookPause);
      if (frames_.empty()) {
        if (failure_) {
          ++work_.failures;
          return *failure_;
        }
        if (!ended_) continue;
        if (!completed_)
          return Error{ErrorCode::kUnavailable, node_ + ": its answer ended too early"};
        return std::optional<std::string>();
      }
      bytes = std::move(frames_.front().bytes);
      bytes_ -= frames_.front().reserved;
      task_.execution.memory.release(frames_.front().reserved);
      frames_.pop_front();
    }
    changed_.notify_all();
    work_.bytes_received += bytes.size();
    const Frame frame = TRY(decode_frame(bytes));
    if (frame.kind != FrameKind::kEnd) return std::optional(std::move(bytes));
    report(TRY(decode_share_report(frame.payload)));
  }
}

void ShareAnswer::report(const ShareReport& report) {
  completed_ = true;
  work_.rows_read = report.rows_read;
  event::ScanCounters& counters = task_.picture->counters();
  counters.segments_total += work_.segments;
  for_each_count(report, counters, [](std::uint64_t count, auto& total) { total += count; });
  for (const std::string& hint : report.hints) task_.execution.hints.add(hint);
  if (task_.count_steps) task_.count_steps(report.steps);
}

// --- Lost nodes ----------------------------------------------------------------------------------

bool is_lost(const query::Execution& execution, const Error& error) {
  // What the query itself met would be met again.
  const bool is_too_large =
      error.code == ErrorCode::kOutOfBudget && error.cause != ErrorCause::kPoolFull;
  return execution.cancellation.check() && !is_too_large &&
         error.code != ErrorCode::kInvalidArgument;
}

Result<Replacement> hold_again(const ScanTask& task, const Share& lost, const Error& why) {
  std::vector<cluster::HeldPart> parts;
  for (const cluster::HeldPart& part : lost.parts)
    if (part.offsets.size() > 0) parts.push_back(part);
  if (parts.empty()) return Replacement();
  Picture& picture = *task.picture;
  const auto deadline = std::min(task.execution.cancellation.deadline(),
                                 Steady::now() + picture.options().lost_leader_timeout);
  Result<std::vector<cluster::LeaderTail>> tails = why;
  if (lost.losses < kLossesMax)
    tails = picture.nodes().hold_again(picture.state().version, parts, deadline);
  TRY(task.execution.cancellation.check());
  if (tails) {
    Replacement replacement;
    for (cluster::LeaderTail& tail : *tails) {
      if (tail.is_own)
        replacement.own = tail.hold.batches;
      else if (tail.hold.rows > 0)
        replacement.others.push_back(share_of(tail, lost.losses + 1));
      picture.keep(std::move(tail));
    }
    return replacement;
  }
  if (!picture.options().partial) {
    return Error{ErrorCode::kUnavailable,
                 tails.error().message + " (" + picture.name_of(lost.node) +
                     " was lost: " + why.message + ")",
                 "retry"};
  }
  picture.missed(parts, tails.error().message);
  return Replacement();
}

}  // namespace lynxdb::distributed
