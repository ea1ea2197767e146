// A scan is read in waves (wave_planner.h), each of which is released before the next one begins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "query/execution/operator.h"

namespace lynxdb::scan {

// The batches of slice N are numbered from N times this. Most slices have one.
inline constexpr std::uint64_t kSequencesPerSlice = std::uint64_t{1} << 24U;

class Wave {
 public:
  virtual ~Wave() = default;
  virtual std::uint64_t slices() const = 0;
  // As Source::next().
  virtual Result<std::optional<event::EventBatch>> next() = 0;
};

// Its functions are called by one thread at a time.
class WaveSupplier {
 public:
  struct Supplied {
    std::unique_ptr<Wave> wave{};  // May be null if it is the last.
    bool is_last = true;
  };

  virtual ~WaveSupplier() = default;
  // Called when all batches of the previous wave have been read, since they may be enough.
  virtual Result<Supplied> next_wave() = 0;
  // Called at most once before that, when few slices are left.
  virtual void prepare_next_wave() = 0;
};

// Hands out the batches of all waves, numbered through. Thread-safe; the supplier outlives it.
class Waves {
 public:
  explicit Waves(WaveSupplier& supplier) : supplier_(supplier) {}

  // Gets the first wave. Errors: the supplier's.
  Result<> begin() EXCLUDES(mutex_);
  // As those of Source. After an error of the supplier, every call returns it.
  Result<std::optional<event::EventBatch>> next() EXCLUDES(mutex_);
  void stop() EXCLUDES(mutex_);

 private:
  // False at the end.
  Result<bool> await_batch() REQUIRES(mutex_);
  void replace_wave() REQUIRES(mutex_);

  WaveSupplier& supplier_;
  base::Mutex mutex_;
  base::CondVar changed_;
  WaveSupplier::Supplied current_ GUARDED_BY(mutex_);
  std::uint64_t slices_before_ GUARDED_BY(mutex_) = 0;
  std::uint64_t left_ GUARDED_BY(mutex_) = 0;  // Slices with a batch that nobody has asked for.
  std::size_t busy_ GUARDED_BY(mutex_) = 0;    // Workers that read or plan.
  bool is_next_prepared_ GUARDED_BY(mutex_) = false;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  Result<> supplied_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::scan
