// A request of very many events times different fields is stored as several batches, as columns are
// dense.
#pragma once

#include <cstddef>
#include <string>

namespace lynxdb::ingest {

// Ordinary logs stay below: a value takes a few bytes of a body.
inline constexpr std::size_t kBatchCellsMax = std::size_t{2} << 20U;

// Clients cannot send a line break in an id: no batch of theirs has the id of such a part.
inline std::string part_id(const std::string& batch_id, std::size_t part) {
  return batch_id.empty() || part == 0 ? batch_id : batch_id + '\n' + std::to_string(part);
}

}  // namespace lynxdb::ingest
