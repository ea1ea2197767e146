// How the API and the command line describe a missing or damaged segment.
#pragma once

#include "data/event/json_writer.h"
#include "storage/backup/integrity.h"

namespace lynxdb::server {

// Adds members to an open object.
inline void write_segment_fault(event::JsonWriter& out, const backup::SegmentFault& found) {
  const metadata::SegmentEntry& segment = *found.segment;
  out.member("problem", backup::to_string(found.fault)).member("index", segment.index);
  out.member("from", event::ValueView::timestamp(segment.time_min_ns));
  out.member("to", event::ValueView::timestamp(segment.time_max_ns));
  out.member("events", segment.rows).member("object", segment.object_key);
}

}  // namespace lynxdb::server
