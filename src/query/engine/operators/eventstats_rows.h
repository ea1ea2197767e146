// The rows of an eventstats while their groups are computed: in memory as far as it lasts, the
// later ones on disk.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "query/execution/spill.h"

namespace lynxdb::query {

inline constexpr const char* kEventstatsCommand = "eventstats";

// First `add` everything, then `finish`, then `next` until it gives nothing. Not thread-safe.
class EventstatsRows {
 public:
  struct Batch {
    event::EventBatch rows;             // Compact.
    std::uint32_t table = 0;            // Which table numbered the groups.
    std::vector<std::uint32_t> groups;  // Of each row; empty if there is no such table.
  };

  explicit EventstatsRows(Execution& execution)
      : execution_(execution), memory_(execution.memory) {}

  Result<> add(Batch batch);
  // Moves everything to disk, to make room. Before `finish`.
  Result<> spill_all();
  Result<> finish();
  // Gives memory back as it goes.
  Result<std::optional<Batch>> next();
  // Back to the first batch. Everything must have been spilled.
  Result<> rewind();

 private:
  struct Resident {
    Batch batch;
    std::size_t bytes = 0;
  };

  Result<> write(const Batch& batch, std::unique_ptr<SpillFile>& file);

  Execution& execution_;
  // Rows stand in this order: the first file, memory, the second file.
  std::array<std::unique_ptr<SpillFile>, 2> files_;
  std::deque<Resident> resident_;
  bool is_full_ = false;
  std::size_t files_read_ = 0;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::query
