#include "consensus/metadata/segment_codec.h"

namespace lynxdb::metadata {

std::uint32_t read_u32(base::ByteReader& in) {
  const auto value = base::FieldReader{in}.read<std::uint32_t>();
  return in.failed() ? 0 : value;
}

std::size_t read_count(base::ByteReader& in) { return base::FieldReader{in}.count(); }

void put_segment(const SegmentEntry& segment, std::string& out) { base::FieldWriter{out}(segment); }

SegmentEntry read_segment(base::ByteReader& in) {
  return base::FieldReader{in}.read<SegmentEntry>();
}

}  // namespace lynxdb::metadata
