// Whether the cluster needs another node (docs/guide/sizing.md). Each node keeps its load over the
// last quarter of an hour in a metadata record, from which any node derives the advice.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "consensus/metadata/metadata_store.h"
#include "data/event/json_writer.h"
#include "platform/base/clock.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::metering {

// For one thread. The metadata must outlive it.
class LoadWatch {
 public:
  static constexpr std::chrono::seconds kPeriod{10};
  static constexpr int kPeriods = 90;
  static constexpr const char* kSingleServer = "server";  // Instead of a node's name.

  struct Reading {
    double cpu_seconds = 0;  // Since the start.
    double cores = 1;
    bool has_queue = false;
  };

  LoadWatch(metadata::MetadataStore& metadata, std::string node, std::function<Reading()> read)
      : metadata_(metadata), node_(std::move(node)), read_(std::move(read)) {}

  void start();
  void stop() { sampler_.stop(); }
  // Once in each kPeriod. Blocks if the record must change.
  void sample(base::Clock::Monotonic now);

 private:
  metadata::MetadataStore& metadata_;
  const std::string node_;
  const std::function<Reading()> read_;
  std::deque<std::pair<base::Clock::Monotonic, Reading>> readings_;
  base::PeriodicThread sampler_;  // Last: it uses all of the above.
};

// Writes the member "capacity" of /status.
void write_capacity(event::JsonWriter& out, const metadata::State& state,
                    bool is_compaction_behind);

}  // namespace lynxdb::metering
