// The bytes of a segment entry, shared by states and commands (docs/formats/metadata-log.md).
#pragma once

#include <string>

#include "consensus/metadata/state.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"

namespace lynxdb::metadata {

void layout(auto& io, base::MaybeConst<SegmentPart> auto& part) {
  io(part.partition, part.offsets.begin, part.offsets.end, part.rows);
}

void layout(auto& io, base::MaybeConst<SegmentEntry> auto& segment) {
  io(segment.id, segment.object_key, segment.size_bytes);
  io.fixed(segment.crc32c);
  io(segment.rows, segment.index, segment.level);
  io.fixed(segment.time_min_ns, segment.time_max_ns);
  io(segment.parts);
}

void layout(auto& io, base::MaybeConst<OffsetSummary> auto& summary) {
  io(summary.last, summary.ends);
}

void put_segment(const SegmentEntry& segment, std::string& out);
// Any bytes: the reader has failed when they are not what put_segment wrote.
SegmentEntry read_segment(base::ByteReader& in);

// A count of things that take at least one byte each: more than are left is a failure, so that
// nobody reserves memory for them.
std::size_t read_count(base::ByteReader& in);

// A varint that fits.
std::uint32_t read_u32(base::ByteReader& in);

}  // namespace lynxdb::metadata
