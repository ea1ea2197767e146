// Maintains and reads materialised views on a simulated node, without the query engine's threads.
// Their queries must have no transforms, group by `_raw`, and have a column `count`.
#pragma once

#include <string>

#include "consensus/metadata/views.h"
#include "tests/simulation/machine.h"
#include "tests/simulation/view_model.h"

namespace lynxdb::simulation {

void start_maintainer(Node& node, const Serves& serves, base::Random& random);

// Errors: kNotFound; kCorruption.
Result<metadata::View> find_view(const metadata::State& state, const std::string& name);
ViewStatus status_of(const metadata::State& state, const metadata::View& view);

struct ViewAnswer {
  std::int64_t created_ns = 0;
  ViewReading read{};  // Without its times.
};
// On a thread of the node.
Result<ViewAnswer> read_view(Node& node, const Serves& serves, const std::string& name);

}  // namespace lynxdb::simulation
