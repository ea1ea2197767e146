// What all ways in share: workers, limits, counters, and the hand-over to the sink.
//
// A way in takes a request to a worker with submit(), decodes it there, and gives it to store_lines
// (lines.h) or store_documents (documents.h). Both tell what became of the events in types of this
// module; the words of a protocol, and its transport, are the way's own.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "ingest/core/event_rate.h"
#include "ingest/core/event_sink.h"
#include "ingest/core/limits.h"
#include "ingest/core/linger.h"
#include "ingest/core/rate_limiter.h"
#include "ingest/core/refusal.h"
#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"

namespace lynxdb::ingest {

class Control;  // control.h

// Counted for /metrics. Thread-safe.
struct IngestCounters {
  std::atomic<std::uint64_t> requests{0};
  std::atomic<std::uint64_t> events{0};
  std::atomic<std::uint64_t> failed_events{0};
  std::atomic<std::uint64_t> bytes{0};  // Of bodies, unpacked: counted by who unpacks them.
  std::atomic<std::uint64_t> retries{0};
  std::atomic<std::uint64_t> refused{0};  // Requests, for now.
  std::atomic<std::uint64_t> groups{0};   // Of requests that waited for each other (linger.h).
  std::atomic<std::uint64_t> grouped_requests{0};
  EventRate rate;
};

// Thread-safe.
class Ingester {
 public:
  // `sink` and `clock` must outlive it.
  Ingester(EventSink& sink, const base::Clock& clock, IngestLimits limits, std::size_t threads);

  // Of requests that come later.
  void set_limits(IngestLimits limits) EXCLUDES(mutex_);
  IngestLimits limits() const EXCLUDES(mutex_);
  IngestCounters& counters() { return counters_; }
  // The setting, or else the default for this store.
  SourceNames source_names() const EXCLUDES(mutex_);
  const base::Clock& clock() const { return clock_; }
  // Set before the first request; it must outlive the workers. Null: no pipelines or quotas.
  void set_control(Control* control) { control_ = control; }
  Control* control() const { return control_; }

  // Runs `task` on a worker. Or says why not, when this client (an address) sends too many
  // requests, or all clients do. With an `arrival`, it may first wait for others (linger.h), a
  // small one may run within this call, and `task` must not wait for its own append.
  std::optional<Refusal> submit(std::string_view client, std::function<void()> task,
                                const Arrival& arrival = {});
  // Runs `task` on a worker (on the caller's thread when they are all busy): for what a thread of
  // the store must not be kept with.
  void run_soon(const std::function<void()>& task);

  // Finishes the submitted tasks, and refuses further ones. Idempotent.
  void stop() EXCLUDES(mutex_);

  // Appends rows that have their ids; counts them when they are stored. A success is told on a
  // thread of the store: `done` must be quick.
  void append(IngestBatch batch, IngestDone done);
  // What the error of an append means to the sender.
  Refusal refusal(const Error& error);

 private:
  bool try_run_here(Linger::Task& task) EXCLUDES(mutex_);
  void submit_group(std::vector<Linger::Task> tasks);
  void count(const Ingested& stored, std::size_t rows, std::int64_t now_ns);

  EventSink& sink_;
  const base::Clock& clock_;
  Control* control_ = nullptr;
  IngestCounters counters_;
  RateLimiter rates_;
  mutable base::Mutex mutex_;
  IngestLimits limits_ GUARDED_BY(mutex_);
  std::size_t running_here_ GUARDED_BY(mutex_) = 0;  // Tasks on the threads of their callers.
  base::CondVar none_running_here_;
  base::Clock::Monotonic workers_only_until_ GUARDED_BY(mutex_){};
  bool stopping_ GUARDED_BY(mutex_) = false;
  base::ThreadPool workers_;  // Its tasks use all of the above.
  Linger linger_;             // Last: it submits to the workers.
};

}  // namespace lynxdb::ingest
