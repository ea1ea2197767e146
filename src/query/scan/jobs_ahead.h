// Runs a job for each of many segments in parallel, ahead of one consumer that takes the results in
// order. Jobs run on the consumer's thread until one has to wait for the object store, so local and
// cached segments cost no thread switch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "query/scan/fetch_account.h"
#include "query/scan/remote_segments.h"

namespace lynxdb::scan {

// The scheduling of JobsAhead, without the results.
class OrderedJobs {
 public:
  using Job = std::function<Result<>(std::size_t)>;

  OrderedJobs(RemoteSegments* remote, FetchAccount& account, std::function<bool()> must_stop,
              std::size_t count, Job job);

  void set_window(std::size_t jobs) { window_ = jobs; }
  void start();
  // Runs the next job or waits for it, and returns its number.
  std::size_t finish_next() EXCLUDES(mutex_);

 private:
  enum class State : std::uint8_t { kWaiting, kRunning, kDone };

  bool claim(std::size_t number) EXCLUDES(mutex_);
  Result<> run_ahead(std::size_t number) EXCLUDES(mutex_);

  FetchAccount& account_;
  const std::size_t count_;
  const Job job_;
  std::size_t window_ = 2 * RemoteSegments::kRequestsMax;
  std::size_t taken_ = 0;
  std::size_t queued_ = 0;
  bool is_parallel_ = false;
  base::Mutex mutex_;
  base::CondVar done_;
  std::vector<State> states_ GUARDED_BY(mutex_);
  std::optional<Fetches> fetches_;  // Last: its jobs use all of the above.
};

// For one consumer at a time. A job runs at most once, may block, and is counted in `account`.
// The destructor stops running jobs through base::must_stop() and waits for them, so declare this
// after whatever they use.
template <typename T>
class JobsAhead {
 public:
  // `remote` is null for local segments. It and `account` outlive this.
  JobsAhead(RemoteSegments* remote, FetchAccount& account, std::function<bool()> must_stop,
            std::size_t count, std::function<Result<T>(std::size_t)> job)
      : results_(count),
        jobs_(remote, account, std::move(must_stop), count,
              [this, job = std::move(job)](std::size_t i) -> Result<> {
                const Result<T>& result = results_[i].emplace(job(i));
                if (!result) return result.error();
                return {};
              }) {}

  // How many jobs may be running or finished beyond those taken. The default is 128.
  void set_window(std::size_t jobs) { jobs_.set_window(jobs); }
  // Starts the window's jobs now, without waiting for a cache miss.
  void start() { jobs_.start(); }
  // The result of job 0, 1, and so on. Call it at most `count` times.
  Result<T> next() { return *std::exchange(results_[jobs_.finish_next()], std::nullopt); }

 private:
  std::vector<std::optional<Result<T>>> results_;
  OrderedJobs jobs_;
};

}  // namespace lynxdb::scan
