// A band is a run of row groups whose chunks are stored column by column, so that a
// query reads one column of all of them at once (docs/decisions/051-segment-head-and-bands.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/segment/footer.h"

namespace lynxdb::segment {

// A part of a chunk that has no place in the file yet.
struct BandPart {
  enum class Kind : std::uint8_t { kBody, kHead };

  Kind kind = Kind::kHead;  // A whole chunk counts as a head.
  std::size_t row_group = 0;
  std::uint32_t column = 0;
  std::string bytes;
};

// Sorts the parts into the order of the file. `footer` has their row groups.
void arrange_band(const Footer& footer, std::vector<BandPart>& parts);

// Whether two row groups of a segment lie in one band. For planning reads only.
bool share_a_band(const RowGroup& a, const RowGroup& b);

// Records in `footer` that `part` lies at `offset`.
void place_band_part(const BandPart& part, std::uint64_t offset, Footer& footer);

}  // namespace lynxdb::segment
