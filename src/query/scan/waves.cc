#include "query/scan/waves.h"

#include <utility>

#include "query/execution/cpu_turns.h"

namespace lynxdb::scan {

Result<> Waves::begin() {
  const base::MutexLock lock(mutex_);
  replace_wave();
  return supplied_;
}

Result<std::optional<event::EventBatch>> Waves::next() {
  constexpr std::uint64_t kFewSlices = 256;
  Wave* wave = nullptr;
  std::uint64_t first = 0;
  bool prepares = false;
  {
    const base::MutexLock lock(mutex_);
    if (!TRY(await_batch())) return std::optional<event::EventBatch>();
    --left_;
    ++busy_;
    wave = current_.wave.get();
    first = slices_before_ * kSequencesPerSlice;
    prepares = !current_.is_last && left_ < kFewSlices && !std::exchange(is_next_prepared_, true);
  }
  if (prepares) supplier_.prepare_next_wave();
  Result<std::optional<event::EventBatch>> batch = wave->next();
  const base::MutexLock lock(mutex_);
  if (batch && *batch) {
    (*batch)->set_sequence(first + (*batch)->sequence(), first + (*batch)->next_sequence());
    if ((*batch)->next_sequence() % kSequencesPerSlice != 0) ++left_;  // Its slice has more.
  }
  // Later waves may depend on the slice that failed.
  if (!batch && !current_.is_last) supplied_ = batch.error();
  if (--busy_ == 0) changed_.notify_all();
  return batch;
}

void Waves::stop() {
  const base::MutexLock lock(mutex_);
  is_stopped_ = true;
  changed_.notify_all();
}

Result<bool> Waves::await_batch() {
  while (!is_stopped_ && left_ == 0) {
    if (!supplied_) return supplied_.error();
    if (current_.is_last) return false;
    query::TurnScope::leave();
    if (busy_ > 0)
      changed_.wait(mutex_);
    else
      replace_wave();
  }
  return !is_stopped_;
}

void Waves::replace_wave() {
  std::unique_ptr<Wave> finished = std::move(current_.wave);
  if (finished != nullptr) slices_before_ += finished->slices();
  ++busy_;
  mutex_.unlock();
  finished.reset();
  Result<WaveSupplier::Supplied> next = supplier_.next_wave();
  mutex_.lock();
  --busy_;
  changed_.notify_all();
  if (!next) {
    supplied_ = std::move(next).error();
    return;
  }
  current_ = *std::move(next);
  left_ = current_.wave == nullptr ? 0 : current_.wave->slices();
  is_next_prepared_ = false;
}

}  // namespace lynxdb::scan
