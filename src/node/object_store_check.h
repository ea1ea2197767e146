// Whether the object store answers, asked all the time: people learn of it before a query or an
// upload fails.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "node/instance.h"
#include "platform/base/error.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

class ObjectStoreCheck {
 public:
  struct Silence {
    Error error;
    std::int64_t since_ns = 0;  // By people's clocks.
    std::chrono::steady_clock::time_point since{};
  };

  // `name`: of the store, for people. Both must outlive it.
  ObjectStoreCheck(io::ObjectStore& objects, std::string name, const Log& log);

  // Why it does not answer, with advice; nothing when it does, or was only just asked. Thread-safe.
  std::optional<Silence> silence() const EXCLUDES(mutex_);
  // The same, once that is known: after a few seconds at most.
  std::optional<Silence> await_answer() const EXCLUDES(mutex_);
  // Why a query had better fail at once than wait for a segment: the store has said nothing for
  // long. Thread-safe.
  std::optional<Error> refusal() const EXCLUDES(mutex_);
  const std::string& name() const { return name_; }
  // From now on the node does without the store when it has to: it asks less often, and the log is
  // told when the store goes away and comes back. Thread-safe.
  void serve() { serves_ = true; }
  // Waits for the last answer: after ObjectStore::cancel() only a moment. Idempotent.
  void stop();

 private:
  void ask() EXCLUDES(mutex_);
  void tell();

  io::ObjectStore& objects_;
  const std::string name_;
  const Log& log_;
  std::atomic<bool> serves_{false};
  bool has_told_ = false;  // Of teller_: that it is away.
  mutable base::Mutex mutex_;
  mutable base::CondVar answered_;
  std::optional<Silence> silence_ GUARDED_BY(mutex_);
  // Of the question that is open, if there is one.
  std::optional<std::chrono::steady_clock::time_point> asked_ GUARDED_BY(mutex_);
  std::int64_t asked_ns_ GUARDED_BY(mutex_) = 0;
  base::PeriodicThread asker_;
  base::PeriodicThread teller_;  // The other one may wait for minutes.
};

}  // namespace lynxdb::node
