// A stripe is a time range of a segment. It is either one row group, or several that overlap in
// time, each with similar events (docs/formats/segment.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/segment/footer.h"

namespace lynxdb::segment {

// An int column that no query sees; absent means 0. Rows of a segment are ordered by time, stripe,
// this number, row group and row.
inline constexpr std::string_view kTieBreak = "\x01tie";

struct Stripe {
  std::size_t begin = 0;  // Row groups [begin, end).
  std::size_t end = 0;
  std::uint64_t rows = 0;
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;

  bool is_grouped() const { return end - begin > 1; }
};

// Newest first.
std::vector<Stripe> stripes_of(const Footer& footer);

bool has_grouped_stripes(const Footer& footer);

}  // namespace lynxdb::segment
