// Whether a segment knows which of its fields are attached (event/attached_fields.h).
#pragma once

#include <string_view>

#include "storage/segment/footer.h"

namespace lynxdb::segment {

// A column name without chunks. A footer lists it if every row was ingested at a feature level that
// records attached fields.
inline constexpr std::string_view kAttachedRecorded = "\x01\xffrecorded";

inline bool records_attached_fields(const Footer& footer) {
  return footer.column_named(kAttachedRecorded).has_value();
}

}  // namespace lynxdb::segment
