// The grace period of views (metadata::ViewRetirement), as one edit of the catalog sees it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/views.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// The view that an undrop brings back: the one that was dropped last or, if the name is in use, the
// next older one in a cycle, so that repeated undrops reach each. A `query` narrows the choice.
std::optional<metadata::View> find_dropped_view(const metadata::Records& records,
                                                std::string_view name, std::string_view query = {});

// Adds its changes and notes to `effects`. Both arguments must outlive it.
class RetiredViews {
 public:
  RetiredViews(const Proposal& proposal, Effects& effects);

  // Keeps a view that is shrunk, or dropped with that `definition`. The edit must be conditional on
  // its revision. False without a grace period, or if it is not built yet.
  bool keep(metadata::View view, std::string definition = {});
  // Replaces `view`, which may be new, with a dropped one that had `query`. False if there is none.
  bool undrop(metadata::View& view, std::string_view query);
  // Replaces `view` with what it was before it was shrunk, if these settings go back to that.
  bool unshrink(metadata::View& view, const std::vector<std::string>& queries,
                std::uint64_t groups_max);
  // Stores what was kept. Where there is no room, the oldest are deleted with a warning.
  void finish();

 private:
  void revive(metadata::View retired, metadata::View& view);
  void remove(const metadata::View& retired);

  const Proposal& proposal_;
  Effects& effects_;
  std::vector<metadata::View> views_;  // Oldest first. Those of this edit have revision 0.
};

}  // namespace lynxdb::catalog
