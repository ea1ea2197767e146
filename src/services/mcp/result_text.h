// Rows as text for a language model: short, and explicit about everything that is left out.
#pragma once

#include <cstddef>
#include <string>

#include "services/mcp/backend.h"

namespace lynxdb::mcp {

inline constexpr std::size_t kResultBytesMax = std::size_t{24} << 10U;

// A line with the count, a JSON object for each row, then notes. The rows take at most `bytes_max`;
// those nearest to row `anchor` are kept.
std::string result_text(const Rows& rows, std::size_t bytes_max = kResultBytesMax,
                        std::size_t anchor = 0);

}  // namespace lynxdb::mcp
