// Takes rows out of a mask by their values, many at a time and without a branch for each. There is
// one value for each row of the mask; those of null rows may be anything.
#pragma once

#include <cstdint>
#include <span>

#include "query/engine/transforms/row_mask.h"
#include "query/execution/int_range.h"

namespace lynxdb::query {

// Keeps the rows whose byte has one of `bits`.
void keep_bits(std::span<const std::uint8_t> bytes, std::uint8_t bits, RowMask& mask);
void keep_within(std::span<const std::int64_t> values, IntRange range, RowMask& mask);
// low <= value <= high.
void keep_within(std::span<const double> values, double low, double high, RowMask& mask);
// Keeps the rows for whose code `passing` is not 0.
void keep_codes(std::span<const std::uint32_t> codes, std::span<const std::uint8_t> passing,
                RowMask& mask);
// Keeps the rows that have one of `wanted`, and perhaps a few others.
void keep_likely(std::span<const std::int64_t> values, std::span<const std::int64_t> wanted,
                 RowMask& mask);

}  // namespace lynxdb::query
