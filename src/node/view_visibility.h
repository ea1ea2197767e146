// Applies the ViewOptions that let a materialised view see events which queries do not.
#pragma once

#include "services/queries/event_reader.h"
#include "storage/store/read_view.h"

namespace lynxdb::node {

storage::ReadView with_visibility(storage::ReadView view, const queries::ViewOptions& options);

}  // namespace lynxdb::node
