// When trouble began, from a histogram of its events.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

namespace lynxdb::patterns {

// The bucket, from `first` on, where the rate rises to at least twice its usual level so far. Of
// several rises, the one that brought the most extra events; one that lasts to the end counts
// double. Takes time quadratic in the number of buckets.
std::optional<std::size_t> find_onset(std::span<const double> counts, std::size_t first);

}  // namespace lynxdb::patterns
