// A scan for the best rows that takes several waves ranks them all first, and then returns to the
// units that won. These are kept here without their readers: at most one for each row of the limit.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "query/scan/fetch_account.h"
#include "query/scan/segment_opener.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

using RowsByUnit = std::map<std::uint32_t, segment::RowIds>;

// For one thread at a time.
class Finalists {
 public:
  struct OfWave {
    std::vector<Unit> units;
    RowsByUnit rows;  // By position in `units`.
  };

  // Units are numbered through all waves. This is the number of the current wave's first one.
  std::uint32_t first_number() const { return first_number_; }
  // Ends a wave. `best` holds the best rows of all waves so far.
  void add_wave(std::span<const Unit> units, RowsByUnit best);

  bool empty() const { return waves_.empty(); }
  // Those of the earliest wave that is left, with their readers. Errors: the opener's.
  Result<OfWave> take_wave(SegmentOpener& opener, FetchAccount& account,
                           std::function<bool()> must_stop);

 private:
  std::uint32_t first_number_ = 0;
  RowsByUnit best_;
  std::deque<std::map<std::uint32_t, Unit>> waves_;
};

}  // namespace lynxdb::scan
