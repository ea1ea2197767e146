#include "services/deletes/eraser.h"

#include <atomic>
#include <utility>

#include "platform/base/periodic_thread.h"
#include "platform/base/stop_scope.h"
#include "services/deletes/steps.h"
#include "storage/store/store.h"

namespace lynxdb::deletes {

storage::MatchRows RowSelector::match() {
  using Matcher = scan::DeleteMatcher;
  const auto candidates =
      [this](const segment::SegmentHead& head) -> Result<std::vector<std::size_t>> {
    auto groups = matcher_.candidates(head);
    if (base::must_stop()) return Error{ErrorCode::kCancelled, "it was cancelled"};
    return groups;
  };
  const auto matches = [this](const storage::SegmentReaderPtr& reader,
                              std::size_t row_group) -> Result<segment::RowIds> {
    Result<segment::RowIds> rows = matcher_.matches(reader, row_group, execution_);
    // A filter that was interrupted may have selected any rows.
    if (base::must_stop()) return Error{ErrorCode::kCancelled, "it was cancelled"};
    TRY(reader->check_source());
    return rows;
  };
  return {.candidates = candidates,
          .rows = matches,
          .column_ranges = std::bind_front(&Matcher::ranges, &matcher_)};
}

std::string problem_text(const Result<>& outcome) {
  constexpr std::size_t kProblemBytesMax = 1000;
  return outcome ? "" : outcome.error().one_line().substr(0, kProblemBytesMax);
}

std::vector<metadata::Offset> flushed_offsets(const metadata::State& state) {
  std::vector<metadata::Offset> offsets;
  for (const auto& [id, partition] : state.partitions) offsets.push_back(partition.flushed_offset);
  return offsets;
}

struct Eraser::Impl {
  explicit Impl(EraserParts given) : parts(std::move(given)) {}

  template <typename Loop>
  void run(base::PeriodicThread& thread, Loop& loop) {
    thread.start([this, &loop] {
      const auto must_stop = [this] { return is_stopping.load(); };
      const base::StopScope scope(must_stop);
      const Pace pace = is_stopping ? Pace::kIdle : loop.step();
      return std::chrono::milliseconds(pace == Pace::kAtOnce    ? 0
                                       : pace == Pace::kWaiting ? 200
                                                                : 1000);
    });
  }

  const EraserParts parts;
  EraserHooks hooks;
  std::atomic<bool> is_stopping{false};
  NodeCleanup cleanup{parts, hooks};
  DeleteDriver driver{parts, hooks};
  base::PeriodicThread cleanup_thread;
  base::PeriodicThread driver_thread;
};

Eraser::Eraser(EraserParts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {}

Eraser::~Eraser() { stop(); }

void Eraser::start(EraserHooks hooks) {
  impl_->hooks = std::move(hooks);
  impl_->run(impl_->cleanup_thread, impl_->cleanup);
  impl_->run(impl_->driver_thread, impl_->driver);
}

void Eraser::begin_stop() { impl_->is_stopping = true; }

void Eraser::stop() {
  begin_stop();
  impl_->driver_thread.stop();
  impl_->cleanup_thread.stop();
}

void Eraser::check(std::vector<base::Problem>& out) const {
  impl_->driver.stalls().report(out);
  impl_->cleanup.stalls().report(out);
}

Result<> Eraser::await_in_bucket(const metadata::Delete& entry) const {
  const auto has_it = [&](const metadata::State& manifest) {
    const std::optional<metadata::Delete> stored = find_delete(manifest, entry.id);
    return stored && stored->revision >= entry.revision;
  };
  const auto must_stop = [this] { return impl_->is_stopping.load(); };
  const base::StopScope scope(must_stop);
  return impl_->parts.store.erasure().await_manifest(has_it, std::chrono::seconds(25));
}

Result<RewriteEstimate> Eraser::estimate(metadata::DeleteFilter filter,
                                         const std::function<bool()>& must_stop,
                                         const std::function<bool()>& is_late) const {
  const auto must_end = [&] { return must_stop() || is_late(); };
  const base::StopScope scope(must_end);
  Result<RewriteEstimate> estimate = estimate_rewrite(impl_->parts, std::move(filter));
  if (must_stop()) return Error{ErrorCode::kCancelled, "it was cancelled"};
  return estimate;
}

}  // namespace lynxdb::deletes
