// Reports the bucket's lifecycle rules that would delete or archive live objects.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"
#include "platform/io/object_store.h"

namespace lynxdb::s3 {
class S3ObjectStore;
}  // namespace lynxdb::s3

namespace lynxdb::node {

// Nothing if there are no such rules.
std::optional<base::Problem> lifecycle_problem(const std::vector<std::string>& harmful_rules);

// Does nothing unless `objects` is a bucket. Its arguments must outlive it.
class LifecycleWatch {
 public:
  LifecycleWatch(io::ObjectStore& objects, base::Problems& problems, base::Log log);
  ~LifecycleWatch() { is_stopping_ = true; }

 private:
  // Returns the time until the next call.
  std::chrono::seconds refresh(s3::S3ObjectStore& bucket) EXCLUDES(mutex_);

  const base::Log log_;
  bool was_refused_ = false;
  base::Mutex mutex_;
  std::optional<base::Problem> problem_ GUARDED_BY(mutex_);
  base::Problems::Registration registration_;
  std::atomic<bool> is_stopping_{false};
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
