// Turns the rows of one view into input for another: its child, or its own next version.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "query/views/rows.h"

namespace lynxdb::views {

class Projection {
 public:
  static Result<Projection> from_parent(const Layout& layout);
  // Keys and aggregates that `before` lacks are empty. Requires can_inherit() of matching.h.
  static Result<Projection> from_version(const Layout& before, const Layout& layout);

  // Times, keys and states for ViewGroups::add().
  Result<Rows> apply(const Rows& rows) const;

 private:
  using Renames = std::vector<std::pair<std::string, std::string>>;  // From, to.

  static Result<Projection> make(const Layout& from, const Layout& to,
                                 std::vector<spl2::Command> commands,
                                 const std::vector<spl2::ExprPtr>& keys);

  Renames inputs_;
  std::size_t input_keys_ = 0;
  std::size_t output_keys_ = 0;
  std::vector<query::TransformPtr> transforms_;
};

}  // namespace lynxdb::views
