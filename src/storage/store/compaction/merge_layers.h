// Plans a merge from its inputs' footers.
//
// Stripes of a segment may not overlap in time, but the row groups of one stripe may. So a merge
// can copy overlapping stripes if it stacks them into one and gives each its own range of
// tie-breaks. Such a part is a layer; an ordinary stripe is a single one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/segment/footer.h"
#include "storage/segment/stripes.h"

namespace lynxdb::storage {

struct MergeLayer : segment::Stripe {
  std::uint32_t input = 0;
  std::int64_t tie_min = 0;
  std::int64_t tie_max = 0;
  std::uint64_t decoded_bytes = 0;  // An estimate of its size in memory.
};

// In the order in which their rows come where times are equal: the last input first.
std::vector<MergeLayer> layers_of(std::span<const segment::Footer* const> inputs);

// Whether their tie-breaks fit into one stripe, even if all rows need a new one, and the layers
// that span a single instant do not add up to more rows than an ordinary stripe may have.
bool can_stack(std::span<const MergeLayer> layers);

// Whether the layer overlaps others, but short time ranges would cost little more if it stayed so.
bool has_harmless_overlap(std::span<const MergeLayer> layers, std::size_t layer);

// For each layer, the most decoded bytes of all layers that share one of its moments.
std::vector<std::uint64_t> concurrent_bytes(std::span<const MergeLayer> layers);

}  // namespace lynxdb::storage
