#include "storage/segment/stripes.h"

#include <algorithm>

namespace lynxdb::segment {

std::vector<Stripe> stripes_of(const Footer& footer) {
  std::vector<Stripe> stripes;
  for (std::size_t i = 0; i < footer.row_groups.size(); ++i) {
    const RowGroup& group = footer.row_groups[i];
    if (stripes.empty() || !group.continues_stripe)
      stripes.push_back({i, i, 0, group.time_min_ns, group.time_max_ns});
    Stripe& stripe = stripes.back();
    stripe.end = i + 1;
    stripe.rows += group.rows;
    stripe.time_min_ns = std::min(stripe.time_min_ns, group.time_min_ns);
    stripe.time_max_ns = std::max(stripe.time_max_ns, group.time_max_ns);
  }
  return stripes;
}

bool has_grouped_stripes(const Footer& footer) {
  return std::ranges::any_of(footer.row_groups, &RowGroup::continues_stripe);
}

}  // namespace lynxdb::segment
