// Checks the objects on which this node's queries failed, and confirms the damage. Once one is
// intact, as after an operator copies it back, it clears the problem and the cached bytes.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/periodic_thread.h"
#include "platform/io/object_store.h"
#include "query/scan/segment_opener.h"

namespace lynxdb::node {

// Makes no request while nothing is damaged. Its arguments must outlive it.
class DamageWatch {
 public:
  DamageWatch(const metadata::MetadataStore& metadata, io::ObjectStore& objects,
              scan::SegmentOpener& segments, const base::Clock& clock = base::real_clock())
      : metadata_(metadata), objects_(objects), segments_(segments), clock_(clock) {}
  ~DamageWatch() { is_stopping_ = true; }

  // Calls check() every few seconds, on its own thread because the store may hang.
  void start();
  // Looks at the next few damaged objects. Not thread-safe.
  void check();

 private:
  struct Reading {
    std::int64_t modified_ns = 0;
    base::Clock::Monotonic time;
  };

  Result<> recheck(const metadata::SegmentEntry& object);

  const metadata::MetadataStore& metadata_;
  io::ObjectStore& objects_;
  scan::SegmentOpener& segments_;
  const base::Clock& clock_;
  std::map<std::string, Reading> readings_;  // The recent ones, by key.
  metadata::SegmentId next_{0};
  std::atomic<bool> is_stopping_{false};
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
