// Some defaults are stricter in new stores than in those that an earlier release created.
#pragma once

#include "ingest/core/event_sink.h"

namespace lynxdb::server {

inline bool is_upgraded_store(const ingest::EventSink& sink) {
  const ingest::UpgradeStatus status = sink.upgrade_status();
  return status.left_level_7_ns != 0 || status.left_level_8_ns != 0;
}

}  // namespace lynxdb::server
