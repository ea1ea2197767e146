// Counts bits with the processor's instruction where it has one. Without it in the build's target,
// GCC turns each std::popcount into a library call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace lynxdb::base {

std::size_t count_set_bits(std::span<const std::uint64_t> words);

}  // namespace lynxdb::base
