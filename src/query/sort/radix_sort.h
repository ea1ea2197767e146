// A stable sort of rows by 64-bit words.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "platform/base/result.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

struct WordOfRow {
  std::uint64_t word = 0;
  std::uint32_t row = 0;
};

// `rows` must ascend by row; those of one word still do afterwards. `scratch` grows to their size.
// Errors: kCancelled, kTimeout; then `rows` mean nothing.
Result<> radix_sort(std::span<WordOfRow> rows, std::vector<WordOfRow>& scratch,
                    const Cancellation& cancellation);

}  // namespace lynxdb::query
