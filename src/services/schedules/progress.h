// Which ticks of a search have run. Every change is a compare-and-swap of one record, so a node
// that was replaced cannot undo its successor's. Private to this module.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/metadata_store.h"
#include "schedule_progress.pb.h"
#include "services/schedules/scheduled_search.h"

namespace lynxdb::schedules {

inline constexpr std::string_view kProgressKind = "_schedule";
inline constexpr std::int64_t kLateMaxNs = event::kNsPerDay;

struct Progress {
  // That of a search which has never run is empty.
  Progress(const metadata::Records& records, const std::string& id, const std::string& audience);

  // Replaces the version that was read.
  metadata::RecordChange change() const;
  // Errors: kConflict, kUnavailable.
  Result<> commit(metadata::MetadataStore& store) const;

  // The search's ticks after this time are still to run.
  std::int64_t cursor(const ScheduledSearch& search, std::int64_t now_ns) const;
  // An unreadable record does not say which ticks have run, so the schedule goes on from now, with
  // a failure. False if it was readable.
  bool recover(const ScheduledSearch& search, std::int64_t now_ns);
  // Makes the oldest tick that is due the running one, and skips those that are too late. False if
  // nothing has changed.
  bool claim(const ScheduledSearch& search, std::int64_t now_ns);
  void begin(std::int64_t tick_ns, std::int64_t now_ns);
  // The running run keeps its first error.
  void fail(std::string_view error);
  void finish();

  metadata::Record record;
  wire::Progress value;
  bool is_unreadable = false;
};

}  // namespace lynxdb::schedules
