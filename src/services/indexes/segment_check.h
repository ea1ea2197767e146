// Looks for segments that have gone missing from the object store, before a query does.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/log.h"
#include "platform/base/periodic_thread.h"
#include "platform/io/object_store.h"

namespace lynxdb::indexes {

// What it finds is recorded in the metadata, where `status` sees it, and logged.
class SegmentCheck {
 public:
  // What it refers to must outlive the check.
  struct Parts {
    metadata::MetadataStore& metadata;
    io::ObjectStore* objects = nullptr;  // Null: there is nothing to check.
    base::Log log;
    std::function<bool()> catch_up{};      // Empty on a single server, like the next.
    std::function<bool()> is_in_charge{};  // One node checks for the whole cluster.
  };

  explicit SegmentCheck(Parts parts) : parts_(std::move(parts)) {}

  // Calls check() as soon as that can succeed, then every ten minutes, and when the bucket seems to
  // have been restored.
  void start();
  // Abandons a running check. Idempotent.
  void stop();
  // False if it did not check. An unreachable store is reported elsewhere.
  bool check();

 private:
  const Parts parts_;
  std::atomic<bool> is_stopping_{false};
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::indexes
